import { Chunks, Scheduler } from '@tidelog/base';
import { batchesOf } from '@tidelog/protocol';
import { sparseBatch } from '@tidelog/protocol/testing';
import { hash } from 'node:crypto';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { valuesIn } from '../testing/records.ts';
import { ShareBroker } from '../testing/share-broker.ts';
import { acknowledgement, summaryOf, type ShareFetchResponse } from '../testing/share-member.ts';

let broker: ShareBroker;
beforeAll(async () => void (broker = await ShareBroker.start()));
afterEach(() => broker.disconnectAll());
afterAll(() => broker.stop());

const values = Array.from({ length: 1500 }, (_, n) => hash('sha512', String(n)));
const records = values.map((value) => ({ value: Buffer.from(value) }));
const expected = values.map((value, offset) => `${offset}:${value}`);

const bytesIn = ({ responses }: ShareFetchResponse): Chunks => responses[0]?.partitions[0]?.records ?? Chunks.empty;

describe.for(['none', 'gzip'] as const)('with the codec %s', (codec) => {
  test('each member receives only the records that it has acquired', async () => {
    const queue = await broker.createQueue();
    await queue.add(records, { codec });
    expect(valuesIn(bytesIn(await queue.member('a').send({ maxRecords: 2 })))).toEqual(expected.slice(0, 2));
    expect(valuesIn(bytesIn(await queue.member('b').send({ maxRecords: 3 })))).toEqual(expected.slice(2, 5));
  });

  test('a whole batch is sent as it is stored, and a redelivery is trimmed', async () => {
    const queue = await broker.createQueue();
    await queue.add(records, { codec });
    const member = queue.member('a');
    const whole = await member.send({ shareAcquireMode: 0 });
    expect([...batchesOf(bytesIn(whole))]).toMatchObject([{ header: { codec, recordCount: 1500 } }]);
    const again = await member.send({ shareAcquireMode: 0, acknowledge: [acknowledgement('RELEASE', 0)] });
    expect(valuesIn(bytesIn(again))).toEqual(expected.slice(0, 1));
  });

  test.for([0, 1])('a fetch in acquire mode %d takes no more of a batch than fits into MaxBytes', async (mode) => {
    const queue = await broker.createQueue();
    await queue.add(records, { codec });
    const response = await queue.member('a').send({ maxRecords: 2000, maxBytes: 65_536, shareAcquireMode: mode });
    expect([summaryOf(response), valuesIn(bytesIn(response))]).toEqual(['0-474#1', expected.slice(0, 475)]);
  });
});

test('a compressed batch that is smaller than its acquired records is sent whole', async () => {
  const queue = await broker.createQueue();
  await queue.add(
    Array.from({ length: 10 }, () => ({ value: Buffer.alloc(10_000) })),
    { codec: 'zstd' },
  );
  const response = await queue.member('a').send({ maxRecords: 2 });
  expect(summaryOf(response)).toBe('0-1#1');
  expect(bytesIn(response).byteLength).toBeLessThan(1000);
});

test('a member that disconnects while its request indexes a batch acquires nothing', async () => {
  const queue = await broker.createQueue();
  await queue.add(records, { codec: 'gzip' });
  const member = queue.member('a');
  const { promise: started, resolve: onStarted } = Promise.withResolvers<void>();
  const { promise: resumed, resolve: resume } = Promise.withResolvers<void>();
  member.context.inSteps = async (steps) => {
    onStarted();
    await resumed;
    return Scheduler.of(broker.world).run(steps);
  };
  const interrupted = member.fetch({ maxRecords: 2 });
  await started;
  const waiting = queue.member('b').fetch({ maxRecords: 2 });
  member.disconnect();
  resume();
  expect([await interrupted, await waiting]).toEqual(['', '0-1#1']);
});

describe('batches that are mostly gaps', () => {
  const topic = { 'message.offset.gaps.enable': true };
  const at = (...offsets: number[]) => offsets.map((offset) => ({ offset }));
  /** Raises the estimated bytes per offset, so that one read returns all earlier batches. */
  const largeRecord = { value: Buffer.alloc(100_000) };

  test.for([0, 1])('are acquired by their records in acquire mode %d', async (shareAcquireMode) => {
    const queue = await broker.createQueue({ topic });
    await queue.add(1);
    await queue.add(at(4999, 5000, 89_999, 999_999), { codec: 'gzip' });
    await queue.add(at(999_999));
    const options = { maxRecords: 4, shareAcquireMode };
    expect(await queue.member('a').fetch(options)).toBe('0-0#1 5000-5001#1 90000-90000#1');
    expect(await queue.member('b').fetch(options)).toBe('1000000-1000000#1 2000000-2000000#1');
  });

  test('redeliver only released records, and need no acknowledgement of their gaps', async () => {
    const queue = await broker.createQueue({ topic });
    await queue.add(at(100, 200, 300));
    const member = queue.member('a');
    expect(await member.fetch()).toBe('100-100#1 200-200#1 300-300#1');
    await member.acknowledge(acknowledgement('ACCEPT', 100), acknowledgement('RELEASE', 200));
    expect(await member.fetch()).toBe('200-200#2');
    await member.acknowledge(acknowledgement('ACCEPT', 200), acknowledgement('ACCEPT', 300));
    expect(await queue.persisted()).toMatchObject({ startOffset: 301, stateBatches: [] });
  });

  test('lose no record when MaxRecords ends a fetch that has also read the next batch', async () => {
    const queue = await broker.createQueue({ topic });
    for (const batch of [at(10, 20, 30), at(0), [largeRecord]]) await queue.add(batch);
    expect(await queue.member('a').fetch({ maxRecords: 2 })).toBe('10-10#1 20-20#1');
    expect(await queue.member('b').fetch({ maxRecords: 1 })).toBe('30-30#1');
  });

  test.for([20, 30])('are left out of a fetch that starts in their compacted end, at %i', async (startOffset) => {
    const queue = await broker.createQueue({ topic, startOffset });
    const compacted = sparseBatch({ 0: 'a', 10: 'b' }, { lastOffset: 30, partitionLeaderEpoch: 0 });
    queue.replica.log?.append(Chunks.of(compacted), {
      origin: 'replication',
      leaderEpoch: 0,
      wallNow: broker.world.clock.wall(),
    });
    for (const batch of [at(0), [largeRecord]]) await queue.add(batch);
    const response = await queue.member('a').send({ maxRecords: 1 });
    expect([summaryOf(response), valuesIn(bytesIn(response))]).toEqual(['31-31#1', ['31:job']]);
  });

  test('lose no record when MaxBytes ends a fetch inside them', async () => {
    const queue = await broker.createQueue({ topic });
    await queue.add(at(100, 200, 300).map((record) => ({ ...record, value: Buffer.alloc(30_000) })));
    expect(await queue.member('a').fetch({ maxBytes: 65_536 })).toBe('100-100#1 200-200#1');
    expect(await queue.member('b').fetch({ maxBytes: 65_536 })).toBe('300-300#1');
  });
});
