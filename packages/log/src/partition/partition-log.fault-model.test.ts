/**
 * Compares a transactional log with a model under long-lasting and overlapping faults. Unlike in
 * partition-log.model.test.ts, the disk stays full across operations and restarts, the process can die at any disk
 * operation, and nothing is flushed after a truncation or a crash. A failure reports its seed and its last operations.
 */
import { Chunks, DiskError, modelSeeds, must, SeededRandom, zeroUuid } from '@tidelog/base';
import { batchesOf, buildBatch, buildEndTxnMarker, type BatchHeader } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { LogOfflineError } from '../shared/log-offline-error.ts';
import { LogFixture, readAll } from '../testing/log-fixture.ts';
import type { PartitionLog } from './partition-log.ts';

interface Batch {
  readonly producerId: number;
  readonly sequence: number;
  readonly firstOffset: number;
  readonly endOffset: number;
  readonly marker: 'abort' | 'commit' | undefined;
  /** Unique within a run, so it identifies the batch. */
  readonly timestamp: number;
  readonly epoch: number;
}

type History = readonly Batch[];

interface Replayed {
  /** Each producer's next sequence, and the first offset of its open transaction or -1. */
  readonly producers: ReadonlyMap<number, { readonly sequence: number; readonly openAt: number }>;
  readonly aborted: readonly { readonly producerId: number; readonly from: number; readonly to: number }[];
}

const newProducer = { sequence: 0, openAt: -1 };
/** Producer 1 is only idempotent. */
const isTransactional = (producerId: number): boolean => producerId > 1;
const endOf = (history: History): number => history.at(-1)?.endOffset ?? 0;

function replay(history: History): Replayed {
  const producers = new Map<number, typeof newProducer>();
  const aborted = [];
  for (const { producerId, sequence, firstOffset, endOffset, marker } of history) {
    const before = producers.get(producerId) ?? newProducer;
    if (marker === 'abort') aborted.push({ producerId, from: before.openAt, to: firstOffset });
    const openAt = isTransactional(producerId) && before.openAt < 0 ? firstOffset : before.openAt;
    const after = { sequence: sequence + endOffset - firstOffset, openAt };
    producers.set(producerId, marker === undefined ? after : { ...before, openAt: -1 });
  }
  return { producers, aborted };
}

class Run {
  readonly trace: string[] = [];
  readonly #random: SeededRandom;
  readonly #fixture: LogFixture;
  /** The step names, each repeated according to its weight. */
  readonly #deck: readonly string[];
  #log!: PartitionLog;
  #history: History = [];
  /** Earlier histories, which a power failure may restore. */
  readonly #former: History[] = [];
  /** All records below this offset must survive any crash. */
  #durable = 0;
  #committed = 0;
  #deleted = 0;
  #epoch = 0;
  #serial = 0;
  #isDead = false;
  /** True if the log has records but no topic ID. A broker never uses such a log again, so the run ends. */
  #isStray = false;
  #hasDeletedOnFullDisk = false;
  /**
   * True if a restart may have lost a producer snapshot. That can happen on a full disk, where retention deletes
   * segments without waiting for the snapshot (docs/design/storage.md).
   */
  #mayForgetProducers = false;

  readonly #steps: Readonly<Record<string, () => unknown>> = {
    append: () => {
      for (let i = this.#random.below(3); i >= 0; i--) this.#append();
    },
    commit: () => {
      const offset = this.#history[this.#random.below(this.#history.length)]?.firstOffset ?? 0;
      this.#committed = Math.max(this.#committed, this.#log.updateHighWatermark(offset));
    },
    flush: () => this.#attempt(this.#log.flush()),
    checkpoint: () => this.#attempt(this.#fixture.store.checkpoint()),
    checkpointSegments: () => this.#attempt(this.#fixture.store.checkpointSegments()),
    wait: () => this.#fixture.world.advance(1100),
    truncate: () => this.#truncate(),
    delete: () => {
      const offset = this.#random.below(this.#log.highWatermark + 1);
      if (this.#log.incrementLogStartOffset(offset, 'test')) this.#deleted = Math.max(this.#deleted, offset);
      this.#hasDeletedOnFullDisk ||= this.#isFull;
      return this.#attempt(this.#fixture.store.runRetention());
    },
    fill: () => (this.#disk.capacityBytes = this.#disk.usedBytes() + this.#random.below(400)),
    free: () => (this.#disk.capacityBytes = Infinity),
    stop: async () => {
      await this.#attempt(this.#fixture.store.close({ brokerEpoch: 1 }));
      this.#isDead = true;
    },
    kill: () => (this.#isDead = true),
  };

  constructor(seed: number) {
    const random = new SeededRandom(seed);
    this.#random = random;
    this.#fixture = new LogFixture({
      seed,
      config: {
        segmentBytes: 500 + random.below(1200),
        indexIntervalBytes: random.below(300),
        flushBeforeAck: random.below(3) === 0,
        fileDeleteDelayMs: random.below(2) * 1000,
        retentionMs: -1,
      },
      store: { tailBytes: random.below(2) * 3000, transactionVerification: false },
    });
    // Odd seeds often delete records on a full disk.
    const often = 1 + 2 * (seed % 2);
    const usual = { append: 12, commit: 4, flush: 1, checkpoint: 2, checkpointSegments: 3, wait: 1, truncate: 2 };
    const weights = { ...usual, delete: often, fill: often, free: 2, stop: 1, kill: 1 };
    this.#deck = Object.entries(weights).flatMap(([name, weight]) => Array.from({ length: weight }, () => name));
  }

  async run(steps: number): Promise<void> {
    await this.#fixture.openStore();
    this.#log = this.#fixture.log();
    for (let i = 0; i < steps; i++) {
      await this.#step();
      if (this.#isDead) {
        await this.#restart();
        if (!(await this.#adoptRecoveredHistory()) || this.#isStray) return;
      } else this.#adoptLogEnd();
      const { logStartOffset, logEndOffset, recoveryPoint } = this.#log;
      this.trace.push(`(${logStartOffset}..${logEndOffset}, recovery point ${recoveryPoint})`);
      await this.#check();
    }
  }

  get #disk(): LogFixture['world']['disk'] {
    return this.#fixture.world.disk;
  }

  get #isFull(): boolean {
    return this.#disk.capacityBytes !== Infinity;
  }

  async #step(): Promise<void> {
    const name = must(this.#deck[this.#random.below(this.#deck.length)]);
    this.trace.push(name);
    if (this.#random.below(name === 'append' ? 15 : 4) === 0) this.#dieWithin(name === 'checkpointSegments' ? 40 : 14);
    await must(this.#steps[name])();
    await this.#fixture.world.settle();
    this.#disk.fault = undefined;
    if (this.#isDead || this.#log.offline === undefined) return;
    if (!this.#isFull) throw this.#log.offline;
    this.trace.push('[offline]');
    this.#isDead = true;
  }

  /** Lets an operation run as far as it can. On a full or dead disk, it may fail or stay pending. */
  async #attempt(operation: Promise<unknown>): Promise<void> {
    let unexpected: Error | undefined;
    operation.catch((error: Error) => {
      if (!(error instanceof DiskError || error instanceof LogOfflineError)) unexpected = error;
    });
    for (let i = 0; i < 3; i++) await this.#fixture.world.settle();
    if (unexpected !== undefined) throw unexpected;
  }

  #append(): void {
    const random = this.#random;
    const producerId = 1 + random.below(4);
    const { sequence: expected, openAt } = replay(this.#history).producers.get(producerId) ?? newProducer;
    const { lastSequence = -1 } = this.#log.producers.describe().find((one) => one.producerId === producerId) ?? {};
    const sequence = this.#mayHaveForgotten(producerId) ? lastSequence + 1 : expected;
    const marker = openAt >= 0 && random.below(2) === 0 ? (['abort', 'commit'] as const)[random.below(2)] : undefined;
    const timestamp = this.#fixture.world.clock.wall() + this.#serial++;
    const producer = { producerId, producerEpoch: 0 };
    const records = Array.from({ length: marker === undefined ? 1 + random.below(3) : 1 }, () => {
      return { key: null, value: Buffer.alloc(random.below(120), this.#serial), timestamp };
    });
    const bytes =
      marker === undefined
        ? buildBatch({ ...producer, records, baseSequence: sequence, isTransactional: isTransactional(producerId) })
        : buildEndTxnMarker({ ...producer, coordinatorEpoch: 0, committed: marker === 'commit', timestamp });
    const origin = marker === undefined ? 'client' : 'coordinator';
    const outcome = this.#fixture.append(this.#log, Chunks.of(bytes), { origin, leaderEpoch: this.#epoch });
    if (outcome.kind === 'accepted') {
      const offsets = { firstOffset: outcome.firstOffset, endOffset: outcome.lastOffset + 1 };
      this.#history = [...this.#history, { producerId, sequence, ...offsets, marker, timestamp, epoch: this.#epoch }];
    } else if (!this.#isDead && !this.#isFull) throw new Error(`unexpected append outcome ${JSON.stringify(outcome)}`);
  }

  /**
   * Returns true if the log is allowed to have forgotten this producer. That is the case only if the producer has no
   * records left, and the log was restarted after retention ran on a full disk.
   */
  #mayHaveForgotten(id: number): boolean {
    const isReadable = ({ endOffset, marker }: Batch): boolean =>
      marker === undefined && endOffset > this.#log.logStartOffset;
    return this.#mayForgetProducers && !this.#history.some((batch) => batch.producerId === id && isReadable(batch));
  }

  async #truncate(): Promise<void> {
    const offsets = this.#history.map(({ firstOffset }) => firstOffset);
    const uncommitted = offsets.filter((offset) => offset >= this.#committed && offset > this.#deleted);
    if (uncommitted.length === 0) return;
    const offset = must(uncommitted[this.#random.below(uncommitted.length)]);
    let isCanceled = false;
    await this.#attempt(this.#log.truncateTo(offset, { unless: () => isCanceled }));
    isCanceled = true;
    this.#epoch++;
    if (this.#isDead || this.#log.offline !== undefined) this.#durable = Math.min(this.#durable, offset);
  }

  /** Ends the process at one of the next disk operations. Nothing reaches the disk afterward. */
  #dieWithin(operations: number): void {
    let left = this.#random.below(operations);
    this.#disk.fault = (operation, path) => {
      if (operation === 'read' || left-- > 0) return undefined;
      if (left === -1) this.trace.push(`[dies before ${operation} ${path}]`);
      this.#isDead = true;
      throw new DiskError('EIO', path);
    };
  }

  /** Restarts after a process crash or a power failure, even on a full disk. The process can also die in recovery. */
  async #restart(): Promise<void> {
    const { world } = this.#fixture;
    const keep = this.#random.below(2) === 0 ? undefined : [0, 0.5, 0.9, 1][this.#random.below(4)];
    this.trace.push(keep === undefined ? 'restart' : `power failure that keeps ${keep}`);
    if (keep === undefined) this.#disk.killProcess();
    else this.#disk.crash(world.random, keep);
    world.forgetSchedule();
    this.#mayForgetProducers = this.#hasDeletedOnFullDisk;
    this.#isDead = false;
    if (this.#random.below(5) === 0) this.#dieWithin(30);
    const failure = await this.#open();
    this.#disk.fault = undefined;
    if (this.#isDead) return this.#restart();
    if (failure !== undefined) throw failure;
  }

  /** Opens the store and the log. Returns the error if the log is offline. */
  async #open(): Promise<Error | undefined> {
    await this.#fixture.openStore();
    const found = this.#fixture.store.get('t', 0);
    if (found?.topicId === zeroUuid) {
      expect(this.#durable, 'the durable records of a log that lost its topic ID').toBe(0);
      this.#isStray ||= found.logEndOffset > 0;
      // The fixture writes the ID again, which needs space.
      this.#disk.capacityBytes = Infinity;
    }
    try {
      this.#log = this.#fixture.log();
    } catch (error) {
      if (error instanceof DiskError || error instanceof LogOfflineError) return error;
      throw error;
    } finally {
      await this.#fixture.world.settle();
    }
    return this.#log.offline;
  }

  /** Drops the batches that a truncation or a failed write removed. */
  #adoptLogEnd(): void {
    const { logEndOffset, recoveryPoint } = this.#log;
    if (logEndOffset < endOf(this.#history)) this.#former.push(this.#history);
    this.#history = this.#history.filter(({ firstOffset }) => firstOffset < logEndOffset);
    this.#durable = Math.max(Math.min(this.#durable, logEndOffset), recoveryPoint);
  }

  /**
   * Checks that the recovered log is a prefix of one of the known histories and has every durable batch. If the log is
   * empty and starts above the durable records, its history cannot be identified. The method then returns false, which
   * ends the run.
   */
  async #adoptRecoveredHistory(): Promise<boolean> {
    const { logStartOffset, logEndOffset, highWatermark } = this.#log;
    const headers = await this.#headers();
    const matches = (history: History): boolean =>
      endOf(history) >= logEndOffset &&
      headers.every(({ baseOffset, maxTimestamp }) =>
        history.some(({ firstOffset, timestamp }) => firstOffset === baseOffset && timestamp === maxTimestamp),
      );
    const found = [this.#history, ...this.#former.toReversed()].find(matches);
    if (found === undefined) expect(headers, 'batches that were never in the log together').toEqual([]);
    const kept = (found ?? this.#history).filter(({ firstOffset }) => firstOffset < logEndOffset);
    const lost = this.#history.filter((batch) => batch.endOffset <= this.#durable && !kept.includes(batch));
    expect(lost, 'durable batches that were lost').toEqual([]);
    if (logStartOffset === logEndOffset && logEndOffset > this.#durable) return false;
    expect(logEndOffset, 'the log end offset').toBe(endOf(kept));
    this.#former.push(this.#history);
    this.#history = kept;
    this.#committed = Math.max(highWatermark, Math.min(this.#committed, logEndOffset));
    this.#epoch++;
    return true;
  }

  async #headers(): Promise<BatchHeader[]> {
    const { bytes } = await readAll(this.#fixture.world, this.#log);
    return Array.from(batchesOf(Chunks.of(bytes)), ({ header }) => header);
  }

  async #check(): Promise<void> {
    const log = this.#log;
    const { logStartOffset, logEndOffset } = log;
    expect(logStartOffset, 'the log start offset').toBeLessThanOrEqual(this.#deleted);
    expect(log.losses.range('hole'), 'the lost segments').toBeUndefined();
    const batches = this.#history.filter(
      ({ endOffset }) => endOffset > logStartOffset && logStartOffset < logEndOffset,
    );
    const { producers, aborted } = replay(this.#history);
    const data = batches.filter(({ marker }) => marker === undefined);
    const isAborted = ({ producerId, firstOffset }: Batch): boolean =>
      aborted.some((one) => one.producerId === producerId && one.from <= firstOffset && firstOffset < one.to);
    const isHidden = ({ producerId, firstOffset: from, endOffset: to }: Batch): boolean =>
      log.abortedTransactions({ from, to }).some((one) => one.producerId === producerId);
    const states = new Map(log.producers.describe().map((state) => [state.producerId, state]));
    const isOpen = (producerId: number): boolean => (states.get(producerId)?.currentTxnStartOffset ?? -1) >= 0;
    const known = [...producers].filter(([id]) => isOpen(id) || !this.#mayHaveForgotten(id));
    expect({
      timestamps: (await this.#headers()).map(({ maxTimestamp }) => maxTimestamp),
      epochs: batches.map(({ endOffset }) => log.epochAt(endOffset - 1)),
      aborted: data.map(isHidden),
      producers: known.map(([id]) => [id, (states.get(id)?.lastSequence ?? -1) + 1, isOpen(id)]),
    }).toEqual({
      timestamps: batches.map(({ timestamp }) => timestamp),
      epochs: batches.map(({ epoch }) => epoch),
      aborted: data.map(isAborted),
      producers: known.map(([id, { sequence, openAt }]) => [id, sequence, openAt >= 0]),
    });
  }
}

test('a transactional log matches the model while disk faults last and overlap', async () => {
  for (const seed of modelSeeds(30)) {
    const run = new Run(seed);
    try {
      await run.run(80);
    } catch (error) {
      throw new Error(`seed ${seed}: ${run.trace.slice(-40).join(' ')}`, { cause: error });
    }
  }
});
