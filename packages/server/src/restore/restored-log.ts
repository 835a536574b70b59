/** Rebuilds the log of one partition from a backup, before any replica uses it. */
import { loadBatch, type RestoredEnds, type Rewind } from '@tidelog/coordinator';
import { Chunks, sleep, type World } from '@tidelog/core';
import type { PartitionLog } from '@tidelog/log';
import { batchesOf, buildBatch, buildEndTxnMarker } from '@tidelog/protocol';
import { StorageError } from '../storage.ts';

const readBytes = 1024 * 1024;
const recordsPerBatch = 100;

export class RestoredLog {
  readonly log: PartitionLog;
  readonly #world: Pick<World, 'clock' | 'timers'>;
  /** The epoch of the records that the restore adds. */
  readonly #leaderEpoch: number;

  constructor(world: Pick<World, 'clock' | 'timers'>, log: PartitionLog, leaderEpoch: number) {
    this.log = log;
    this.#world = world;
    this.#leaderEpoch = leaderEpoch;
  }

  /** Appends the batches that the log does not have yet, and resolves when they are written. */
  async append(batches: Chunks): Promise<void> {
    const { log } = this;
    const missing = this.#missingOf(batches);
    if (missing.byteLength === 0) return;
    const wallNow = this.#world.clock.wall();
    const outcome = log.append(missing, {
      origin: 'replication',
      leaderEpoch: Infinity,
      wallNow,
    });
    if (outcome.kind === 'rejected') throw new StorageError(`cannot restore ${log.path}: ${outcome.detail}`);
    const { nextOffset } = log;
    while (log.logEndOffset < nextOffset) {
      if (log.nextOffset < nextOffset || log.offline !== undefined) throw this.#writeFailure();
      await sleep(this.#world, 0);
    }
  }

  /** Extends the log to `offset` with an empty batch, so that the offsets of skipped records are not used again. */
  async padTo(offset: number, partitionLeaderEpoch: number = this.#leaderEpoch): Promise<void> {
    const baseOffset = this.log.nextOffset;
    if (baseOffset >= offset) return;
    await this.append(Chunks.of(buildBatch({ baseOffset, lastOffset: offset - 1, partitionLeaderEpoch, records: [] })));
  }

  /**
   * Ends every open transaction. They have no coordinator state, so they would block read_committed consumers forever.
   */
  async endTransactions(committedProducerIds: ReadonlySet<number>): Promise<void> {
    for (const producer of this.log.activeProducers()) {
      if (producer.currentTxnStartOffset < 0) continue;
      const committed = committedProducerIds.has(producer.producerId);
      await this.append(Chunks.of(buildEndTxnMarker({ ...producer, ...this.#position(), committed })));
    }
  }

  /** Replays a coordinator's log and appends the records that lower its positions. Returns their number. */
  async rewind(rewind: Rewind, ends: RestoredEnds): Promise<number> {
    const { log } = this;
    const upTo = log.logEndOffset;
    for (let offset = log.localLogStartOffset; offset < upTo;) {
      const outcome = await log.read({ offset, maxBytes: readBytes, minOneBatch: true, upTo });
      if (outcome.kind !== 'data') throw new StorageError(`cannot read ${log.path} at offset ${offset}`);
      offset = upTo;
      for (const batch of batchesOf(outcome.records)) {
        loadBatch(rewind, batch);
        offset = batch.header.nextOffset;
      }
    }
    const all = [...rewind.records(ends)];
    for (let at = 0; at < all.length; at += recordsPerBatch) {
      const position = this.#position();
      const records = all.slice(at, at + recordsPerBatch).map((one) => ({ ...one, timestamp: position.timestamp }));
      await this.append(Chunks.of(buildBatch({ ...position, records })));
    }
    return all.length;
  }

  /** Syncs the log and marks all records as committed. */
  async commit(startOffset: number): Promise<void> {
    const { log } = this;
    await log.flush();
    log.updateHighWatermark(log.logEndOffset);
    log.incrementLogStartOffset(startOffset, 'restore');
  }

  #missingOf(batches: Chunks): Chunks {
    const { logStartOffset, nextOffset } = this.log;
    for (const { header, position } of batchesOf(batches)) {
      // After DeleteRecords, the first batch of a log can start before the log does.
      const offset = logStartOffset === nextOffset ? header.lastOffset : header.baseOffset;
      if (offset >= nextOffset) return batches.slice(position);
    }
    return Chunks.empty;
  }

  #position(): { readonly baseOffset: number; readonly partitionLeaderEpoch: number; readonly timestamp: number } {
    const timestamp = this.#world.clock.wall();
    return { baseOffset: this.log.nextOffset, partitionLeaderEpoch: this.#leaderEpoch, timestamp };
  }

  #writeFailure(): StorageError {
    return new StorageError(`failed to write to ${this.log.path}: check the disk and its free space`);
  }
}
