/**
 * Rebuilds a segment's offset index and time index from its batches. If an index turns out to be corrupt while the log
 * is open, the rebuild runs in the background, and lookups scan the segment until it finishes.
 */
import { DiskError, sleep } from '@tidelog/base';
import type { BatchHeader } from '@tidelog/protocol';
import type { LogConfig } from '../../core/log-config.ts';
import type { LogSegments } from '../../core/log-segments.ts';
import type { WrittenBatch } from '../../segment/segment-indexes.ts';
import { scanSegment } from '../../segment/segment-scan.ts';
import type { Segment } from '../../segment/segment.ts';
import type { DirectoryHealth } from '../../shared/directory-health.ts';
import type { LogContext } from '../../shared/log-context.ts';
import type { LogView } from '../log-checkpoint.ts';
import type { LogStatus } from '../log-status.ts';

/** The parts of the log's state that a rebuild needs. */
interface IndexOwner {
  readonly name: string;
  readonly context: LogContext;
  readonly directory: DirectoryHealth;
  readonly config: LogConfig;
  readonly segments: LogSegments<Segment>;
  readonly status: LogStatus;
  view(segment: Segment): LogView;
}

/** Ignores the timestamp of a batch that compaction has emptied, because it belongs to a removed record. */
export function asWritten(header: BatchHeader): WrittenBatch {
  const { sizeInBytes, baseOffset: firstOffset, lastOffset, partitionLeaderEpoch: leaderEpoch } = header;
  const maxTimestamp = header.recordCount === 0 ? -1 : header.maxTimestamp;
  return { sizeInBytes, firstOffset, lastOffset, leaderEpoch, maxTimestamp };
}

/** Starts a background rebuild, unless one is already running for the segment. */
export function onCorruptIndex(log: IndexOwner, segment: Segment, problem: string): void {
  if (segment.isRebuilding || !isPartOf(log, segment)) return;
  segment.isRebuilding = true;
  log.context.logger.warn({ log: log.name, path: segment.path }, `${problem}; rebuilding the indexes of the segment`);
  void log.directory.lookups.run(() => rebuildOrReport(log, segment));
}

async function rebuildOrReport(log: IndexOwner, segment: Segment): Promise<void> {
  let problem: string | undefined;
  try {
    // The operation that found the corruption may still be changing the segment.
    await sleep(log.context.world, 0);
    problem = await rebuild(log, segment).finally(() => (segment.isRebuilding = false));
    if (problem === undefined && isPartOf(log, segment)) await segment.saveRebuiltIndexes();
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    problem = error.message;
  }
  if (problem === undefined || !isPartOf(log, segment)) return;
  log.context.logger.warn({ log: log.name, path: segment.path }, `failed to rebuild the indexes: ${problem}`);
}

/** Returns the reason why the segment cannot be read to its end, if any. */
async function rebuild(log: IndexOwner, segment: Segment): Promise<string | undefined> {
  const view = log.view(segment);
  const indexes = segment.newIndexes();
  // The active segment may grow during a scan.
  for (let from = 0; isPartOf(log, segment);) {
    if (from === segment.writtenBytes) {
      segment.replaceIndexes(indexes);
      segment.isRebuilding = false;
      log.context.stats.indexRebuilds++;
      break;
    }
    const { end, problem } = await scanSegment(segment, {
      from,
      onBatch: ({ header, position }) => indexes.add(asWritten(header), position, log.config.indexIntervalBytes),
    });
    if (view.isStale) return rebuild(log, segment);
    if (problem !== undefined) return `${problem}, at byte ${end}`;
    from = end;
  }
  return undefined;
}

function isPartOf({ status, segments }: IndexOwner, segment: Segment): boolean {
  return !status.isClosed && segments.contains(segment);
}
