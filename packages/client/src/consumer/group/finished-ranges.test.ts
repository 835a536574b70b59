/** How the records that finish ahead of an unfinished one are committed, resumed and discarded. */
import { must } from '@tidelog/base';
import { until } from '@tidelog/net/testing';
import { ErrorCode, OffsetCommit } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { ScriptedBroker } from '../../testing/scripted-broker.ts';
import type { Consumer } from '../consumer.ts';
import type { ConsumerOptions } from '../options.ts';

/** Starts a member that has finished all records except those of the key `x`, which waits an hour for its retry. */
async function start(
  letters: string,
  prepare?: (broker: ScriptedBroker) => void,
  orderBy: 'key' | 'none' = 'key',
  own: Partial<ConsumerOptions<string>> = {},
) {
  const broker = await ScriptedBroker.start();
  broker.append('orders-0', letters);
  prepare?.(broker);
  const join = (options: Partial<ConsumerOptions<string>> = {}) =>
    broker.kafka.consumer({ group: 'billing', topics: ['orders'], ...options });
  const consumer = join(own);
  const handled: string[] = [];
  const handle = ({ value }: { value: Buffer | null }): void => {
    if (String(value) === 'x') throw new Error('no price');
    handled.push(String(value));
  };
  const stop = new AbortController();
  const backoff = { baseMs: 3_600_000 };
  const running = consumer.run(handle, { orderBy, attempts: 2, backoff, signal: stop.signal });
  await until(() => handled.length === letters.replaceAll('x', '').length);
  const stored = () => must(broker.commits.get('orders-0'));
  const successor = (options: Partial<ConsumerOptions<string>> = {}) => readAll(join({ ...options, stopAtEnd: true }));
  return { broker, consumer, handled, stop, running, stored, join, successor };
}

async function readAll(consumer: Consumer): Promise<string> {
  let letters = '';
  await consumer.run(({ value }) => void (letters += String(value)));
  await consumer.close();
  return letters;
}

test.each(['key', 'none'] as const)(
  'with orderBy %s, a successor gets only the unfinished records',
  async (orderBy) => {
    const { broker, consumer, stored, successor } = await start('axbcxd', undefined, orderBy);
    await consumer.close();
    expect(stored().committedOffset).toBe(1);
    broker.append('orders-0', 'e');
    expect(await successor()).toBe('xxe');
    expect(stored()).toMatchObject({ committedOffset: 7, metadata: '' });
  },
);

test.each([
  { isGuarded: false, orderBy: 'key', options: {}, letters: 'xab' },
  { isGuarded: false, orderBy: 'key', options: { storeFinishedRanges: true }, letters: 'x' },
  { isGuarded: false, orderBy: 'none', options: {}, letters: 'x' },
  { isGuarded: true, orderBy: 'key', options: { partitions: [0] }, letters: 'xab' },
  { isGuarded: true, orderBy: 'key', options: { partitions: [0], storeFinishedRanges: true }, letters: 'x' },
  { isGuarded: true, orderBy: 'none', options: { storeFinishedRanges: false }, letters: 'xab' },
] as const)(
  'guarded $isGuarded, with orderBy $orderBy and $options, a successor gets $letters',
  async ({ isGuarded, orderBy, options, letters }) => {
    const prepare = (broker: ScriptedBroker): void => void (broker.guardsFinishedRanges = isGuarded);
    const { consumer, successor } = await start('xab', prepare, orderBy, options);
    await consumer.close();
    expect(await successor()).toBe(letters);
  },
);

test.each([
  { isGuarded: true, letters: 'x' },
  { isGuarded: false, letters: 'xa' },
])("guarded $isGuarded, a stream's successor gets $letters", async ({ isGuarded, letters }) => {
  const broker = Object.assign(await ScriptedBroker.start(), { guardsFinishedRanges: isGuarded });
  broker.append('orders-0', 'xa');
  const options = { group: 'billing', topics: ['orders'] };
  const consumer = broker.kafka.consumer(options);
  const stream = consumer.stream();
  for await (const message of stream) {
    if (String(message.value) === 'x') continue;
    message.ack();
    break;
  }
  await consumer.close();
  expect(await readAll(broker.kafka.consumer({ ...options, stopAtEnd: true }))).toBe(letters);
});

test('a successor that finishes only some records passes the other ranges on', async () => {
  const { consumer, join, successor } = await start('xaxbxc');
  await consumer.close();
  const second = join();
  await second.run(() => second.stop());
  await second.close();
  expect(await successor()).toBe('xx');
});

test('batches leave out the finished records too', async () => {
  const { consumer, join } = await start('xaxb');
  await consumer.close();
  const batches = await Array.fromAsync(join({ stopAtEnd: true }).batches());
  expect(batches.map(({ messages }) => messages.map(({ offset }) => offset))).toEqual([[0, 2]]);
});

test('a revocation waits for no backoff, and commits the ranges', async () => {
  const { broker, consumer, handled } = await start('xaxb');
  broker.assign([]);
  await broker.untilWritten('OffsetCommit orders-0@0');
  await until(() => consumer.assignment.size === 0);
  broker.append('orders-0', 'c');
  broker.assign([0]);
  await until(() => handled.includes('c'));
  expect(handled).toEqual(['a', 'b', 'c']);
});

test('the next run of the same consumer skips the finished records', async () => {
  const { consumer, stop, running } = await start('xaxb');
  stop.abort();
  await running;
  const offsets: number[] = [];
  await consumer.run(({ offset }) => void (offsets.push(offset) === 2 && consumer.stop()));
  expect(offsets).toEqual([0, 2]);
});

test('ranges are committed when they change, although the offset does not', async () => {
  const { broker, consumer, handled } = await start('xa');
  await consumer.commit();
  await consumer.commit();
  expect(broker.writes).toHaveLength(1);
  broker.append('orders-0', 'b');
  await until(() => handled.includes('b'));
  await consumer.commit();
  expect(broker.writes).toEqual(['OffsetCommit orders-0@0', 'OffsetCommit orders-0@0']);
});

test('a seek to the committed offset removes the stored ranges', async () => {
  const { consumer, stored, successor } = await start('xab');
  await consumer.commit();
  consumer.pause('orders');
  consumer.seek('orders', 0, 0);
  await consumer.close();
  expect(stored().metadata).toBe('');
  expect(await successor()).toBe('xab');
});

test('a seek ends the backoff of a key, and delivers the finished records again', async () => {
  const { consumer, handled } = await start('xab');
  consumer.seek('orders', 0, 1);
  await until(() => handled.length === 4);
  expect(consumer.lag()).toMatchObject([{ processed: 3 }]);
});

test.each([
  { change: { committedOffset: 1 }, letters: 'axb' },
  { change: { committedLeaderEpoch: -1 }, letters: 'xaxb' },
])('ranges that a tool has copied to a commit with $change are ignored', async ({ change, letters }) => {
  const { broker, consumer, stored, successor } = await start('xaxb');
  await consumer.close();
  broker.commits.set('orders-0', { ...stored(), ...change });
  expect(await successor()).toBe(letters);
});

test('ranges that a mirror has copied from another topic are ignored', async () => {
  const { broker, consumer, stored, successor } = await start('xab');
  await consumer.close();
  const commit = stored();
  broker.recreate('orders');
  broker.kafka.cluster.metadata.invalidate('orders');
  broker.append('orders-0', 'cde');
  broker.commits.set('orders-0', commit);
  expect(await successor()).toBe('cde');
});

test.each([
  { end: 2, letters: 'xacde' },
  { end: 3, letters: 'xcde' },
])('a successor checks the ranges against a new leader whose log ended at $end', async ({ end, letters }) => {
  const { broker, consumer, successor } = await start('xab');
  await consumer.close();
  broker.truncate('orders-0', end);
  broker.append('orders-0', 'cde');
  expect(await successor()).toBe(letters);
});

test('a truncation does not wait for a key that keeps failing', async () => {
  const { broker, handled } = await start('xab');
  broker.truncate('orders-0', 2);
  broker.append('orders-0', 'cd');
  await until(() => handled.includes('d'));
  expect(handled.join('')).toBe('abacd');
});

test.each([
  { letters: 'xab', metadata: 'checkpoint 7' },
  { letters: 'axb', metadata: 'changelog:id:1:0:0' },
])('ranges do not replace the metadata "$metadata"', async ({ letters, metadata }) => {
  const commit = { committedOffset: 0, metadata };
  const { consumer, stored } = await start(letters, (broker) => broker.commits.set('orders-0', commit));
  await consumer.close();
  expect(stored()).toMatchObject({ committedOffset: letters.indexOf('x'), metadata });
});

test('ranges do not replace the metadata of an explicit commit', async () => {
  const { consumer, stored } = await start('xab');
  await consumer.commit([{ topic: 'orders', partition: 0, offset: 0, metadata: 'checkpoint 7' }]);
  await consumer.close();
  expect(stored().metadata).toBe('checkpoint 7');
});

test('after OFFSET_METADATA_TOO_LARGE, the same call and all later ones commit without ranges', async () => {
  const { broker, consumer, stored } = await start('axb');
  broker.failNext(OffsetCommit, ErrorCode.OFFSET_METADATA_TOO_LARGE);
  await consumer.commit();
  await consumer.close();
  expect(broker.writes).toEqual(['OffsetCommit orders-0@1: OFFSET_METADATA_TOO_LARGE', 'OffsetCommit orders-0@1']);
  expect(stored().metadata).toBe('');
});
