/** Rebuilds the log of one partition from a backup, while its replica neither leads nor follows. */
import { logUndecidedAbort } from '@tidelog/broker';
import { loadBatch, type RestoredEnds, type Rewind } from '@tidelog/coordinator';
import { Chunks, type Logger, type Millis } from '@tidelog/base';
import { emptyBatches, type PartitionLog, type ProducerState } from '@tidelog/log';
import { batchesOf, buildBatch, buildEndTxnMarker } from '@tidelog/protocol';

const readBytes = 1024 * 1024;
const recordsPerBatch = 100;

/** The leader epoch and the timestamp of the records that a restore adds. */
export interface RecordStamp {
  readonly partitionLeaderEpoch: number;
  readonly timestamp: Millis;
}

/** True commits a transaction and false aborts it. `unknown` aborts it with a warning. Undefined keeps it open. */
export type Outcome = boolean | 'unknown' | undefined;

type Outcomes = (producerId: number, firstOffset: number) => Outcome;

/** A gap has fewer offsets than the markers that it needs. */
export class GapTooSmallError extends Error {}

/** Once `isCanceled` returns true, the methods no longer change the log. */
export class RestoredLog {
  readonly log: PartitionLog;
  readonly isCanceled: () => boolean;
  readonly #logger: Logger;

  constructor(log: PartitionLog, unless: () => boolean, logger: Logger) {
    this.log = log;
    this.#logger = logger;
    this.isCanceled = () => unless() || log.offline !== undefined;
  }

  /** Appends batches as a follower does: they keep their offsets and leader epochs. */
  async append(batches: Chunks): Promise<void> {
    const { log } = this;
    if (batches.byteLength === 0 || this.isCanceled()) return;
    const outcome = log.append(batches, { origin: 'replication', leaderEpoch: Infinity, wallNow: 0 });
    if (outcome.kind === 'rejected') throw new Error(`cannot append to ${log.path}: ${outcome.detail}`);
    log.tier.onRestoredAppend();
    const { nextOffset } = log;
    await log.written();
    // A later append would otherwise leave a gap.
    if (log.logEndOffset < nextOffset)
      throw new Error(`cannot write to ${log.path}: check the disk and its free space`);
  }

  /** The producers that have an open transaction at the end of the log. */
  get openTransactions(): ProducerState[] {
    return this.log.producers.describe().filter(({ currentTxnStartOffset }) => currentTxnStartOffset >= 0);
  }

  /**
   * Continues after lost records. The gap may hide markers, so its first offsets end the open transactions.
   *
   * @throws {GapTooSmallError} If the markers do not fit. A transaction without its marker would get the outcome of its
   *   producer's next one.
   */
  async skipTo(offset: number, partitionLeaderEpoch: number, outcomeOf: Outcomes): Promise<void> {
    const { topic, partition, nextOffset: from } = this.log;
    const transactions = this.openTransactions;
    if (transactions.length > Math.max(0, offset - from)) {
      throw new GapTooSmallError(
        `cannot end the transactions of the producers ${transactions.map((one) => one.producerId).join(', ')}: each ` +
          `needs an offset for its marker, but only the offsets ${from} to ${offset - 1} are lost`,
      );
    }
    await this.endTransactions(outcomeOf, { partitionLeaderEpoch, timestamp: -1 });
    await this.padTo(offset, partitionLeaderEpoch);
    this.#logger.error({ topic, partition, from, to: offset }, 'skipping lost records');
  }

  /** Extends the log to `offset` with empty batches, so that the offsets of absent records are not used again. */
  async padTo(offset: number, partitionLeaderEpoch: number): Promise<void> {
    const range = { from: this.log.nextOffset, to: offset };
    for (const batch of emptyBatches(range, partitionLeaderEpoch)) await this.append(batch);
  }

  /** Ends the open transactions and logs each abort. A lost marker would block read_committed consumers forever. */
  async endTransactions(outcomeOf: Outcomes, stamp: RecordStamp): Promise<void> {
    if (this.isCanceled()) return;
    const { topic, partition, nextOffset } = this.log;
    const markers: Chunks[] = [];
    for (const producer of this.openTransactions.sort((a, b) => a.producerId - b.producerId)) {
      const fields = { topic, partition, producerId: producer.producerId, firstOffset: producer.currentTxnStartOffset };
      const outcome = outcomeOf(fields.producerId, fields.firstOffset);
      if (outcome === undefined) continue;
      if (outcome === 'unknown') logUndecidedAbort(this.#logger, fields);
      if (outcome === false) this.#logger.info(fields, 'aborting a transaction that has not committed');
      const marker = { ...producer, ...stamp, committed: outcome === true, baseOffset: nextOffset + markers.length };
      markers.push(Chunks.of(buildEndTxnMarker(marker)));
    }
    await this.append(Chunks.join(markers));
  }

  /** Replays a coordinator's log and appends the records that correct its state. Returns their number. */
  async rewind(rewind: Rewind, ends: RestoredEnds, stamp: RecordStamp): Promise<number> {
    const { log } = this;
    const upTo = log.logEndOffset;
    for (let offset = log.localLogStartOffset; offset < upTo;) {
      const outcome = await log.read({ offset, maxBytes: readBytes, minOneBatch: true, upTo });
      if (outcome.kind !== 'data') throw new Error(`cannot read ${log.path} at offset ${offset}`);
      offset = upTo;
      for (const batch of batchesOf(outcome.records)) {
        loadBatch(rewind, batch);
        offset = batch.header.nextOffset;
      }
    }
    const all = [...rewind.records(ends)];
    for (let at = 0; at < all.length; at += recordsPerBatch) {
      const position = { ...stamp, baseOffset: log.nextOffset };
      const records = all.slice(at, at + recordsPerBatch).map((one) => ({ ...one, timestamp: position.timestamp }));
      await this.append(Chunks.of(buildBatch({ ...position, records })));
    }
    return all.length;
  }
}
