import { Kafka } from '@tidelog/client';
import { silentLogger } from '@tidelog/base';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { ReplayState } from '../views/replay.ts';
import { endReplay, readReplay, Replay, type RecordCopy } from './replay.ts';

let cluster: TestCluster;
let kafka: Kafka;
beforeAll(async () => {
  cluster = await createCluster({ brokers: 3 });
  kafka = new Kafka({ brokers: cluster.bootstrap, logger: silentLogger });
  await kafka.admin.createTopics({ source: {} });
});
afterAll(async () => {
  await kafka.close();
  await cluster.close();
});

const range = (length: number): number[] => Array.from({ length }, (_, n) => n);

async function* copiesOf(count: number, before?: (offset: number) => unknown): AsyncGenerator<RecordCopy> {
  for (const offset of range(count)) {
    await before?.(offset);
    yield {
      partition: 0,
      offset,
      key: offset === 3 ? null : Buffer.from(`${offset}`),
      value: Buffer.from(`${offset}`),
      headers: [],
    };
  }
}

async function replay(target: string, confirmed: ReplayState, copies: AsyncIterable<RecordCopy>) {
  const rejected: number[] = [];
  const onRejected = ({ offset }: { offset: number }): boolean => rejected.push(offset) > 0;
  await using copier = new Replay(kafka, { source: 'source', target, confirmed, targetConfig: {}, onRejected });
  await copier.copy(copies);
  return { ...copier.counts, rejected };
}

async function read(topic: string): Promise<number[]> {
  await using consumer = kafka.consumer({ topics: [topic], stopAtEnd: true, isolation: 'read_committed' });
  return (await Array.fromAsync(consumer)).map(({ value }) => Number(value));
}

test('an interrupted replay continues, and a stale confirmation cannot repeat it after its end', async () => {
  await kafka.admin.createTopics({ resumed: {} });
  const confirmed = await readReplay(kafka, 'resumed', 'source');
  const interrupt = (offset: number) => offset === 700 && Promise.reject(new Error('interrupted'));
  await expect(replay('resumed', confirmed, copiesOf(1200, interrupt))).rejects.toThrow('interrupted');
  expect(await replay('resumed', confirmed, copiesOf(1200))).toMatchObject({ copiedBefore: 500, copied: 700 });
  await endReplay(kafka, 'resumed');
  await expect(replay('resumed', confirmed, copiesOf(1200))).rejects.toThrow('has ended since the preview');
  await expect.poll(() => read('resumed')).toEqual(range(1200));
});

test('a second process takes over a replay, and the first one copies nothing more', async () => {
  await kafka.admin.createTopics({ raced: {} });
  const confirmed = await readReplay(kafka, 'raced', 'source');
  const takeOver = (offset: number) => offset === 700 && replay('raced', confirmed, copiesOf(1200));
  await expect(replay('raced', confirmed, copiesOf(1200, takeOver))).rejects.toThrow(/fenced|epoch/i);
  await expect.poll(() => read('raced')).toEqual(range(1200));
});

test("a rejected record is found even if the target's settings are unreadable", async () => {
  await kafka.admin.createTopics({ table: { config: { 'cleanup.policy': 'compact' } } });
  const confirmed = await readReplay(kafka, 'table', 'source');
  expect(await replay('table', confirmed, copiesOf(6))).toMatchObject({ copied: 5, rejected: [3] });
  await expect.poll(() => read('table')).toEqual([0, 1, 2, 4, 5]);
});

test('a replay copies nothing if another one ends while it reads its first records', async () => {
  await kafka.admin.createTopics({ overtaken: {} });
  const confirmed = await readReplay(kafka, 'overtaken', 'source');
  const overtake = async (offset: number): Promise<void> => {
    if (offset !== 5) return;
    await replay('overtaken', confirmed, copiesOf(10));
    await endReplay(kafka, 'overtaken');
  };
  await expect(replay('overtaken', confirmed, copiesOf(10, overtake))).rejects.toThrow('has ended since the preview');
  await expect(replay('overtaken', confirmed, copiesOf(10))).rejects.toThrow('has ended since the preview');
  await expect.poll(() => read('overtaken')).toEqual(range(10));
});

test.each([
  { ending: 'an aborted transaction', target: 'aborted', runs: 1 },
  { ending: 'a run that had nothing left to copy', target: 'idle', runs: 2 },
])('a stale confirmation cannot repeat a replay that ended with $ending', async ({ target, runs }) => {
  await kafka.admin.createTopics({ [target]: { config: { 'cleanup.policy': 'compact' } } });
  const confirmed = await readReplay(kafka, target, 'source');
  // The compacted target rejects the fourth record, which has no key.
  const count = runs === 1 ? 4 : 3;
  for (const _ of range(runs)) await replay(target, confirmed, copiesOf(count));
  await endReplay(kafka, target);
  await expect(replay(target, confirmed, copiesOf(count))).rejects.toThrow('has ended since the preview');
  expect(await replay(target, await readReplay(kafka, target, 'source'), copiesOf(1))).toMatchObject({ copied: 1 });
  await expect.poll(() => read(target)).toEqual([0, 1, 2, 0]);
});
