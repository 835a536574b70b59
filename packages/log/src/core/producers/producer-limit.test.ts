import { Chunks, must, StateLimit } from '@tidelog/base';
import { buildBatch, errorName, ErrorCode, readBatchHeader } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { batch, LogFixture } from '../../testing/log-fixture.ts';
import { ProducerLimit } from './producer-limit.ts';

async function limited(max: number) {
  const fixture = await LogFixture.open({ store: { transactionVerification: false } });
  const log = fixture.log();
  const limit = { max };
  fixture.store.producerRules.limit = new ProducerLimit(
    new StateLimit({ max: () => limit.max, measure: () => log.producers.size }),
  );
  const produce = async (producerId: number, baseSequence = 0, isTransactional = false): Promise<string> => {
    const outcome = await fixture.put(log, ['v'], { producerId, producerEpoch: 0, baseSequence, isTransactional });
    return outcome.kind === 'rejected' ? errorName(outcome.error) : outcome.kind;
  };
  const evict = (): number => log.evictIdleProducers({ shouldEvict: true, idleSince: 0 });
  return { fixture, log, limit, produce, evict };
}

const throttled = errorName(ErrorCode.NOT_ENOUGH_REPLICAS);

test('at the limit, new producers are rejected and known ones keep their idempotence', async () => {
  const { produce } = await limited(1);
  expect([await produce(1), await produce(2), await produce(1), await produce(1, 1)]).toEqual([
    'accepted',
    throttled,
    'duplicate',
    'accepted',
  ]);
});

test('a later batch does not overtake a rejected one when capacity becomes available', async () => {
  const { produce, limit } = await limited(0);
  expect(await produce(1, 0)).toBe(throttled);
  limit.max = 1;
  expect([await produce(1, 1), await produce(1, 0), await produce(1, 1)]).toEqual([throttled, 'accepted', 'accepted']);
});

test('the batches after a rejected transactional batch get the same error instead of a sequence error', async () => {
  const { log, produce } = await limited(0);
  log.startVerification({ producerId: 1, producerEpoch: 0, baseSequence: 0, supportsEpochBump: true });
  expect([await produce(1, 0, true), await produce(1, 1, true)]).toEqual([throttled, throttled]);
});

test('a partition with many producers leaves the last tenth of the limit to other partitions', () => {
  const limit = new ProducerLimit(new StateLimit({ max: () => 1000, measure: () => 900 }));
  const header = must(
    readBatchHeader(Chunks.of(buildBatch({ records: [{ key: null, value: null, timestamp: 0 }] })), 0),
  );
  const errorAt = (size: number) => limit.admit({ name: `t-${size}`, producers: { size } }, header, 0)?.error;
  expect([errorAt(900), errorAt(0)]).toEqual([ErrorCode.NOT_ENOUGH_REPLICAS, undefined]);
});

test('no batch overtakes a rejected one when 50 producers are rejected on 500 partitions', () => {
  const limit = new ProducerLimit(new StateLimit({ max: () => 0, measure: () => 0 }));
  const logs = Array.from({ length: 500 }, (_, i) => ({ name: `t-${i}`, producers: { size: 0 } }));
  const headersAt = (baseSequence: number) =>
    Array.from({ length: 50 }, (_, producerId) =>
      must(readBatchHeader(batch(['v'], { producerId, producerEpoch: 0, baseSequence }), 0)),
    );
  const countInOrder = (baseSequence: number): number =>
    headersAt(baseSequence).flatMap((header) => logs.filter((log) => limit.checkOrder(log, header, 0) === undefined))
      .length;
  for (const header of headersAt(0)) for (const log of logs) limit.admit(log, header, 0);
  expect([countInOrder(1), countInOrder(0)]).toEqual([0, 25_000]);
});

test.each([
  { producers: 'new', first: 0 },
  { producers: 'evicted', first: 7 },
])('30,000 rejected $producers producers keep their order, and their retries succeed', ({ first }) => {
  let max = 0;
  const limit = new ProducerLimit(new StateLimit({ max: () => max, measure: () => 0 }));
  const log = { name: 't-0', producers: { size: 0 } };
  const header = must(readBatchHeader(batch(['v'], { producerId: 0, producerEpoch: 0, baseSequence: 0 }), 0));
  const rejectedOf = (ids: number[], baseSequence: number, target = log): number[] =>
    ids.filter((producerId) => {
      Object.assign(header, { producerId, baseSequence });
      return (limit.checkOrder(target, header, 0) ?? limit.admit(target, header, 0)) !== undefined;
    });
  const fleet = Array.from({ length: 30_000 }, (_, id) => id);
  const other = { ...log, name: 'other-0' };
  rejectedOf(fleet, first);
  rejectedOf([1], first, other);
  max = Infinity;
  expect(rejectedOf(fleet, first + 1).length).toBe(fleet.length);
  expect(rejectedOf([1, 2], first, other)).toEqual([]);
  expect(rejectedOf(rejectedOf(fleet, first), first).length).toBe(0);
});

function reporting() {
  const limit = new ProducerLimit(new StateLimit({ max: () => 0, measure: () => 0 }));
  const log = { name: 't-0', producers: { size: 0 } };
  const header = must(readBatchHeader(batch(['v'], { producerId: 0, producerEpoch: 0, baseSequence: 0 }), 0));
  const at = (baseSequence: number, producerId = 0) => Object.assign(header, { baseSequence, producerId });
  return { limit, log, at };
}

test('a reported rejection expires 30 seconds after its own last retry, whatever the later batches do', () => {
  const { limit, log, at } = reporting();
  limit.onRejected(log.name, at(0), 0);
  limit.onRejected(log.name, at(0), 20_000);
  limit.onRejected(log.name, at(1), 40_000);
  const errors = [49_000, 50_000].map((now) => limit.checkOrder(log, at(1), now)?.error);
  expect(errors).toEqual([ErrorCode.NOT_ENOUGH_REPLICAS, undefined]);
});

test('the order of rejected batches survives a wraparound of the sequence number', () => {
  const { limit, log, at } = reporting();
  const sequences = [2 ** 31 - 2, 3];
  for (const sequence of sequences) limit.onRejected(log.name, at(sequence), 0);
  const errors = sequences.map((sequence) => limit.checkOrder(log, at(sequence), 0)?.error);
  expect(errors).toEqual([undefined, ErrorCode.NOT_ENOUGH_REPLICAS]);
});

test('a flood of reported rejections is bounded and blocks no other producer', () => {
  const { limit, log, at } = reporting();
  const fleet = Array.from({ length: 25_000 }, (_, id) => id);
  for (const id of fleet) limit.onRejected(log.name, at(0, id), 0);
  for (const id of fleet.slice(0, 100)) limit.admit(log, at(0, 30_000 + id), 0);
  expect(fleet.filter((id) => limit.checkOrder(log, at(1, id), 0) !== undefined).length).toBe(10_000);
});

test('eviction keeps producers with a recent batch, an uncommitted batch or an open transaction', async () => {
  const { log, produce, evict } = await limited(10);
  await produce(1);
  await produce(2);
  await produce(3, 0, true);
  await produce(4);
  log.updateHighWatermark(3);
  expect(evict()).toBe(0);
  await produce(2, 1);
  log.updateHighWatermark(5);
  expect(evict()).toBe(1);
  expect(log.producers.describe().map(({ producerId }) => producerId)).toEqual([2, 3, 4]);
  expect(await produce(1, 1)).toBe('accepted');
});

test('recovery does not restore a large number of evicted producers', async () => {
  const { fixture, log, produce, evict } = await limited(2000);
  for (let producerId = 0; producerId < 1000; producerId++) await produce(producerId);
  await fixture.world.settle();
  log.updateHighWatermark(1000);
  expect([evict(), evict()]).toEqual([0, 1000]);
  await produce(1000);
  await fixture.world.settle();
  await fixture.world.run(fixture.store.checkpoint());
  expect((await fixture.kill()).producers.size).toBe(1);
});
