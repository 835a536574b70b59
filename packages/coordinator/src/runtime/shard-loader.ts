/**
 * Replays a partition of a coordinator's topic into its state machine. The loader yields every few milliseconds so that
 * a large log does not block the event loop. Transaction markers that are appended during the load are replayed too.
 * The last loaded records can be above the high watermark, so `ShardWriter` delays responses until those records are
 * committed.
 */
import { Scheduler, sleep, type World } from '@tidelog/base';
import type { ReadOutcome } from '@tidelog/log';
import { batchesOf, readControlRecord, recordCursor, recordsOf, type BatchSlice } from '@tidelog/protocol';
import type { LocalReplica } from './local-replicas.ts';
import type { ShardCore } from './core/shard-core.ts';

export type Loadable = Pick<ShardCore<never, never>, 'load' | 'loadMarker'>;

export interface LoadOptions {
  readonly world: World;
  readonly replica: LocalReplica;
  readonly core: Loadable;
  /** offsets.load.buffer.size */
  readonly bufferBytes: number;
  readonly isCancelled: () => boolean;
}

export interface Loaded {
  readonly records: number;
  /** The offset after the last loaded record. */
  readonly end: number;
}

/** Loads a shard from its log. Resolves with undefined if canceled, and rejects if the log cannot be read. */
export async function loadShard(options: LoadOptions): Promise<Loaded | undefined> {
  const { world, replica, bufferBytes, isCancelled } = options;
  if (isCancelled()) return undefined;
  let offset = replica.logStartOffset;
  let records = 0;
  const scheduler = Scheduler.of(world);
  while (offset < (replica.log?.nextOffset ?? replica.logEndOffset)) {
    const written = replica.logEndOffset;
    if (offset >= written) {
      await sleep(world, 1);
      if (isCancelled()) return undefined;
      continue;
    }
    // Data can become corrupt after this process has written or verified it.
    const outcome = await replica.read({
      offset,
      maxBytes: bufferBytes,
      minOneBatch: true,
      upTo: 'logEnd',
      rechecks: true,
    });
    if (isCancelled()) return undefined;
    const read = dataOf(outcome, replica);
    let next = offset;
    for (const batch of batchesOf(read)) {
      if (batch.header.lastOffset < offset) continue;
      records += loadBatch(options.core, batch);
      next = batch.header.lastOffset + 1;
      if (!scheduler.mustYield) continue;
      await scheduler.yield();
      if (isCancelled()) return undefined;
    }
    // If compaction has removed all remaining batches, skip to the log end offset.
    offset = next === offset ? written : next;
  }
  return { records, end: offset };
}

function dataOf(outcome: ReadOutcome, replica: LocalReplica): Extract<ReadOutcome, { kind: 'data' }>['records'] {
  if (outcome.kind === 'data') return outcome.records;
  const reason = outcome.kind === 'error' ? outcome.detail : 'the offset is out of range';
  throw new Error(`cannot read partition ${replica.topic}-${replica.partition}: ${reason}`);
}

/** Replays one batch and returns its number of records. */
export function loadBatch(core: Loadable, { header, bytes }: BatchSlice): number {
  if (header.isControl) {
    for (const { key } of recordsOf(bytes, header)) {
      const type = key === null ? undefined : readControlRecord(key);
      if (type?.name !== 'COMMIT' && type?.name !== 'ABORT') continue;
      core.loadMarker({ producerId: header.producerId, isCommit: type.name === 'COMMIT' });
    }
    return header.recordCount;
  }
  const producerId = header.isTransactional ? header.producerId : -1;
  const cursor = recordCursor(bytes, header);
  while (cursor.next()) {
    const key = cursor.key();
    if (key !== null) core.load({ offset: cursor.offset, key, value: cursor.value(), producerId });
  }
  return header.recordCount;
}
