import { pause } from '@tidelog/base/testing';
import { until } from '@tidelog/net/testing';
import { Produce } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { string } from '../../serde/serde.ts';
import { topic } from '../../serde/topic.ts';
import { ScriptedBroker, settle } from '../../testing/scripted-broker.ts';

async function start(letters: string) {
  const broker = await ScriptedBroker.start();
  broker.append('orders-0', letters);
  return { broker, consumer: broker.kafka.consumer({ group: 'billing', topics: ['orders'], stopAtEnd: true }) };
}

test.each([
  { orderBy: 'partition', finished: [0, 1, 2] },
  { orderBy: 'key', finished: [1, 0, 2] },
  { orderBy: 'none', finished: [1, 2, 0] },
] as const)('with orderBy $orderBy, no commit passes a slow message', async ({ orderBy, ...expected }) => {
  const { broker, consumer } = await start('aba');
  const finished: number[] = [];
  const handle = async ({ offset }: { offset: number }): Promise<void> => {
    if (offset === 0) await settle().then(() => consumer.commit());
    finished.push(offset);
  };
  await consumer.run(handle, { orderBy, concurrency: 3 });
  await consumer.close();
  expect(finished).toEqual(expected.finished);
  expect(broker.writes).toEqual(['OffsetCommit orders-0@0', 'OffsetCommit orders-0@3']);
});

test('a key waits for its retry, and the other keys use its handler slot meanwhile', async () => {
  const { consumer } = await start('aabc');
  const calls: string[] = [];
  await consumer.run(
    ({ offset }, { attempt }) => {
      calls.push(`${offset}/${attempt}`);
      if (offset === 0 && attempt === 1) throw new Error('no price');
    },
    { orderBy: 'key', attempts: 2 },
  );
  expect(calls).toEqual(['0/1', '2/1', '3/1', '0/2', '1/1']);
});

test("a key waits for its deserializer's retry, and the other keys use its handler slot meanwhile", async () => {
  const { broker } = await start('aabc');
  let handled = '';
  const deserialize = (bytes: Buffer | null): Promise<string> =>
    String(bytes) === 'a' && !handled.includes('c')
      ? Promise.reject(new Error('the key service is down'))
      : Promise.resolve(String(bytes));
  const topics = [topic('orders', { value: { ...string, deserialize } })];
  const consumer = broker.kafka.consumer({ group: 'billing', topics, stopAtEnd: true });
  await consumer.run(({ value }) => void (handled += value), { orderBy: 'key' });
  expect(handled).toBe('bcaa');
});

test('a slow deserializer keeps its slot, so that the concurrency limits the calls to its service', async () => {
  const { broker } = await start('abcd');
  const open = { now: 0, most: 0 };
  const deserialize = async (bytes: Buffer | null): Promise<string> => {
    open.most = Math.max(open.most, ++open.now);
    await pause(250);
    open.now--;
    return String(bytes);
  };
  const topics = [topic('orders', { value: { ...string, deserialize } })];
  const consumer = broker.kafka.consumer({ group: 'billing', topics, stopAtEnd: true });
  await consumer.run(() => undefined, { orderBy: 'key', concurrency: 2 });
  expect(open.most).toBe(2);
});

test('a dead letter that waits holds no handler slot, and a close waits for it', async () => {
  const { broker, consumer } = await start('xab');
  let handled = '';
  const handle = ({ value }: { value: Buffer | null }): void => {
    if (String(value) === 'x') throw new Error('no price');
    handled += String(value);
  };
  const write = Promise.withResolvers<void>();
  const delayed = broker.delayNext(Produce, () => write.promise);
  const running = consumer.run(handle, { orderBy: 'key', deadLetter: 'dead' });
  await until(() => handled === 'ab');
  const closing = consumer.close();
  await settle();
  write.resolve();
  await Promise.all([delayed, running, closing]);
  expect(broker.commits.get('orders-0')).toMatchObject({ committedOffset: 3 });
});

test('the backlog of a key does not keep a new message from the only handler', async () => {
  const { broker } = await start('a'.repeat(50));
  let handled = '';
  const member = broker.kafka.consumer({ group: 'billing', topics: ['orders'] });
  await member.run(
    async ({ value, offset }, { attempt }) => {
      // During this backoff, the whole backlog joins the key's lane.
      if (offset === 0 && attempt === 1) throw new Error('no price');
      if (offset === 1) broker.append('orders-0', 'b');
      handled += String(value);
      if (String(value) === 'b') member.stop();
      await settle();
    },
    { orderBy: 'key', attempts: 2 },
  );
  expect(handled.indexOf('b')).toBeLessThan(50);
});

test('after a failure, the messages that wait for the same key are not handled', async () => {
  const { consumer } = await start('aa');
  const handled: number[] = [];
  const handle = async ({ offset }: { offset: number }): Promise<void> => {
    handled.push(offset);
    await settle();
    throw new Error('no price');
  };
  await expect(consumer.run(handle, { orderBy: 'key', concurrency: 2 })).rejects.toThrow('no price');
  expect(handled).toEqual([0]);
});

test('the next run begins with the message that has failed', async () => {
  const { consumer } = await start('abc');
  let handled = '';
  const handle = ({ value }: { value: Buffer | null }): void => {
    handled += String(value);
    if (handled === 'ab') throw new Error('no price');
  };
  await expect(consumer.run(handle)).rejects.toThrow('no price');
  await consumer.run(handle);
  expect(handled).toBe('abbc');
});

test('a handler that stops because of its signal has neither processed its message nor failed', async () => {
  const { broker, consumer } = await start('ab');
  await consumer.run(
    ({ offset }, { signal }) => {
      if (offset === 1) consumer.stop();
      signal.throwIfAborted();
    },
    { deadLetter: 'dead' },
  );
  await consumer.close();
  expect(broker.writes).toEqual(['OffsetCommit orders-0@1']);
});
