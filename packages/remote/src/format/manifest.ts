/**
 * A manifest lists the segment objects of one partition in offset order, and its leader epochs. Older entries are moved
 * into pages, which are separate objects, so that an upload rewrites a bounded amount however long the partition is.
 */
import type { EpochStart } from '@tidelog/log';
import { array, data, int32, int64, string, uuid } from '@tidelog/protocol';
import type { RemotePartition } from './keys.ts';
import { ObjectFormat } from './object-format.ts';
import type { RemoteSegment } from './segment-format.ts';

/** A summary of consecutive segments. */
interface SegmentRange {
  readonly baseOffset: number;
  readonly nextOffset: number;
  readonly maxTimestamp: number;
  readonly dataBytes: number;
  readonly segmentCount: number;
}

/**
 * A manifest's reference to a page. Retention does not rewrite the page, so it can still list deleted segments below
 * `baseOffset`. The summary excludes them.
 */
export interface ManifestPage extends SegmentRange {
  readonly key: string;
}

export interface Manifest extends RemotePartition {
  readonly key: string;
  readonly pages: readonly ManifestPage[];
  /** The segments after the last page. */
  readonly segments: readonly RemoteSegment[];
  readonly epochs: readonly EpochStart[];
}

export interface PageContent {
  readonly key: string;
  readonly segments: readonly RemoteSegment[];
}

const common = { key: string(), baseOffset: int64(), nextOffset: int64(), maxTimestamp: int64(), dataBytes: int64() };
const segments = array({ ...common, appendedAt: int64(), footerBytes: int32(), snapshotBytes: int32() });

export const manifestFormat: ObjectFormat<Manifest, Manifest> = new ObjectFormat(
  'TLMF',
  data('manifest', {
    versions: [0, 0],
    flexibleSince: 0,
    fields: {
      key: string(),
      topicId: uuid(),
      partition: int32(),
      pages: array({ ...common, segmentCount: int32() }),
      segments,
      epochs: array({ epoch: int32(), startOffset: int64() }),
    },
  }),
);

export const pageFormat: ObjectFormat<PageContent, PageContent> = new ObjectFormat(
  'TLMP',
  data('manifest page', { versions: [0, 0], flexibleSince: 0, fields: { key: string(), segments } }),
);

/** Summarizes all segments of a manifest. Returns undefined if it has none. */
export function manifestRange(manifest: Manifest): SegmentRange | undefined {
  return summarize([...manifest.pages, ...manifest.segments]);
}

export function summarize(parts: readonly (RemoteSegment | SegmentRange)[]): SegmentRange | undefined {
  const first = parts[0];
  const last = parts.at(-1);
  if (first === undefined || last === undefined) return undefined;
  return {
    baseOffset: first.baseOffset,
    nextOffset: last.nextOffset,
    maxTimestamp: parts.reduce((max, part) => Math.max(max, part.maxTimestamp), -1),
    dataBytes: parts.reduce((sum, part) => sum + part.dataBytes, 0),
    segmentCount: parts.reduce((sum, part) => sum + ('segmentCount' in part ? part.segmentCount : 1), 0),
  };
}
