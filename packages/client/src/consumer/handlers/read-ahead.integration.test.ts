import { expect, test } from 'vitest';
import { shareCluster } from '../../testing/shared-cluster.ts';
import type { Message } from '../message.ts';

const shared = shareCluster({ brokers: 1 });
const patiently = { timeout: 60_000 };
const retrying = { orderBy: 'key', concurrency: 8, attempts: Infinity, backoff: { baseMs: 3_600_000 } } as const;

test.each([
  { limit: 'metadata', stuck: 13_000, value: 'order', maxBufferedBytes: undefined },
  { limit: 'memory', stuck: 30, value: 'order'.repeat(10_000), maxBufferedBytes: 500_000 },
])('a partition at its $limit limit is reported, and delays no other', async (row) => {
  const { kafka } = shared;
  const { limit: name, stuck, value, maxBufferedBytes } = row;
  await kafka.admin.createTopics({ [name]: { partitions: 2 } });
  await using producer = kafka.producer();
  const records = (partition: number, keys: string[]) => keys.map((key) => ({ partition, key, value }));
  await producer.send(name, records(0, ['early', 'stuck', 'between', ...Array<string>(stuck).fill('stuck'), 'late']));
  const handled: string[] = [];
  const handle = ({ key }: Message): void => {
    if (String(key) === 'stuck') throw new Error('the webhook is down');
    handled.push(String(key));
  };
  await using consumer = kafka.consumer({ group: name, topics: [name], maxBufferedBytes });
  void consumer.run(handle, retrying);
  const problem = `Reading ${name}-0 has stopped at its read-ahead limit, until the message at offset 1 finishes`;
  await expect.poll(() => consumer.health().problems, patiently).toContain(problem);
  await producer.send(name, records(1, ['other', 'other', 'other']));
  await expect.poll(() => handled, patiently).toEqual(['early', 'between', 'other', 'other', 'other']);
});

test('a clean close at the read-ahead limit repeats no record', async () => {
  const { kafka } = shared;
  await kafka.admin.createTopics({ deploy: { partitions: 1 } });
  const records = Array.from({ length: 30_000 }, (_, i) => ({ key: i % 2 === 0 ? 'stuck' : `${i % 99}`, value: '' }));
  await kafka.producer().send('deploy', records);
  const offsets: number[] = [];
  const first = kafka.consumer({ group: 'deploy', topics: ['deploy'] });
  const handle = ({ key, offset }: Message): void => {
    if (String(key) === 'stuck') throw new Error('the webhook is down');
    offsets.push(offset);
  };
  const running = first.run(handle, retrying);
  await expect.poll(() => first.health().problems.join(), patiently).toContain('read-ahead limit');
  await Promise.all([first.close(), running]);
  expect(offsets.length).toBeGreaterThan(11_000);

  await using second = kafka.consumer({ group: 'deploy', topics: ['deploy'], stopAtEnd: true });
  await second.run(({ offset }) => void offsets.push(offset), { orderBy: 'key', concurrency: 8 });
  expect([offsets.length, new Set(offsets).size]).toEqual([30_000, 30_000]);
});

test('a message that has waited keeps its key, value and headers', async () => {
  const { kafka } = shared;
  await kafka.admin.createTopics({ copied: { partitions: 1 } });
  const sent = [null, '', 'third'].map((value, i) => ({ key: 'k', value, headers: { number: `${i}` } }));
  await kafka.producer().send('copied', sent);
  const received: object[] = [];
  await using consumer = kafka.consumer({ topics: ['copied'], stopAtEnd: true });
  await consumer.run(
    ({ key, value, headers }, { attempt }) => {
      if (attempt === 1) throw new Error('not yet');
      received.push({ key: String(key), value: value && String(value), headers: { ...headers.toJSON() } });
    },
    { ...retrying, backoff: { baseMs: 1 } },
  );
  expect(received).toEqual(sent);
});
