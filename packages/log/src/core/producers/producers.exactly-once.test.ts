/** The rules of `Producers` for duplicates, sequence numbers and the last stable offset. */
import { Chunks, must } from '@tidelog/base';
import {
  buildBatch,
  buildEndTxnMarker,
  ErrorCode,
  errorName,
  readBatchHeader,
  type BatchHeader,
} from '@tidelog/protocol';
import { describe, expect, test } from 'vitest';
import { expiryClockAt } from '../expiry-clock.ts';
import type { VerificationGuard } from '../outcomes.ts';
import { VerificationLimit } from './pending-verifications.ts';
import { Producers, type EndedTransaction, type ProducerChecks } from './producers.ts';

interface Batch extends Partial<ProducerChecks> {
  readonly producerId?: number;
  readonly producerEpoch?: number;
  readonly count?: number;
  readonly isTransactional?: boolean;
}

const outOfOrder = 'OUT_OF_ORDER_SEQUENCE_NUMBER';
const transactional = { isTransactional: true };
const defaults = {
  producerId: 1,
  producerEpoch: 3,
  origin: 'client',
  verificationGuard: undefined,
  verificationRequired: false,
  transactionVersion: 0,
  marker: undefined,
} as const;
const headerOf = (bytes: Buffer): BatchHeader => must(readBatchHeader(Chunks.of(bytes)));

/** Assigns offsets and calls `Producers` in the same order as the log. */
class Partition {
  readonly #verificationLimit = new VerificationLimit();
  readonly producers = new Producers();
  #next = 0;

  send(baseSequence: number, batch: Batch = {}): string {
    const options = { ...defaults, count: 1, ...batch };
    const records = Array.from({ length: options.count }, (_, i) => ({ key: null, value: null, timestamp: 100 + i }));
    const header = headerOf(buildBatch({ ...options, records, baseSequence }));
    const duplicate = this.producers.duplicateOf(header, batch.inheritedBelow);
    if (duplicate !== undefined)
      return `duplicate of ${duplicate.lastOffset - duplicate.offsetDelta} at ${duplicate.timestamp}`;
    const rejection = this.producers.check(header, options);
    if (rejection !== undefined) return errorName(rejection.error);
    this.producers.onBatch(header, this.#next);
    this.#next += options.count;
    return 'appended';
  }

  end(type: 'commit' | 'abort', batch: Batch = {}): EndedTransaction | string | undefined {
    const marker = { type, coordinatorEpoch: 4 };
    const options = { ...defaults, ...batch, marker };
    const header = headerOf(buildEndTxnMarker({ ...options, ...marker, committed: type === 'commit', timestamp: 200 }));
    const error = this.producers.check(header, options)?.error ?? ErrorCode.NONE;
    return error === ErrorCode.NONE ? this.producers.onMarker(header, marker, this.#next++) : errorName(error);
  }

  verify(baseSequence: number, producerEpoch = 3): VerificationGuard | undefined {
    return this.producers.startVerification(
      {
        producerId: 1,
        producerEpoch,
        baseSequence,
        supportsEpochBump: false,
        wallNow: 0,
      },
      this.#verificationLimit,
    );
  }

  truncateTo(offset: number): void {
    this.producers.revertTo(offset);
    this.#next = offset;
  }
}

describe('an idempotent producer', () => {
  test.each<[string, number, Batch, string]>([
    ['the next sequence', 22, {}, 'appended'],
    ['a gap', 23, {}, outOfOrder],
    ['sequence 0 in the same epoch', 0, {}, outOfOrder],
    ['its last batch again', 20, { count: 2 }, 'duplicate of 10 at 101'],
    ['the oldest of its last five batches', 12, { count: 2 }, 'duplicate of 2 at 101'],
    ['an older batch', 10, { count: 2 }, outOfOrder],
    ['the start of a batch', 20, {}, outOfOrder],
    ['the end of a batch', 21, {}, outOfOrder],
    ['an older epoch', 22, { producerEpoch: 2 }, 'INVALID_PRODUCER_EPOCH'],
    ['a new epoch from sequence 0', 0, { producerEpoch: 4 }, 'appended'],
    ['a new epoch with the next sequence', 22, { producerEpoch: 4 }, outOfOrder],
    ['a new epoch with the sequences of a batch', 20, { producerEpoch: 4, count: 2 }, outOfOrder],
    ['a new producer ID with the sequences of a batch', 20, { producerId: 2, count: 2 }, 'appended'],
    ['a gap through a coordinator', 23, { origin: 'coordinator' }, 'appended'],
    ['the sequences of an inherited batch', 20, { count: 2, inheritedBelow: 12 }, 'appended'],
    ['a batch again that is not inherited', 20, { count: 2, inheritedBelow: 11 }, 'duplicate of 10 at 101'],
    ['a gap after a batch that is not inherited', 23, { inheritedBelow: 11 }, outOfOrder],
  ])('sends %s', (_, sequence, batch, outcome) => {
    const partition = new Partition();
    for (const sent of [10, 12, 14, 16, 18, 20]) partition.send(sent, { count: 2 });
    expect(partition.send(sequence, batch)).toBe(outcome);
  });

  test('continues with sequence 0 after the highest sequence', () => {
    const partition = new Partition();
    expect([2 ** 31 - 1, 1, 0].map((sequence) => partition.send(sequence))).toEqual([
      'appended',
      outOfOrder,
      'appended',
    ]);
  });

  test('is not bound by an inherited batch at offset 0', () => {
    const partition = new Partition();
    partition.send(0);
    expect(partition.send(0, { inheritedBelow: 1 })).toBe('appended');
  });

  test('can reuse the sequences of its previous epoch', () => {
    const partition = new Partition();
    for (const producerEpoch of [3, 4]) {
      for (const sequence of [0, 1]) expect(partition.send(sequence, { producerEpoch })).toBe('appended');
    }
  });

  test.each([
    [3, 'duplicate of 0 at 100', 'appended'],
    [4, 'appended', outOfOrder],
  ])('keeps its sequences after a marker only in the same epoch: %i', (producerEpoch, first, second) => {
    const partition = new Partition();
    partition.send(0, transactional);
    partition.end('commit', { producerEpoch });
    expect(partition.send(1, { producerEpoch })).toBe(second);
    expect(partition.send(0, { producerEpoch })).toBe(first);
  });

  test('expires only after the whole expiration time, and never during a transaction', () => {
    const partition = new Partition();
    const { producers } = partition;
    partition.send(0, { producerId: 2, ...transactional });
    partition.send(0, { count: 2 });
    for (const now of [1100, 1100, 1101, 1101]) {
      expect(producers.has(1)).toBe(true);
      producers.expire(expiryClockAt(now), 1000);
    }
    expect([producers.has(1), producers.has(2)]).toEqual([false, true]);
  });
});

describe('a transaction', () => {
  const verified = { ...transactional, verificationRequired: true };

  test('rejects non-transactional batches and stale markers while it is open', () => {
    const partition = new Partition();
    partition.send(0, transactional);
    expect(partition.send(1)).toBe('INVALID_TXN_STATE');
    expect(partition.end('abort', { producerEpoch: 2 })).toBe('INVALID_PRODUCER_EPOCH');
    expect(partition.producers.describe()).toEqual([
      {
        producerId: 1,
        producerEpoch: 3,
        lastSequence: 0,
        lastTimestamp: 100,
        coordinatorEpoch: -1,
        currentTxnStartOffset: 0,
      },
    ]);
  });

  test('needs a new verification for its first batch, and for a new epoch', () => {
    const partition = new Partition();
    expect(partition.send(0, verified)).toBe('INVALID_TXN_STATE');
    const guarded = { ...verified, verificationGuard: partition.verify(0) };
    expect(partition.send(0, guarded)).toBe('appended');
    expect([partition.verify(1), partition.send(1, verified)]).toEqual([undefined, 'appended']);
    expect(partition.send(0, { ...guarded, producerEpoch: 4 })).toBe('INVALID_TXN_STATE');
    partition.end('commit');
    expect(partition.send(2, guarded)).toBe('INVALID_TXN_STATE');
    expect(partition.send(2, { verificationRequired: true })).toBe('appended');
  });

  test('loses its verification when the state is rebuilt, which may skip its marker', () => {
    const partition = new Partition();
    const verificationGuard = partition.verify(0);
    partition.producers.load([], 0);
    expect(partition.send(0, { ...verified, verificationGuard })).toBe('INVALID_TXN_STATE');
  });

  test('does not share its verification with another epoch', () => {
    const partition = new Partition();
    const verificationGuard = partition.verify(0);
    const next = { ...verified, producerEpoch: 4, verificationGuard: partition.verify(0, 4) };
    expect(partition.send(0, { ...next, verificationGuard })).toBe('INVALID_TXN_STATE');
    expect(partition.send(0, { ...next, producerEpoch: 3 })).toBe('INVALID_TXN_STATE');
    expect(partition.send(0, next)).toBe('appended');
    expect(partition.send(0, { ...verified, verificationGuard })).toBe('INVALID_PRODUCER_EPOCH');
  });
});

describe('the first unstable offset', () => {
  /** Producers 0 to 2 open transactions at offsets 0 to 2, and producer 0 continues at offset 3. */
  function threeOpen(): Partition {
    const partition = new Partition();
    for (const producerId of [0, 1, 2]) partition.send(0, { producerId, ...transactional });
    partition.send(1, { producerId: 0, ...transactional });
    return partition;
  }

  test.each([
    { order: [0, 1, 2], stable: [1, 2, 7] },
    { order: [1, 0, 2], stable: [0, 2, 7] },
    { order: [0, 2, 1], stable: [1, 1, 7] },
    { order: [2, 1, 0], stable: [0, 0, 7] },
  ])(
    'passes a transaction only when its marker is committed, with markers in the order $order',
    ({ order, stable }) => {
      const partition = threeOpen();
      const { producers } = partition;
      for (const [i, producerId] of order.entries()) {
        const aborted = producerId === 1;
        expect(partition.end(aborted ? 'abort' : 'commit', { producerId })).toEqual({
          producerId,
          firstOffset: producerId,
          lastOffset: 4 + i,
          aborted,
          lastStableOffset: stable[i],
        });
        expect(producers.firstUnstableOffset).toBe(0);
      }
      const offsets = [4, 5, 6, 7].map((highWatermark) => {
        producers.onHighWatermark(highWatermark);
        return producers.firstUnstableOffset;
      });
      expect(offsets).toEqual([0, stable[0], stable[1], undefined]);
    },
  );

  test('ignores idempotent batches, and markers that end no transaction', () => {
    const partition = new Partition();
    partition.send(0);
    expect([partition.end('abort'), partition.end('abort', { producerId: 2 })]).toEqual([undefined, undefined]);
    expect(partition.producers).toMatchObject({ firstUnstableOffset: undefined, oldestOpen: undefined });
  });

  test("covers a producer's ended transaction and its next one", () => {
    const partition = new Partition();
    partition.send(0, transactional);
    partition.end('commit');
    partition.send(1, transactional);
    expect(partition.producers.unstable).toEqual([
      { producerId: 1, producerEpoch: -1, firstOffset: 0 },
      { producerId: 1, producerEpoch: 3, firstOffset: 2 },
    ]);
  });

  test('is restored from a snapshot, which replaces the previous state', () => {
    const partition = new Partition();
    const { producers } = partition;
    partition.send(0, { producerId: 9, ...transactional });
    partition.end('abort', { producerId: 9 });
    producers.load([...threeOpen().producers.entries()].slice(1).reverse(), 4);
    expect(producers).toMatchObject({ firstUnstableOffset: 1, size: 2, oldestOpen: { producerId: 1 } });
    producers.clear();
    expect(producers.firstUnstableOffset).toBeUndefined();
  });
});

describe('a truncation', () => {
  const steps: ((partition: Partition) => unknown)[] = [
    (partition) => partition.send(0, transactional),
    (partition) => partition.send(0, { producerId: 2 }),
    (partition) => partition.send(1, { producerId: 2, ...transactional }),
    (partition) => partition.end('abort', { producerEpoch: 4 }),
    (partition) => partition.send(0, { producerEpoch: 4, ...transactional }),
    (partition) => partition.end('commit', { producerId: 2 }),
  ];

  function upTo(offset: number, highWatermark = 0): Partition {
    const partition = new Partition();
    for (const step of steps.slice(0, offset)) step(partition);
    partition.producers.onHighWatermark(highWatermark);
    return partition;
  }

  const stateOf = ({ producers }: Partition): unknown => [[...producers.entries()], producers.unstable];

  test.each([0, 1, 4])(
    'down to the high watermark %i restores the earlier sequences and transactions',
    (highWatermark) => {
      const stepwise = upTo(6, highWatermark);
      for (let offset = 6; offset >= highWatermark; offset--) {
        for (const partition of [stepwise, upTo(6, highWatermark)]) {
          partition.truncateTo(offset);
          expect(stateOf(partition)).toEqual(stateOf(upTo(offset, highWatermark)));
        }
      }
    },
  );

  test('below the high watermark or a snapshot makes every offset unstable until the state is rebuilt', () => {
    const { producers } = upTo(6, 6);
    producers.onHighWatermark(0);
    for (const offset of [5, 4]) {
      producers.revertTo(offset);
      expect(producers).toMatchObject({ isLost: true, firstUnstableOffset: 0, unstable: undefined });
      producers.load([], offset);
      producers.revertTo(offset);
      expect(producers.isLost).toBe(false);
    }
  });

  test('after the log was emptied restores no producer of the old log', () => {
    const partition = upTo(6, 2);
    partition.producers.clear();
    partition.send(0);
    partition.truncateTo(2);
    expect(partition.producers.size).toBe(0);
  });

  test('of committed records without a producer keeps the state, and later batches can be undone', () => {
    const partition = upTo(0, 10);
    partition.truncateTo(0);
    partition.send(0, { count: 2 });
    partition.truncateTo(0);
    expect([partition.producers.isLost, partition.send(0, { count: 2 })]).toEqual([false, 'appended']);
  });
});
