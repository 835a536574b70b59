/**
 * Verifies a log's derived files at startup and rebuilds those that are missing, truncated, stale or corrupt.
 *
 *   .summary                  its own CRC, the size of the .log file, and the batches if it implies a hole
 *   .txnindex                 the size and CRC in the summary
 *   .index, .timeindex        the size in the summary; IndexFile verifies the CRC when it reads the file
 *   leader-epoch-checkpoint   the epochs in the summaries
 */
import { crc32c, DiskError } from '@tidelog/base';
import { verifyCrc } from '@tidelog/protocol';
import { decodeEpochs } from '../../core/recovery/checkpoint-text.ts';
import { LeaderEpochs } from '../../core/leader-epochs.ts';
import type { Producers } from '../../core/producers/producers.ts';
import { suffixes } from '../../core/segment-names.ts';
import { decodeSummary, indexFilesOf, type SegmentSummary } from '../../core/segment-summary.ts';
import { scanSegment, type ScannedBatch } from '../../segment/segment-scan.ts';
import type { Segment } from '../../segment/segment.ts';
import { corruptLogError } from '../../shared/log-offline-error.ts';
import { asWritten } from './index-rebuild.ts';
import type { LogState } from '../log-state.ts';
import { readProducers, replayProducer, type ProducersAt } from '../producer-files.ts';

/**
 * Loads or rebuilds the indexes of the segments, which must be in order and complete on disk. Throws DiskError, or
 * LogOfflineError if a segment that needs a rebuild is corrupt. A crash may have lost the indexes of `unsynced`.
 */
export async function restoreIndexes(state: LogState, segments: readonly Segment[], unsynced?: Segment): Promise<void> {
  let known: ProducersAt | undefined;
  for (const segment of segments) {
    let problem = loadIndexes(state, segment);
    const next = state.segments.all[state.segments.floorIndex(segment.baseOffset) + 1];
    const impliesHole = problem === undefined && next !== undefined && segment.indexes.nextOffset < next.baseOffset;
    // A compacted segment can have the size of the one that it replaced, so only the batches can prove a hole.
    if (impliesHole && (await readNextOffset(segment)) === next.baseOffset) {
      problem = `${segment.pathOf(suffixes.summary)} describes an earlier version of the segment`;
    }
    if (problem === undefined) continue;
    const fields = { log: state.name, path: segment.path, bytes: segment.sizeInBytes };
    if (segment === unsynced) state.context.logger.info(fields, 'recovering the indexes of the last rolled segment');
    else state.context.logger.warn(fields, `${problem}; rebuilding the indexes of the segment`);
    const producers = await readProducers(state, segment.baseOffset, known);
    await rebuildIndexes(state, segment, producers);
    segment.close();
    known = { producers, offset: segment.indexes.nextOffset };
  }
}

/** Returns the offset after the last batch that has a valid header. */
async function readNextOffset(segment: Segment): Promise<number> {
  let nextOffset = segment.baseOffset;
  const onBatch = ({ header }: ScannedBatch): void => {
    nextOffset = header.nextOffset;
  };
  await scanSegment(segment, { onBatch });
  segment.close();
  return nextOffset;
}

/** Returns the reason why the segment's index files cannot be used, or undefined after loading them. */
function loadIndexes({ context, prefetched }: LogState, segment: Segment): string | undefined {
  if (segment.sizeInBytes === 0) return undefined;
  const disk = prefetched ?? context.world.disk;
  const path = segment.pathOf(suffixes.summary);
  if (disk.stat(path) === undefined) return `${path} is missing, as in logs written by Kafka`;
  const summary = decodeSummary(path, context.handles.readNow(path));
  if (summary?.baseOffset !== segment.baseOffset) return `${path} is corrupt`;
  if (summary.sizeInBytes !== segment.sizeInBytes) {
    return `${path} describes a segment of ${summary.sizeInBytes} bytes, but the segment has ${segment.sizeInBytes}`;
  }
  for (const [suffix, { size }] of indexFilesOf(summary)) {
    const found = disk.stat(segment.pathOf(suffix))?.size;
    if (found === size || (found === undefined && size === 0 && suffix === suffixes.txnIndex)) continue;
    return `${segment.pathOf(suffix)} ${found === undefined ? 'is missing' : `has ${found} bytes instead of ${size}`}`;
  }
  const aborted =
    summary.txnIndex.size === 0 ? Buffer.alloc(0) : context.handles.readNow(segment.pathOf(suffixes.txnIndex));
  if (!segment.transactions.load(aborted, summary.txnIndex)) {
    return `${segment.pathOf(suffixes.txnIndex)} does not match its checksum`;
  }
  segment.loadSummary(summary);
  return undefined;
}

/**
 * Loads the indexes of the part of a segment that its summary describes, if that part ends at or below `durableEnd`.
 * Otherwise it clears the indexes, so that recovery reads the whole segment. Throws DiskError.
 */
export function restoreCheckpointedPrefix(state: LogState, segment: Segment, durableEnd: number): void {
  const { context, files, prefetched } = state;
  const disk = prefetched ?? context.world.disk;
  const read = (path: string): Buffer => (disk.stat(path) === undefined ? Buffer.alloc(0) : disk.readFile(path));
  segment.resetDerivedState();
  const summary = readSummary(state, segment);
  if (summary === undefined) return;
  if (summary.nextOffset > durableEnd || summary.sizeInBytes > segment.sizeInBytes) return;
  for (const [suffix, { size, crc }] of indexFilesOf(summary)) {
    const path = segment.pathOf(suffix);
    const content = read(path);
    if (content.length < size || crc32c(content.subarray(0, size)) !== crc) return;
    if (content.length > size) files.commit(() => files.writeTail(path, Buffer.alloc(0), size));
  }
  const aborted = read(segment.pathOf(suffixes.txnIndex)).subarray(0, summary.txnIndex.size);
  if (segment.transactions.load(aborted, summary.txnIndex)) segment.loadSummary(summary);
}

/** Returns undefined if the segment's summary is missing or corrupt. Throws DiskError. */
export function readSummary({ context, prefetched }: LogState, segment: Segment): SegmentSummary | undefined {
  const disk = prefetched ?? context.world.disk;
  const path = segment.pathOf(suffixes.summary);
  const summary = disk.stat(path) === undefined ? undefined : decodeSummary(path, disk.readFile(path));
  return summary?.baseOffset === segment.baseOffset ? summary : undefined;
}

/** Rebuilds all three indexes. `producers` is the state at the segment's base offset, and is advanced to its end. */
async function rebuildIndexes(state: LogState, segment: Segment, producers: Producers): Promise<void> {
  using _rebuild = state.context.producerBudget.trackRebuild(state, producers);
  const indexes = segment.newIndexes();
  segment.transactions.truncate(0);
  const onBatch = ({ header, bytes, position }: ScannedBatch): void => {
    indexes.add(asWritten(header), position, state.config.indexIntervalBytes);
    if (!header.isTransactional) return;
    // Other batches are verified when they are read, so their corruption need not take the whole log offline.
    if (!verifyCrc(bytes, 0, header)) {
      throw corruptLogError(segment.path, position, `the batch at offset ${header.baseOffset} has an invalid CRC`);
    }
    const ended = replayProducer(state, producers, { header, bytes });
    if (ended?.aborted === true) segment.transactions.add(ended);
    producers.onHighWatermark(header.nextOffset);
  };
  const { end, problem } = await scanSegment(segment, { onBatch });
  if (problem !== undefined) throw corruptLogError(segment.path, end, problem);
  segment.replaceIndexes(indexes);
  state.context.stats.indexRebuilds++;
  // Tolerate a failure to write the files, because the next startup can rebuild them again.
  try {
    await segment.saveRebuiltIndexes();
    await state.context.world.disk.syncDirectory(state.path);
  } catch (error) {
    if (!(error instanceof DiskError) || !error.isResourceExhausted) throw error;
  }
}

/**
 * Loads the leader epochs from their checkpoint if it agrees with the batches of the segments, and otherwise from those
 * batches. The checkpoint is preferred because compaction may have removed the first batches of an epoch. After
 * a crash, it can lack the new epochs of the segments from the index `unsyncedFrom` on.
 */
export function restoreEpochs(state: LogState, segments: readonly Segment[], unsyncedFrom = Infinity): void {
  const { epochs, epochFile, context, prefetched } = state;
  const disk = prefetched ?? context.world.disk;
  const ranges = segments.flatMap(({ indexes }) => indexes.epochs);
  const exists = disk.stat(epochFile.path) !== undefined;
  const entries = exists ? decodeEpochs(disk.readFile(epochFile.path).toString()) : [];
  const checkpointed = new LeaderEpochs();
  checkpointed.assignAll(entries ?? []);
  const newRanges = segments
    .slice(unsyncedFrom)
    .flatMap(({ indexes }) => indexes.epochs)
    .filter(({ epoch }) => epoch > checkpointed.latest);
  for (const { epoch, firstOffset } of newRanges)
    if (epoch > checkpointed.latest) checkpointed.assign(epoch, firstOffset);
  if (entries !== undefined && checkpointed.agreesWith(ranges, state.offsets.localStart)) {
    epochs.assignAll(checkpointed.entries);
    if (newRanges.some(({ firstOffset }) => firstOffset < state.segments.active.baseOffset)) epochFile.onChange();
    return;
  }
  const contentProblem = entries === undefined ? 'is corrupt' : 'does not match the batches';
  const problem = exists ? contentProblem : 'is missing';
  context.logger.warn({ log: state.name, path: epochFile.path }, `${epochFile.path} ${problem}; rebuilding it`);
  for (const { epoch, firstOffset } of ranges) if (epoch > epochs.latest) epochs.assign(epoch, firstOffset);
  epochFile.onChange();
}
