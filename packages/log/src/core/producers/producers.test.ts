import { Chunks, must } from '@tidelog/base';
import { buildBatch, buildEndTxnMarker, ErrorCode, readBatchHeader, type BatchHeader } from '@tidelog/protocol';
import { array, assert as holds, boolean, nat, property, record } from 'fast-check';
import { expect, test } from 'vitest';
import { expiryClockAt } from '../expiry-clock.ts';
import type { VerificationGuard } from '../outcomes.ts';
import { maxVerifications, PendingVerifications, VerificationLimit } from './pending-verifications.ts';
import { Producers } from './producers.ts';

const producerId = 7;
const limit = new VerificationLimit();
const headerOf = (bytes: Buffer): BatchHeader => must(readBatchHeader(Chunks.of(bytes)), 'expected a complete batch');

function data(producerEpoch: number, baseSequence = 0, isTransactional = true): BatchHeader {
  const records = [{ key: null, value: Buffer.from('v'), timestamp: 1 }];
  return headerOf(buildBatch({ records, producerId, producerEpoch, baseSequence, isTransactional }));
}

const marker = { type: 'commit', coordinatorEpoch: 1 } as const;

function markerOf(producerEpoch: number): BatchHeader {
  const end = { producerId, producerEpoch, coordinatorEpoch: 1, committed: true, timestamp: 1 };
  return headerOf(buildEndTxnMarker(end));
}

/** Ends the producer's transaction with a marker that has the given epoch. */
function end(producers: Producers, producerEpoch: number, offset: number): void {
  producers.onMarker(markerOf(producerEpoch), marker, offset);
}

function errorOf(producers: Producers, header: BatchHeader, verificationGuard: VerificationGuard | undefined): number {
  const checks = { origin: 'client', verificationRequired: true, transactionVersion: 2, marker: undefined } as const;
  return producers.check(header, { ...checks, verificationGuard })?.error ?? ErrorCode.NONE;
}

test.each([
  {
    name: 'the next transaction stays verified if epochs are bumped (KAFKA-18575, KAFKA-18654)',
    epoch: 1,
    bumps: true,
    error: ErrorCode.NONE,
  },
  // The error must not be INVALID_TXN_STATE, because a producer whose transaction timed out cannot recover from that.
  {
    name: 'a batch of the ended transaction is rejected (KAFKA-19690)',
    epoch: 0,
    bumps: true,
    error: ErrorCode.INVALID_PRODUCER_EPOCH,
  },
  { name: 'a retried marker leaves a later transaction verified', epoch: 2, bumps: true, error: ErrorCode.NONE },
  {
    name: 'the verification is cleared if epochs are not bumped',
    epoch: 1,
    bumps: false,
    error: ErrorCode.INVALID_TXN_STATE,
  },
])('when a marker follows a verification, $name', ({ epoch, bumps, error }) => {
  const producers = new Producers();
  producers.onBatch(data(0), 0);
  const batch = { producerId, producerEpoch: epoch, baseSequence: 0, supportsEpochBump: bumps, wallNow: 1 };
  const guard = producers.startVerification(batch, limit);
  end(producers, 1, 1);
  expect(errorOf(producers, data(epoch), guard)).toBe(error);
});

test('rejected verifications do not affect a producer, whatever their epoch and protocol', async () => {
  const unconfirmed = array(record({ producerEpoch: nat(9), supportsEpochBump: boolean() }));
  const isUnaffected = property(boolean(), unconfirmed, unconfirmed, (supportsEpochBump, before, during) => {
    const producers = new Producers();
    const batch = { producerId, producerEpoch: 6, baseSequence: 0, supportsEpochBump, wallNow: 1 };
    for (const other of before) producers.startVerification({ ...batch, ...other }, limit);
    const guard = producers.startVerification(batch, limit);
    for (const other of during) producers.startVerification({ ...batch, ...other }, limit);
    // The marker of the previous transaction arrives during the verification.
    end(producers, supportsEpochBump ? 6 : 5, 0);
    expect(errorOf(producers, data(6), guard)).toBe(ErrorCode.NONE);
    expect(errorOf(producers, data(7), guard)).toBe(ErrorCode.INVALID_TXN_STATE);
    // Its own marker ends the verification, even if the producer has expired since.
    end(producers, supportsEpochBump ? 7 : 6, 1);
    expect([...producers.evictOldest(0, () => true)]).toContain(1);
    expect(errorOf(producers, data(6), guard)).toBe(ErrorCode.INVALID_TXN_STATE);
  });
  await holds(isUnaffected, { seed: 1 });
});

test('a delayed retry from an ended transaction does not block the next transaction of the same epoch', () => {
  const producers = new Producers();
  producers.onBatch(data(0, 0), 0);
  end(producers, 0, 1);
  const batch = { producerId, producerEpoch: 0, supportsEpochBump: false, wallNow: 1 };
  // This request timed out long ago. Its batch is never appended, so its verification state remains.
  producers.startVerification({ ...batch, baseSequence: 0 }, limit);
  const guard = producers.startVerification({ ...batch, baseSequence: 1 }, limit);
  expect(errorOf(producers, data(0, 2), guard)).toBe(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
  expect(errorOf(producers, data(0, 1), guard)).toBe(ErrorCode.NONE);
});

test("an unknown producer's batch is rejected while a lower sequence is being verified", () => {
  const producers = new Producers();
  const batch = { producerId, producerEpoch: 0, supportsEpochBump: false, wallNow: 1 };
  producers.startVerification({ ...batch, baseSequence: 3 }, limit);
  const guard = producers.startVerification({ ...batch, baseSequence: 4 }, limit);
  expect(errorOf(producers, data(0, 4), guard)).toBe(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
  expect(errorOf(producers, data(0, 3), guard)).toBe(ErrorCode.NONE);
});

test('a late marker does not end the next transaction (KAFKA-19446), but a retry is accepted (KAFKA-19999)', () => {
  const producers = new Producers();
  const checks = { origin: 'coordinator', verificationRequired: false, verificationGuard: undefined } as const;
  const errorOfMarker = (producerEpoch: number): number =>
    producers.check(markerOf(producerEpoch), { ...checks, marker, transactionVersion: 2 })?.error ?? ErrorCode.NONE;
  producers.onBatch(data(0), 0);
  expect(errorOfMarker(0)).toBe(ErrorCode.INVALID_PRODUCER_EPOCH);
  expect(errorOfMarker(1)).toBe(ErrorCode.NONE);
  end(producers, 1, 1);
  // The response was lost, or a new coordinator sends the marker again.
  expect(errorOfMarker(1)).toBe(ErrorCode.NONE);
  producers.onBatch(data(1), 2);
  expect(errorOfMarker(1)).toBe(ErrorCode.INVALID_PRODUCER_EPOCH);
});

test('a marker from a fenced coordinator is rejected', () => {
  const producers = new Producers();
  const checks = { origin: 'coordinator', verificationRequired: false, verificationGuard: undefined } as const;
  end(producers, 0, 0);
  producers.onBatch(data(0), 1);
  const former = { ...marker, coordinatorEpoch: 0 };
  const rejection = producers.check(markerOf(0), { ...checks, marker: former, transactionVersion: 0 });
  expect(rejection?.error).toBe(ErrorCode.TRANSACTION_COORDINATOR_FENCED);
});

test('a delayed batch cannot start a transaction after its producer has expired (KAFKA-18202)', () => {
  const producers = new Producers();
  const batch = { producerId, producerEpoch: 3, baseSequence: 5, supportsEpochBump: true, wallNow: 1 };
  const guard = producers.startVerification(batch, limit);
  expect(errorOf(producers, data(3, 5), guard)).toBe(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
});

test('a producer expires when it is idle, not when its record timestamps are old', () => {
  const producers = new Producers();
  const dayMs = 86_400_000;
  const sent = data(0, 0, false);
  producers.onBatch(sent, 0);
  producers.expire(expiryClockAt(100 * dayMs), dayMs);
  // The response was lost, so the producer retries.
  expect(producers.duplicateOf(sent)?.lastOffset).toBe(0);
  producers.expire(expiryClockAt(100 * dayMs), dayMs);
  expect(producers.size).toBe(0);
});

test('a verification in flight outlasts a short producer.id.expiration.ms', () => {
  const producers = new Producers();
  const batch = { producerId, producerEpoch: 0, baseSequence: 0, supportsEpochBump: true, wallNow: 0 };
  const guard = producers.startVerification(batch, limit);
  producers.expire(expiryClockAt(30_000), 3000);
  expect(errorOf(producers, data(0), guard)).toBe(ErrorCode.NONE);
  producers.expire(expiryClockAt(86_400_000), 3000);
  expect(errorOf(producers, data(0), guard)).toBe(ErrorCode.INVALID_TXN_STATE);
});

test('all logs together keep only the most recently used verifications, and an evicted one can be retried', () => {
  const shared = new VerificationLimit();
  const batch = { producerId, producerEpoch: 0, baseSequence: 0, supportsEpochBump: true, wallNow: 0 };
  const busy = new Producers();
  const idle = new Producers();
  const [kept, evicted] = [busy, idle].map((producers) => producers.startVerification(batch, shared));
  const flooded = Array.from({ length: 100 }, () => new PendingVerifications());
  for (let id = 0; id < 1000; id++) {
    for (const log of flooded) log.start({ ...batch, producerId: id }, shared);
    busy.startVerification(batch, shared);
  }
  expect(flooded.reduce((sum, { size }) => sum + size, 0)).toBe(maxVerifications - 1);
  expect(errorOf(busy, data(0), kept)).toBe(ErrorCode.NONE);
  expect(errorOf(idle, data(0), evicted)).toBe(ErrorCode.NOT_ENOUGH_REPLICAS);
  expect(errorOf(idle, data(0), idle.startVerification(batch, shared))).toBe(ErrorCode.NONE);
  for (const log of flooded) log.clear();
  busy.onBatch(data(0), 0);
  end(idle, 1, 0);
  expect(shared.size).toBe(0);
});
