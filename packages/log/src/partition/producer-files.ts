/** The snapshots of producers on disk, and the state rebuilt from the newest good one plus the batches behind it. */
import { must, type Chunks } from '@tidelog/core';
import type { ProducerEntry } from '../core/producer-entry.ts';
import { decodeSnapshot, SnapshotEncoder } from '../core/producer-snapshot.ts';
import { readMarker } from '../core/admission.ts';
import { Producers, type EndedTransaction } from '../core/producers.ts';
import { offsetName, suffixes } from '../core/segment-names.ts';
import type { BatchHeader } from '@tidelog/protocol';
import { corruptLogError } from '../shared/log-offline-error.ts';
import type { LogState } from './log-state.ts';
import { yieldToEventLoop } from '../shared/pause.ts';
import { removeIfExists, snapshotOffsets } from './segment-files.ts';
import { verifiedPositionBefore } from '../segment/segment-place.ts';
import { scanSegment } from '../segment/segment-scan.ts';

function snapshotPath(state: LogState, offset: number): string {
  return `${state.path}/${offsetName(offset)}${suffixes.snapshot}`;
}

/** A few milliseconds of work. */
const producersPerSlice = 4000;

/**
 * Writes a snapshot in parts and off the loop; it is on stable storage when this resolves, but for its name. Nothing is
 * written when the log is cut meanwhile. Throws DiskError.
 */
export async function saveSnapshot(state: LogState, offset: number, producers: Iterable<ProducerEntry>): Promise<void> {
  const { truncations } = state;
  const { world, handles } = state.context;
  const encoder = new SnapshotEncoder([...producers]);
  while (!encoder.advance(producersPerSlice)) await yieldToEventLoop(world);
  if (truncations !== state.truncations || state.closed) return;
  const path = snapshotPath(state, offset);
  await handles.useOnce(path, async (file) => {
    await file.writeAsync([encoder.bytes], 0);
    file.truncate(encoder.bytes.length);
    await file.sync();
  });
}

/**
 * The newest good snapshot at or below the offset; answers where the batches to replay begin. What lies in the files
 * below the log start counts: who wrote those records may not have heard of it yet, and would write them again.
 */
function loadSnapshot(state: LogState, offset: number, into: Producers): number {
  const { baseOffset: first } = must(state.segments[0]);
  for (const snapshot of snapshotOffsets(state)) {
    if (snapshot.offset > offset || snapshot.offset < first) continue;
    const entries = decodeSnapshot(state.context.world.disk.readFile(snapshot.path));
    if (entries === undefined) {
      state.context.logger.warn({ path: snapshot.path }, 'a damaged snapshot of producers is left out');
      removeIfExists(state, snapshot.path);
      continue;
    }
    into.load(entries, snapshot.offset);
    return snapshot.offset;
  }
  return first;
}

/** Takes note of a batch that is in the log already. */
export function replayProducer(producers: Producers, header: BatchHeader, batch: Chunks): EndedTransaction | undefined {
  if (!header.hasProducerId) return undefined;
  const marker = readMarker(batch, 0, header);
  if (marker !== undefined) return producers.onMarker(header, marker, header.baseOffset);
  if (!header.isControl) producers.onBatch(header, header.baseOffset);
  producers.onWritten(header.nextOffset);
  return undefined;
}

/** As of `end`, from the newest snapshot below it and the batches behind. Throws DiskError or LogOfflineError. */
export async function readProducers(state: LogState, end: number): Promise<Producers> {
  const producers = new Producers();
  const from = loadSnapshot(state, end, producers);
  if (from === end) return producers;
  for (const segment of state.segments.slice()) {
    if (segment.writtenBytes === 0 || segment.baseOffset >= end) continue;
    const next = state.segments[state.segments.indexOf(segment) + 1];
    if (next !== undefined && next.baseOffset <= from) continue;
    const { end: position, problem } = await scanSegment(segment, {
      from: from > segment.baseOffset ? await verifiedPositionBefore(segment, from) : 0,
      onBatch: ({ header, bytes }) => {
        if (header.lastOffset >= from && header.baseOffset < end) replayProducer(producers, header, bytes);
      },
    });
    if (problem !== undefined) throw corruptLogError(segment.path, position, problem);
  }
  return producers;
}
