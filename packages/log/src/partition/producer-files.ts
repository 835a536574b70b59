/** Saves producer state snapshots, and rebuilds the state from the latest valid snapshot and the batches after it. */
import { Scheduler } from '@tidelog/base';
import { readMarker } from '../core/admission.ts';
import type { ProducerEntry } from '../core/producers/producer-entry.ts';
import { SnapshotEncoder, snapshotEntries } from '../core/producers/producer-snapshot.ts';
import { Producers, type EndedTransaction } from '../core/producers/producers.ts';
import { offsetName, suffixes } from '../core/segment-names.ts';
import { scanSegment, type ScannedBatch } from '../segment/segment-scan.ts';
import { verifiedPositionBefore } from '../segment/verified-position.ts';
import { corruptLogError } from '../shared/log-offline-error.ts';
import type { LogState } from './log-state.ts';
import { listSnapshots, removeAsync } from './segment-files.ts';

export function snapshotPath(state: LogState, offset: number): string {
  return `${state.path}/${offsetName(offset)}${suffixes.snapshot}`;
}

/** The number of producers to encode before yielding to the event loop. Encoding this many takes a few milliseconds. */
const producersPerSlice = 4000;

/** Encodes a snapshot without blocking the event loop. */
export async function encodeSnapshot(state: LogState, producers: Iterable<ProducerEntry>): Promise<Buffer> {
  const encoder = new SnapshotEncoder([...producers]);
  while (!encoder.advance(producersPerSlice)) await Scheduler.of(state.context.world).yield();
  return encoder.bytes;
}

/**
 * Writes and syncs a snapshot without blocking the event loop. The caller must still sync the directory. Nothing is
 * written if the log is truncated during encoding. Throws DiskError.
 */
export async function saveSnapshot(state: LogState, offset: number, producers: Iterable<ProducerEntry>): Promise<void> {
  const view = state.view();
  const bytes = await encodeSnapshot(state, producers);
  if (view.isStale) return;
  const path = snapshotPath(state, offset);
  await state.files.useOnce(path, async (file) => {
    await file.writeAsync([bytes], 0);
    if (file.size() > bytes.length) await file.truncateAsync(bytes.length);
    await file.sync();
  });
}

/** The producer state at an offset. */
export interface ProducersAt {
  readonly producers: Producers;
  readonly offset: number;
}

/**
 * Loads the latest valid snapshot at or below the offset, or returns `fallback` if `fallback` is more recent. The
 * snapshot may be below the log start offset. The batches in between are then replayed if they are still on disk,
 * because their producers may still retry them.
 */
function loadSnapshot(state: LogState, offset: number, fallback: ProducersAt): Promise<ProducersAt> {
  const { context, path: directory } = state;
  return state.files.run(async () => {
    for (const snapshot of await listSnapshots(state, directory)) {
      if (snapshot.offset > offset || snapshot.offset < fallback.offset) continue;
      const bytes = await context.world.disk.readFileAsync(snapshot.path);
      const entries = snapshotEntries(bytes);
      if (entries === undefined) {
        const fields = { log: state.name, path: snapshot.path };
        // A crash or a full disk can leave a file that was created but never written. That is not corruption.
        const problem = bytes.every((byte) => byte === 0) ? 'has no content' : 'is corrupt';
        context.logger.warn(fields, `${snapshot.path} ${problem}; deleting it and rebuilding the producer state`);
        await removeAsync(state, snapshot.path);
        continue;
      }
      return { producers: producersOf(state, entries, snapshot.offset), offset: snapshot.offset };
    }
    return fallback;
  });
}

/** Returns the state of a snapshot at the offset, with as many of its producers as max.producer.ids allows. */
export function producersOf(state: LogState, entries: Iterable<ProducerEntry>, offset: number): Producers {
  const { producerBudget } = state.context;
  const producers = new Producers();
  using _rebuild = producerBudget.trackRebuild(state, producers);
  producers.load(producerBudget.counted(entries), offset);
  return producers;
}

/** Updates a producer state for a batch that is already in the log. ProducerBudget must be tracking that state. */
export function replayProducer(
  { context, offsets }: LogState,
  producers: Producers,
  { header, bytes }: Pick<ScannedBatch, 'header' | 'bytes'>,
): EndedTransaction | undefined {
  if (!header.hasProducerId) return undefined;
  const known = producers.size;
  const marker = readMarker(bytes, 0, header);
  const ended = marker && producers.onMarker(header, marker, header.baseOffset);
  if (!header.isControl) producers.onBatch(header, header.baseOffset);
  // Otherwise the undo log and the ended transactions would grow with the length of the replay.
  if (header.nextOffset <= offsets.highWatermark) producers.onHighWatermark(header.nextOffset);
  else producers.onWritten(header.nextOffset);
  context.producerBudget.onAdded(producers.size - known);
  return ended;
}

/**
 * Rebuilds the producer state at offset `end` from the log, starting at a snapshot or at `known`, whichever is later.
 * Throws DiskError or LogOfflineError.
 */
export async function readProducers(state: LogState, end: number, known?: ProducersAt): Promise<Producers> {
  // Avoid listing the directory once per segment when all indexes of a log are rebuilt.
  if (known?.offset === end) return known.producers;
  const empty = { producers: new Producers(), offset: state.segments.first.baseOffset };
  // Use the segments that belong to the snapshots on disk, even if retention or compaction changes the list meanwhile.
  const segments = state.segments.all;
  const { producers, offset: from } = await loadSnapshot(state, end, known ?? empty);
  if (from === end) return producers;
  using _rebuild = state.context.producerBudget.trackRebuild(state, producers);
  for (const [index, segment] of segments.entries()) {
    if (segment.writtenBytes === 0 || segment.baseOffset >= end) continue;
    const next = segments[index + 1];
    if (next !== undefined && next.baseOffset <= from) continue;
    const { end: position, problem } = await scanSegment(segment, {
      from: from > segment.baseOffset ? await verifiedPositionBefore(segment, from) : 0,
      onBatch: ({ header, bytes }) => {
        if (header.lastOffset >= from && header.baseOffset < end) replayProducer(state, producers, { header, bytes });
      },
    });
    if (problem !== undefined) throw corruptLogError(segment.path, position, problem);
  }
  return producers;
}
