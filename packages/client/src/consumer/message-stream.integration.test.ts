import { Readable, Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { expect, test } from 'vitest';
import type { Message, StreamMessage } from '../index.ts';
import { committedOffset, filledTopic } from '../testing/filled-topic.ts';
import { shareCluster } from '../testing/shared-cluster.ts';

const shared = shareCluster({ brokers: 1 });

function failingAt(failing: number): Writable {
  return new Writable({
    objectMode: true,
    write({ offset, ack }: StreamMessage<Message>, _, done) {
      setImmediate(() => (offset === failing ? done(new Error('full')) : (ack(), done())));
    },
  });
}

test.each([5, 100])(
  'only acknowledged messages are committed when the destination fails (%i messages)',
  async (count) => {
    const { kafka } = shared;
    const options = await filledTopic(kafka, `piped-${count}`, count);
    const consumer = kafka.consumer({ ...options, stopAtEnd: true, closeTimeoutMs: Infinity });
    await expect(pipeline(consumer.stream(), failingAt(3))).rejects.toThrow('full');
    await consumer.commit();
    expect(await committedOffset(kafka, options.group)).toBe(3);
    await pipeline(consumer.stream(), failingAt(-1));
    await consumer.close();
    expect(await committedOffset(kafka, options.group)).toBe(count);
  },
);

test('commit(message) never passes an unacknowledged message', async () => {
  const { kafka } = shared;
  const options = await filledTopic(kafka, 'unordered', 3);
  await using consumer = kafka.consumer({ ...options, commit: 'manual', stopAtEnd: true });
  const messages = (await consumer.stream().toArray()) as StreamMessage<Message>[];
  const committed: unknown[] = [];
  for (const message of [0, 2, 1].flatMap((index) => messages[index] ?? [])) {
    await consumer.commit(message);
    committed.push(await committedOffset(kafka, 'unordered'));
  }
  expect(committed).toEqual([1, 1, 3]);
});

test('commit(message) includes the message at which a loop was left', async () => {
  const { kafka } = shared;
  await using consumer = kafka.consumer({ ...(await filledTopic(kafka, 'left', 3)), commit: 'manual' });
  let last: Message | undefined;
  for await (last of consumer) if (last.offset === 1) break;
  await consumer.commit(last);
  expect(await committedOffset(kafka, 'left')).toBe(2);
});

test('a consumer that auto-commits cannot be piped directly', async () => {
  const { kafka } = shared;
  await using consumer = kafka.consumer(await filledTopic(kafka, 'unsafe', 5));
  async function* copy(source: AsyncIterable<Message>): AsyncGenerator<Message> {
    for await (const message of source) yield message;
  }
  const attempts = [
    () => pipeline(consumer, failingAt(3)),
    () => pipeline(consumer, copy, failingAt(3)),
    () => pipeline(consumer.batches(), failingAt(3)),
    async () => await Readable.from(consumer).toArray(),
  ];
  for (const attempt of attempts) await expect(attempt()).rejects.toThrow('Use consumer.stream()');
});
