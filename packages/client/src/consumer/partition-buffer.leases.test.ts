import { Chunks, must } from '@tidelog/base';
import { buildBatch, buildEndTxnMarker, type BatchInput } from '@tidelog/protocol';
import { array, assert as holds, constantFrom, nat, property, tuple } from 'fast-check';
import { expect, test } from 'vitest';
import { topic } from '../serde/topic.ts';
import { PartitionBuffer } from './partition-buffer.ts';

const batchOf = (offsets: number[], fields: Partial<BatchInput> = {}, value = Buffer.alloc(1)): Buffer =>
  buildBatch({
    baseOffset: offsets[0],
    records: offsets.map((offset) => ({ offset, key: null, value, timestamp: 0 })),
    partitionLeaderEpoch: 3,
    ...fields,
  });
const takeAll = (buffer: PartitionBuffer) => buffer.take(100)?.records.map(({ offset }) => offset);

/** Accepts a response in which the transaction of producer 7 is aborted. */
function accept(buffer: PartitionBuffer, batches: Buffer[], { isReadCommitted = true } = {}): void {
  const fetched = {
    records: Chunks.of(Buffer.concat(batches)),
    abortedTransactions: [{ producerId: 7, firstOffset: 0 }],
  };
  buffer.accept(fetched, { isReadCommitted, fetchedBytes: 0, maxBufferedBytes: Infinity });
}

function bufferAt(position: number, ...batches: Buffer[]): PartitionBuffer {
  const buffer = new PartitionBuffer(topic('orders'), 0, 0);
  buffer.seek(position);
  accept(buffer, batches);
  return buffer;
}

test('a partition without a position delivers and commits nothing', () => {
  const buffer = new PartitionBuffer(topic('orders'), 0, 0);
  buffer.fetch.onStopOffset(0);
  buffer.fetch.onEndOffset(0);
  expect([takeAll(buffer), buffer.rewind(), buffer.skipAbandoned([1])]).toEqual([undefined, false, false]);
  expect(buffer).toMatchObject({
    nextCommit: undefined,
    lag: undefined,
    isAtEnd: false,
    isDeliveredToEnd: false,
    positionEpoch: -1,
    deliveredEpoch: -1,
    leaderEpoch: -1,
  });
});

test('records before the position are not delivered, and the gaps after it are counted', () => {
  const buffer = bufferAt(4, batchOf([0, 2]), batchOf([3, 4, 5]), batchOf([7]), batchOf([8, 10]));
  buffer.accept(
    { records: null, abortedTransactions: null },
    { isReadCommitted: true, fetchedBytes: 0, maxBufferedBytes: 1 },
  );
  expect(buffer).toMatchObject({ position: 11, positionEpoch: 3, gaps: 2, bufferedRecords: 5, lag: undefined });
  expect([takeAll(buffer), buffer.bufferedRecords, buffer.deliveredEpoch]).toEqual([[4, 5, 7, 8, 10], 0, 3]);
  expect(bufferAt(3, batchOf([0, 2]))).toMatchObject({ position: 3, positionEpoch: -1, bufferedBytes: 0 });
});

test.each([
  [true, [0]],
  [false, [0, 1]],
])('markers are never delivered, and aborted records not with read_committed (%s)', (isReadCommitted, offsets) => {
  const buffer = bufferAt(0, batchOf([0]));
  const marker = {
    baseOffset: 2,
    producerId: 7,
    producerEpoch: 0,
    coordinatorEpoch: 0,
    committed: false,
    timestamp: 0,
  };
  accept(buffer, [batchOf([1], { producerId: 7, isTransactional: true }), buildEndTxnMarker(marker)], {
    isReadCommitted,
  });
  const lease = must(buffer.take(9));
  lease.markProcessed();
  expect([lease.records.map(({ offset }) => offset), takeAll(buffer), buffer.committable]).toEqual([
    offsets,
    undefined,
    3,
  ]);
});

test('the position stops at a corrupt batch, after the intact ones', () => {
  const buffer = bufferAt(0);
  const corrupt = batchOf([1]);
  corrupt[corrupt.length - 1] = 0xff;
  expect(() => accept(buffer, [batchOf([0]), corrupt, batchOf([2])])).toThrow(
    expect.objectContaining({ code: 'CORRUPT_MESSAGE' }),
  );
  expect([buffer.position, takeAll(buffer)]).toEqual([1, [0]]);
});

test('a response that arrives during the delivery of a batch is not lost', () => {
  const buffer = bufferAt(0, batchOf([0, 1]));
  buffer.take(1);
  accept(buffer, [batchOf([2])]);
  expect(takeAll(buffer)).toEqual([1, 2]);
});

test('a rewind restores the leased batches and keeps the later ones, each once', () => {
  const buffer = bufferAt(0, ...[0, 1, 2, 3].map((offset) => batchOf([offset], {}, Buffer.alloc(10_000))));
  const lease = must(buffer.take(3));
  lease.markProcessed(0);
  expect(buffer.rewind()).toBe(false);
  lease.release();
  expect([buffer.rewind(), takeAll(buffer)]).toEqual([true, [1, 2, 3]]);
});

test.each(['seek', 'revoke'] as const)('after %s, a lease is stale, and only a revoked one still counts', (change) => {
  const buffer = bufferAt(0, batchOf([0, 1]));
  const lease = must(buffer.take(1));
  expect(lease.isStale).toBe(false);
  buffer[change](0);
  lease.markProcessed();
  const isRevoked = change === 'revoke';
  expect([lease.isStale, lease.source === buffer.source]).toEqual([true, isRevoked]);
  expect(buffer).toMatchObject({ isRevoked, isReadable: !isRevoked, committable: isRevoked ? 1 : 0 });
});

test('a commit passes single messages only once the earlier ones are processed or skipped', () => {
  const buffer = bufferAt(0, batchOf([0, 1, 3, 4]));
  const lease = must(buffer.take(9));
  lease.markMessages([1]);
  expect(buffer.committable).toBe(0);
  lease.markMessages([0]);
  expect(buffer.committable).toBe(3);
  lease.skip(3);
  lease.release();
  expect(buffer.committable).toBe(4);
});

test('a lease includes only its own offsets of its own partition', () => {
  const buffer = bufferAt(1, batchOf([1, 2]));
  const lease = must(buffer.take(9));
  expect([0, 1, 2, 3].filter((offset) => lease.includes(buffer, offset))).toEqual([1, 2]);
  expect(lease.includes(bufferAt(1))).toBe(false);
});

test('abandoned messages are skipped only from the first one, and when no handler runs', () => {
  const buffer = bufferAt(1, batchOf([1, 2, 3]));
  const lease = must(buffer.take(9));
  expect(buffer.skipAbandoned([1])).toBe(false);
  lease.release();
  expect([buffer.skipAbandoned([2]), buffer.skipAbandoned([2, 1]), buffer.committable]).toEqual([false, true, 3]);
});

test('a revocation waits for every lease, and for onAssigned', async () => {
  const buffer = bufferAt(0, batchOf([0]));
  const lease = must(buffer.take(1));
  buffer.setHeld(true);
  buffer.retain();
  const idle = must(buffer.idle());
  lease.release();
  lease.release();
  buffer.onLeaseEnded();
  expect(buffer.idle()).toBe(idle);
  expect(buffer).toMatchObject({ isHeld: true, isReadable: false });
  buffer.setHeld(false);
  expect(buffer.idle()).toBeUndefined();
  expect(await Promise.race([idle, Promise.resolve('pending')])).toBeUndefined();
});

test('a partition is at its end only once the last record is processed', () => {
  const buffer = bufferAt(1, batchOf([1]));
  buffer.fetch.onStopOffset(2);
  buffer.fetch.onEndOffset(2);
  expect(buffer.isDeliveredToEnd).toBe(false);
  const lease = must(buffer.take(1));
  expect(buffer).toMatchObject({ isDeliveredToEnd: true, isAtEnd: false, lag: 1 });
  lease.markProcessed();
  expect(buffer).toMatchObject({ isAtEnd: true, lag: 0 });
});

test('a position keeps its first topic ID, and is validated again under another', () => {
  const buffer = bufferAt(0, batchOf([0]));
  buffer.fetch.onValidated(3);
  for (const topicId of ['old', 'new']) buffer.onTopicFound(topicId);
  expect([buffer.topicId, buffer.updateLeader({ leaderEpoch: 0 }, 'old')]).toEqual(['old', false]);
  buffer.updateLeader({ leaderEpoch: 0 }, 'new');
  expect(buffer.fetch.validatedEpoch).toBe(-1);
});

test('a lease of a lost partition makes no offset committable', () => {
  const buffer = bufferAt(0, batchOf([0]));
  const lease = must(buffer.take(1));
  buffer.clearPosition();
  lease.markProcessed();
  expect([buffer.nextCommit, buffer.isDeliveredToEnd, takeAll(buffer)]).toEqual([undefined, false, undefined]);
});

test('a batch that a response repeats is delivered once', () => {
  const buffer = bufferAt(0, batchOf([0]), batchOf([0]), batchOf([1, 2]));
  expect(takeAll(buffer)).toEqual([0, 1, 2]);
});

test('a rewind fetches the records again if the handler has modified one in any batch', () => {
  const buffer = bufferAt(1, ...[1, 2, 3].map((offset) => batchOf([offset], {}, Buffer.alloc(10_000))));
  const lease = must(buffer.take(3));
  lease.records[2]?.value?.write('b');
  lease.markProcessed(1);
  lease.release();
  buffer.rewind();
  expect([buffer.position, takeAll(buffer)]).toEqual([2, undefined]);
});

test('a batch that exceeds maxDecompressedBytes is reported, and not skipped', () => {
  const buffer = bufferAt(0);
  const records = Chunks.of(batchOf([0], { codec: 'gzip' }, Buffer.alloc(1000)));
  const options = { isReadCommitted: true, fetchedBytes: 0, maxBufferedBytes: Infinity, maxDecompressedBytes: 999 };
  buffer.accept({ records, abortedTransactions: null }, options);
  expect(() => buffer.take(1)).toThrow(expect.objectContaining({ code: 'CORRUPT_MESSAGE' }));
  expect(buffer.committable).toBe(0);
});

test('a lease ends after about 1 MiB, and the next one continues there', () => {
  const buffer = bufferAt(0, ...[0, 1, 2, 3].map((offset) => batchOf([offset], {}, Buffer.alloc(512 * 1024))));
  expect([takeAll(buffer), takeAll(buffer)]).toEqual([[0, 1, 2], [3]]);
});

test('small responses that are stored together keep their counts of records and bytes', () => {
  const buffer = bufferAt(0, batchOf([0]));
  const partial = batchOf([9]).subarray(0, 40);
  for (const offset of [1, 2, 3]) accept(buffer, [batchOf([offset]), partial]);
  const lease = must(buffer.take(9));
  lease.release();
  buffer.setPaused(true);
  buffer.rewind();
  expect(buffer).toMatchObject({ bufferedRecords: 4, bufferedBytes: 4 * batchOf([0]).length + 3 * partial.length });
});

test('no sequence of fetches, seeks and rewinds gives an offset a lower epoch than the record before it', async () => {
  const epochAt = (offset: number): number => Math.max(0, Math.floor(offset / 2));
  const steps = {
    seek: (buffer, offset) => buffer.seek(offset),
    seekToCommit: (buffer, offset) => buffer.seek(offset, epochAt(offset - 1)),
    clear: (buffer) => buffer.clearPosition(),
    fetch(buffer) {
      const { position } = buffer;
      if (position !== undefined) accept(buffer, [batchOf([position], { partitionLeaderEpoch: epochAt(position) })]);
    },
    abandon(buffer) {
      buffer.take(100)?.release();
      buffer.rewind();
    },
    skip: (buffer, offset) => void buffer.skipAbandoned([buffer.committable ?? 0, offset]),
  } satisfies Record<string, (buffer: PartitionBuffer, offset: number) => void>;
  const names = Object.keys(steps) as (keyof typeof steps)[];
  const isUpperBound = property(array(tuple(constantFrom(...names), nat(10))), (history) => {
    const buffer = bufferAt(0);
    for (const [name, offset] of history) {
      steps[name](buffer, offset);
      const { position = 0, positionEpoch } = buffer;
      const pairs = Array.from({ length: 20 }, (_, one) => [one, buffer.leaderEpochFor(one)] as const);
      pairs.push([position, positionEpoch]);
      expect(pairs.filter(([one, epoch]) => epoch >= 0 && epoch < epochAt(one - 1))).toEqual([]);
      if (name === 'fetch' && position > 0) expect(positionEpoch).toBe(epochAt(position - 1));
    }
  });
  await holds(isUpperBound, { seed: 1, numRuns: 500 });
});
