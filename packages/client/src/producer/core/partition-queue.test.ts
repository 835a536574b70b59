import { must } from '@tidelog/base';
import { expect, test } from 'vitest';
import { Batch } from './batch.ts';
import { PartitionQueue } from './partition-queue.ts';
import { splitBatch } from './produce-retries.ts';

test('the initial buffer size of a batch follows the size of the previous batch, up to 64 KiB', () => {
  const queue = new PartitionQueue('t', 0);
  const expectedAfter = (valueBytes: number): number => {
    const batch = new Batch(0);
    batch.append({ key: null, value: Buffer.alloc(valueBytes), headers: [], timestamp: 0 }, 1_000_000);
    queue.add(batch);
    queue.send(1, undefined);
    queue.settled(batch, { delivered: true });
    return queue.expectedBytes;
  };
  expect(queue.expectedBytes).toBe(0);
  expect(expectedAfter(20_000)).toBeGreaterThan(20_000);
  expect(expectedAfter(10)).toBeLessThan(100);
  expect(expectedAfter(500_000)).toBe(64 * 1024);
});

test('the retry backoff applies only while the leader is unchanged', () => {
  const queue = new PartitionQueue('t', 0);
  const batch = new Batch(0);
  queue.add(batch);
  queue.send(1, undefined);
  queue.failed(batch, 'same', 500);
  expect([1, 2].map((leader) => queue.isBackingOff(leader, 100))).toEqual([true, false]);
  expect(queue.isBackingOff(1, 500)).toBe(false);
});

test('the parts of a split batch are retried in order, even if their requests fail in another order', () => {
  const queue = new PartitionQueue('t', 0);
  const batch = new Batch(0);
  const parts = [new Batch(1), new Batch(2)];
  queue.add(batch);
  queue.split(batch, parts);
  for (const part of parts.map(() => queue.send(1, undefined)).toReversed()) queue.failed(part, 'same', 0);
  expect(queue.batches.map(({ createdAt }) => createdAt)).toEqual([1, 2]);
});

test.each(['in flight', 'retried'])('no batch follows an overtaken batch that is %s', (state) => {
  const queue = new PartitionQueue('t', 0);
  for (let count = 0; count < 5; count++) queue.add(new Batch(0));
  const send = (): Batch => queue.send(1, { producerId: 7, epoch: 0 });
  queue.settled(send(), { delivered: true });
  const earlier = send();
  const later = send();
  if (state === 'retried') queue.failed(earlier, 'same', 0);
  queue.settled(later, { delivered: true });
  if (state === 'retried') send();
  expect(queue.maySend(1, 0)).toBe(false);
  queue.settled(earlier, { delivered: true });
  send();
  expect(queue.maySend(1, 0)).toBe(true);
});

const identity = { producerId: 7, epoch: 0 };
const numberOf = (batch: Batch): string => `${batch.identity.producerId}/${batch.identity.epoch}@${batch.sequence}`;

/** Returns a queue with one batch for each record count. A batch's creation time is its index. */
function queueOf(...counts: number[]): PartitionQueue {
  const queue = new PartitionQueue('t', 0);
  for (const [index, count] of counts.entries()) {
    const batch = new Batch(index);
    for (let added = 0; added < count; added++)
      batch.append({ key: null, value: 'v', headers: [], timestamp: 0 }, Infinity);
    queue.add(batch);
  }
  return queue;
}

/** Returns a queue that has delivered a batch, has two in flight and one waiting. Each has two records. */
function pipelined() {
  const queue = queueOf(2, 2, 2, 2);
  queue.settled(queue.send(1, identity), { delivered: true });
  return { queue, first: queue.send(1, identity), second: queue.send(1, identity) };
}

function sendAll(queue: PartitionQueue): string[] {
  return queue.batches.map(() => numberOf(queue.send(1, identity)));
}

test('the first batch of a producer ID is sent alone', () => {
  const queue = queueOf(1, 1, 1);
  for (const producerId of [7, 8]) {
    expect(queue.maySend(1, 0)).toBe(true);
    const first = queue.send(1, { producerId, epoch: 0 });
    expect([first.sequence, queue.maySend(1, 0)]).toEqual([0, false]);
    queue.settled(first, { delivered: true });
  }
  expect(queueOf().maySend(1, 0)).toBe(false);
});

test('a batch follows others only to the same leader, while that leader remembers the producer', () => {
  const { queue } = pipelined();
  expect([queue.maySend(1, 599_999), queue.maySend(1, 600_000), queue.maySend(2, 0)]).toEqual([true, false, false]);
});

test.each([
  ['same', 'same', ['7/0@2', '7/0@4', '7/0@6']],
  ['same', 'newEpoch', ['7/0@2', '7/0@4', '7/0@6']],
  ['newEpoch', 'same', ['7/1@0', '7/1@2', '7/1@4']],
] as const)('only the oldest batch can start a new epoch: %s, then %s', (firstMode, secondMode, numbers) => {
  const { queue, first, second } = pipelined();
  expect([queue.followsGap(first), queue.followsGap(second)]).toEqual([false, true]);
  queue.failed(first, firstMode, 0);
  expect(queue.maySend(1, 0)).toBe(false);
  queue.failed(second, secondMode, 0);
  expect([queue.failures, sendAll(queue)]).toEqual([1, numbers]);
});

test('the first batch of a new epoch is sent alone, and keeps that epoch in a retry', () => {
  const { queue, first, second } = pipelined();
  for (const batch of [first, second]) queue.failed(batch, 'newEpoch', 0);
  queue.send(1, identity);
  expect(queue.maySend(1, 0)).toBe(false);
  queue.failed(first, 'same', 0);
  expect(numberOf(queue.send(1, identity))).toBe('7/1@0');
  queue.settled(first, { delivered: true });
  expect([first.attempts, queue.failures]).toEqual([3, 0]);
});

test('an epoch from the coordinator restarts the sequence numbers', () => {
  expect(numberOf(pipelined().queue.send(1, { producerId: 7, epoch: 3 }))).toBe('7/3@0');
});

test.each([
  [32_765, false],
  [32_766, true],
])('a bump of epoch %i needs a new producer ID: %s', (epoch, isExhausted) => {
  const queue = queueOf(1);
  const own = { producerId: 1, epoch };
  queue.failed(queue.send(1, own), 'newEpoch', 0);
  expect([queue.hasExhaustedEpochs(own), queue.hasExhaustedEpochs(identity)]).toEqual([isExhausted, false]);
});

test('the parts of a rejected batch take its sequence numbers and its position', () => {
  const { queue, first, second } = pipelined();
  queue.failed(first, 'same', 0);
  queue.split(second, splitBatch(second));
  expect(sendAll(queue)).toEqual(['7/0@2', '7/0@4', '7/0@5', '7/0@6']);
});

test('the parts of an unsent batch get their sequence numbers when they are sent', () => {
  const queue = queueOf(2, 1);
  queue.split(must(queue.head), splitBatch(must(queue.head)));
  expect(sendAll(queue)).toEqual(['7/0@0', '7/0@1', '7/0@2']);
});

test.each([true, false])('only a batch that was not delivered leaves a sequence gap (delivered: %s)', (delivered) => {
  const queue = queueOf(1, 1, 1);
  queue.settled(queue.send(1, identity), { delivered });
  expect([queue.followsGap(queue.send(1, identity)), queue.maySend(1, 0)]).toEqual([!delivered, delivered]);
});

test.each([true, false])('an expired batch leaves a sequence gap only if it was sent (%s)', (wasSent) => {
  const queue = queueOf(1, 1, 1);
  if (wasSent) queue.failed(queue.send(1, identity), 'same', 0);
  expect(queue.expire(({ createdAt }) => createdAt < 2)).toHaveLength(2);
  expect(queue.followsGap(queue.send(1, identity))).toBe(wasSent);
});

test.each([
  { accepted: 2, inFlight: 2, maySend: true },
  { accepted: 2, inFlight: 3, maySend: false },
  { accepted: 0, inFlight: 1, maySend: true },
  { accepted: 2, inFlight: 3, producer: identity, maySend: true },
])(
  'without sequence numbers, no batch follows one that may be split: %j',
  ({ accepted, inFlight, producer, maySend }) => {
    const queue = queueOf(accepted, inFlight, 1);
    queue.settled(queue.send(1, producer), { delivered: true });
    queue.send(1, producer);
    expect(queue.maySend(1, 0)).toBe(maySend);
  },
);

test('a batch that is too large halves the limit, and no size is known to fit afterward', () => {
  const queue = queueOf(2, 2, 2);
  queue.settled(queue.send(1, undefined), { delivered: true });
  const batch = queue.send(1, undefined);
  queue.onTooLarge(batch);
  expect([queue.maxBatchBytes, queue.maySend(1, 0)]).toEqual([Math.ceil(batch.byteLength / 2), false]);
});

test('clear keeps the batches in flight', () => {
  const { queue, first, second } = pipelined();
  queue.failed(second, 'same', 0);
  expect(queue.clear().map(({ createdAt }) => createdAt)).toEqual([2, 3]);
  expect(queue.oldest).toBe(first);
  expect(queue.isEmpty).toBe(false);
});

test('a partition is removed from the recreation of its topic until the topic has it again', () => {
  const queue = new PartitionQueue('t', 2);
  for (const [partitionCount, isRecreated, isRemoved] of [
    [2, false, false],
    [2, true, true],
    [2, false, true],
    [3, false, false],
  ] as const) {
    queue.onTopicUpdated({ partitionCount, isRecreated });
    expect(queue.isRemoved).toBe(isRemoved);
  }
});

test('the paced size grows up to three batches, and shrinks when responses queue up', () => {
  const queue = queueOf();
  const sizes = [100, 400, 100, 100, 100, 800].map((elapsedMs) => {
    queue.onResponse(elapsedMs, 1000);
    return queue.pacedBytes;
  });
  expect(sizes).toEqual([1500, 2000, 2500, 3000, 3000, 500]);
});

test('a queue with a batch that waits for its retry is not empty', () => {
  const queue = queueOf(1, 1);
  queue.send(1, identity);
  queue.failed(queue.send(1, identity), 'same', 0);
  expect(queue.isEmpty).toBe(false);
});

test('responses in order do not stop the pipeline', () => {
  const { queue, first } = pipelined();
  queue.settled(first, { delivered: true });
  expect(queue.maySend(1, 0)).toBe(true);
});
