import { must } from '@tidelog/base';
import { describe, expect, test } from 'vitest';
import { string } from '../serde/serde.ts';
import { topic } from '../serde/topic.ts';
import { ScriptedBroker } from '../testing/scripted-broker.ts';
import type { ConsumerOptions } from './options.ts';

/** Rejects `x` as an invalid record. */
function deserialize(bytes: Buffer | null): string {
  if (String(bytes) === 'x') throw new Error('malformed');
  return String(bytes);
}

async function start(letters: string, options: Pick<ConsumerOptions, 'onInvalid'> = {}) {
  const broker = await ScriptedBroker.start();
  broker.append('orders-0', letters);
  const topics = [topic('orders', { value: { ...string, deserialize } })];
  const consumer = broker.kafka.consumer({ group: 'billing', topics, stopAtEnd: true, ...options });
  const committedAtClose = async (): Promise<number | undefined> => {
    await consumer.close();
    return broker.commits.get('orders-0')?.committedOffset;
  };
  return { consumer, committedAtClose };
}

type Consumer = Awaited<ReturnType<typeof start>>['consumer'];

/** Each way to read processes a value when the next one is requested. */
const readers: Record<string, (consumer: Consumer) => AsyncIterable<string>> = {
  async *messages(consumer) {
    for await (const { value } of consumer) yield value;
  },
  async *batches(consumer) {
    for await (const batch of consumer.batches({ maxMessages: 1 })) yield* batch.messages.map(({ value }) => value);
  },
  async *stream(consumer) {
    for await (const { value, ack } of consumer.stream()) {
      yield value;
      ack();
    }
  },
};

describe.each(Object.entries(readers))('a loop over the %s', (_, read) => {
  test('does not commit the message at which it exits', async () => {
    const { consumer, committedAtClose } = await start('abc');
    for await (const value of read(consumer)) if (value === 'b') break;
    expect(await committedAtClose()).toBe(1);
  });

  test('begins with the message at which the previous loop has exited', async () => {
    const { consumer, committedAtClose } = await start('abc');
    for await (const value of read(consumer)) if (value === 'b') break;
    expect(await Array.fromAsync(read(consumer))).toEqual(['b', 'c']);
    expect(await committedAtClose()).toBe(3);
  });

  test('delivers no buffered message after a seek', async () => {
    const { consumer } = await start('abcd');
    let values = '';
    for await (const value of read(consumer)) {
      values += value;
      if (value === 'a') consumer.seek('orders', 0, 3);
    }
    expect(values).toBe('ad');
  });

  test('stops at an invalid record', async () => {
    const { consumer, committedAtClose } = await start('axc');
    await expect(Array.fromAsync(read(consumer))).rejects.toMatchObject({ code: 'INVALID_RECORD' });
    expect(await committedAtClose()).toBe(1);
  });

  test('skips the invalid records that onInvalid has received', async () => {
    const skipped: number[] = [];
    const { consumer, committedAtClose } = await start('axxdx', {
      onInvalid: (__, { offset }) => void skipped.push(offset),
    });
    expect(await Array.fromAsync(read(consumer))).toEqual(['a', 'd']);
    expect([skipped, await committedAtClose()]).toEqual([[1, 2, 4], 5]);
  });
});

test("a commit never passes a stream's unacknowledged message", async () => {
  const { consumer, committedAtClose } = await start('abc');
  for await (const { value, ack } of consumer.stream()) if (value !== 'b') ack();
  expect(await committedAtClose()).toBe(1);
});

test('committing a message marks it as processed, unless a seek has followed its delivery', async () => {
  const { consumer } = await start('abc');
  const messages = consumer[Symbol.asyncIterator]();
  const first = must((await messages.next()).value ?? undefined);
  await consumer.commit(first);
  expect(consumer.lag()).toMatchObject([{ committed: 1 }]);
  consumer.seek('orders', 0, 0);
  await messages.next();
  await consumer.commit(first);
  expect(consumer.lag()).toMatchObject([{ committed: 0 }]);
  await messages.return?.();
});
