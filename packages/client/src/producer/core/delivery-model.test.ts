/**
 * A model-based test of the accumulator, with fixed seeds. It sends batches to a simulated log while losing requests
 * and responses and moving leaders. Like Kafka, the log checks sequence numbers and epochs and deduplicates the last
 * five batches. Every record must end up in the log exactly once, in the order in which it was accepted.
 */
import { SeededRandom } from '@tidelog/base';
import { ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { Accumulator, type PlannedRequest } from './accumulator.ts';
import { deliveryTimeout } from './batch-timeout.ts';
import { PartitionQueue, type Sendable } from './partition-queue.ts';
import { produceOutcome, splitBatch } from './produce-retries.ts';

interface Taken {
  readonly epoch: number;
  readonly sequence: number;
  readonly offset: number;
  readonly count: number;
}

/** The model's max.message.bytes, measured in records. */
const maxCount = 9;

/** A model of a partition log's idempotent producer checks. */
class Log {
  readonly values: string[] = [];
  readonly lost = new Set<string>();
  #batches: Taken[] = [];
  #next = 0;
  #epoch = -1;

  append({ batch }: Sendable): { errorCode: number; offset: number } {
    const { identity, sequence, count } = batch;
    if (count > maxCount) return { errorCode: ErrorCode.MESSAGE_TOO_LARGE, offset: -1 };
    const isSame = (one: Taken): boolean => {
      return one.epoch === identity.epoch && one.sequence === sequence && one.count === count;
    };
    const known = this.#batches.slice(-5).find(isSame);
    if (known !== undefined) return { errorCode: ErrorCode.NONE, offset: known.offset };
    if (identity.epoch < this.#epoch) return { errorCode: ErrorCode.INVALID_PRODUCER_EPOCH, offset: -1 };
    const expected = identity.epoch === this.#epoch ? this.#next : 0;
    if (this.#epoch >= 0 && sequence !== expected) {
      return { errorCode: ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, offset: -1 };
    }
    const offset = this.values.length;
    this.values.push(...textsOf(batch.records));
    this.#batches.push({ epoch: identity.epoch, sequence, offset, count });
    this.#epoch = identity.epoch;
    this.#next = sequence + count;
    return { errorCode: ErrorCode.NONE, offset };
  }

  /** Simulates the expiry of producer state (producer.id.expiration.ms). */
  forgetProducers(): void {
    this.#epoch = -1;
    this.#batches = [];
  }

  /** Simulates an unclean leader election that loses the last batch. */
  loseLastBatch(): void {
    const last = this.#batches.pop();
    if (last === undefined) return;
    for (const value of this.values.splice(last.offset)) this.lost.add(value);
    const before = this.#batches.at(-1);
    this.#epoch = before?.epoch ?? -1;
    this.#next = before === undefined ? 0 : before.sequence + before.count;
  }
}

const textsOf = (records: Buffer): string[] => records.toString('latin1').match(/<\d+>/g) ?? [];

function run(seed: number, { losesRecords = false, failsSingleBatches = false }): void {
  const random = new SeededRandom(seed);
  const settings = { codec: 'none', batchBytes: 300, lingerMs: 3, maxRequestBytes: 1000, maxInFlight: 5 } as const;
  const accumulator = new Accumulator(
    { ...settings, baseBatchBytes: settings.batchBytes, maxBufferedBytes: 1e6 },
    deliveryTimeout(1e12),
  );
  const queues = [0, 1].map((partition) => new PartitionQueue('t', partition));
  const logs = queues.map(() => new Log());
  const accepted: string[][] = [[], []];
  const delivered = new Map<string, number>();
  const leaders = [1, 2];
  let inFlight: PlannedRequest[] = [];
  let now = 0;
  let next = 0;
  let splits = 0;
  let pendingFlushes = 0;

  const fail = (parts: readonly Sendable[]): void => {
    for (const { queue, batch } of parts) queue.failed(batch, 'same', now + random.below(20));
  };
  const response = (part: Sendable, nodeId: number, isLost: boolean): void => {
    const { queue, batch } = part;
    const isLeader = leaders[queue.partition] === nodeId;
    const log = logs[queue.partition] as Log;
    const errorCode = ErrorCode.NOT_LEADER_OR_FOLLOWER;
    const result = isLeader ? log.append(part) : { errorCode, offset: -1 };
    // For example, a batch times out after its append, and the next one is committed just in time.
    if (isLost || (failsSingleBatches && random.below(4) === 0)) return fail([part]);
    const outcome = produceOutcome(result.errorCode, batch.count);
    if (outcome === 'delivered') {
      accumulator.settled(part, { delivered: true });
      batch.deliver(result.offset, { logAppendTimeMs: -1, logStartOffset: 0 });
    } else if (outcome === 'split') {
      splits++;
      accumulator.split(part, splitBatch(batch));
    } else if (outcome === 'rejected') throw new Error(`rejected with ${result.errorCode}`);
    else queue.failed(batch, outcome === 'newEpoch' ? 'newEpoch' : 'same', now);
  };
  const arrive = (): void => {
    const [first] = inFlight;
    if (first === undefined) return;
    inFlight.shift();
    const { nodeId, parts } = first;
    // When the connection breaks, this request may have arrived, but later requests on it did not.
    const breaks = random.below(12) === 0;
    if (breaks && random.below(2) === 0) fail(parts);
    else for (const part of parts) response(part, nodeId, breaks);
    accumulator.ended(nodeId);
    if (!breaks) return;
    for (const request of inFlight.filter((one) => one.nodeId === nodeId)) {
      fail(request.parts);
      accumulator.ended(nodeId);
    }
    inFlight = inFlight.filter((one) => one.nodeId !== nodeId);
  };
  const accept = (): void => {
    const partition = random.below(2);
    const value = `<${next++}>`;
    accepted[partition]?.push(value);
    const record = { key: null, value, headers: [], timestamp: now };
    const onFailed = (error: Error): never => {
      throw error;
    };
    const onDelivered = (offset: number): void => void delivered.set(value, offset);
    accumulator.append(queues[partition] as PartitionQueue, record, () => now, { onDelivered, onFailed });
  };
  const flush = (): void => {
    const pending = accepted.flat().filter((value) => !delivered.has(value));
    pendingFlushes++;
    accumulator.whenSettled(() => {
      pendingFlushes--;
      expect(pending.filter((value) => !delivered.has(value))).toEqual([]);
    });
  };

  for (let step = 0; step < 3000 || !accumulator.isEmpty; step++) {
    now++;
    if (step < 3000) for (let i = random.below(4); i > 0; i--) accept();
    if (step % 200 === 0) flush();
    if (random.below(200) === 0) leaders[random.below(2)] = 1 + random.below(3);
    const partition = random.below(2);
    if (random.below(100) === 0 && queues[partition]?.batches.every(({ attempts }) => attempts === 0) === true) {
      now += 86_400_000;
      logs[partition]?.forgetProducers();
    }
    if (losesRecords && random.below(200) === 0) logs[partition]?.loseLastBatch();
    const plan = accumulator.plan({
      linkBytesOf: () => 100 + random.below(900),
      now,
      identity: { producerId: 7, epoch: 0 },
      leaderOf: ({ partition }) => (random.below(50) === 0 ? undefined : leaders[partition]),
    });
    for (const request of plan.requests) inFlight.push(request);
    if (random.below(3) > 0) arrive();
    if (step > 100_000) throw new Error(`seed ${seed} did not terminate`);
  }
  expect(splits, 'batches that the log rejected as too large').toBeGreaterThan(0);
  expect(pendingFlushes).toBe(0);
  for (const [partition, { values, lost }] of logs.entries()) {
    const there = new Set(values);
    expect(values).toEqual(accepted[partition]?.filter((value) => there.has(value) || !lost.has(value)));
    if (losesRecords) continue;
    expect(values.map((value) => delivered.get(value))).toEqual(values.map((_, offset) => offset));
  }
}

test('every record is written once, in order, at the offset reported to the producer', () => {
  for (let seed = 1; seed <= 40; seed++) run(seed, { losesRecords: false });
});

test('the producer continues without duplicates after brokers lose acknowledged records', () => {
  for (let seed = 100; seed <= 120; seed++) run(seed, { losesRecords: true });
});

test('a batch is written once if it fails repeatedly while later batches succeed', () => {
  for (let seed = 200; seed <= 210; seed++) run(seed, { failsSingleBatches: true });
});
