/**
 * Builds a metadata image from one node's files: the latest snapshot and the log after it. The last records of the log
 * may be uncommitted. The files are only read, so the node may be running.
 */
import { join } from 'node:path';
import { metadataTopic, runSteps, type Disk, type Logger } from '@tidelog/base';
import { dumpSegment, type DumpedBatch } from '@tidelog/log';
import { MetadataLoader, unknownFeatureLevel, type MetadataImage } from '@tidelog/metadata';

export interface MetadataFiles {
  /** The path of a node's `__cluster_metadata-0` directory. */
  readonly directory?: string;
  /** The path of a snapshot file to read instead of a directory. */
  readonly snapshot?: string;
}

/** Throws MetadataRecordError if the metadata requires a newer version of Tidelog. */
export function readImage(disk: Disk, logger: Logger, { directory = '', snapshot }: MetadataFiles): MetadataImage {
  let halted: Error | undefined;
  const loader = new MetadataLoader({
    logger,
    highWatermark: () => undefined,
    onUpgradeRequired: (error) => (halted = error),
  });
  const names = snapshot === undefined ? disk.list(directory).toSorted() : [];
  const checkpoint = names.findLast((name) => name.endsWith('.checkpoint'));
  const first = snapshot ?? (checkpoint === undefined ? undefined : join(directory, checkpoint));
  if (first !== undefined) {
    const [, offset = '0', epoch = '0'] = /(\d{20})-(\d{10})\.checkpoint$/.exec(first) ?? [];
    const records = (): Buffer[] => batchesOf(disk, first).flatMap(valuesOf);
    loader.onSnapshot({ offset: Number(offset), epoch: Number(epoch), records });
  }
  const segments = names.filter((name) => name.endsWith('.log'));
  if (first === undefined && segments.length === 0) {
    throw new Error(`no metadata log found in ${directory}: specify a node's ${metadataTopic}-0 directory`);
  }
  for (const segment of segments) {
    for (const batch of batchesOf(disk, join(directory, segment))) {
      if (batch.header.baseOffset > loader.lastLoadedOffset) replay(loader, batch);
    }
  }
  halted ??= unknownFeatureLevel(loader.image.features);
  if (halted !== undefined) throw halted;
  return loader.image;
}

function batchesOf(disk: Disk, path: string): DumpedBatch[] {
  return [...dumpSegment(disk, path, { deepIteration: true }).batches].filter(({ isValid }) => isValid);
}

function valuesOf({ header, records }: DumpedBatch): Buffer[] {
  return header.isControl ? [] : [...records].flatMap(({ value }) => value ?? []);
}

function replay(loader: MetadataLoader, { header, records }: DumpedBatch): void {
  const { baseOffset, partitionLeaderEpoch: epoch, maxTimestamp: appendTimestamp } = header;
  const values = header.isControl ? [] : [...records];
  const rest = loader.onCommitted({
    baseOffset,
    lastOffset: baseOffset + header.lastOffsetDelta,
    epoch,
    appendTimestamp,
    records: values.flatMap(({ offset, value }) => (value === null ? [] : { offset, value })),
  });
  if (rest !== undefined) runSteps(rest);
}
