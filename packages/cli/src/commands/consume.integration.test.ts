import { Kafka, type PlainRecord } from '@tidelog/client';
import { pause } from '@tidelog/base/testing';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { runCommand } from '../testing/formatted-nodes.ts';
import { startOrdersCluster } from '../testing/orders-cluster.ts';

let cluster: TestCluster;
let kafka: Kafka;
beforeAll(async () => {
  cluster = await createCluster({ topics: { ranges: { partitions: 1 } } });
  kafka = new Kafka(cluster.bootstrap);
});
afterAll(async () => {
  await kafka.close();
  await cluster.close();
});

async function fill(topic: string, values: readonly PlainRecord['value'][]): Promise<void> {
  await kafka.admin.createTopics({ [topic]: {} });
  const records = values.map((value) => ({ value }));
  await kafka.producer().send(topic, records);
}

/** Runs `tidelog consume` and returns its output. The simulated pipe takes `readMs` to drain after each write. */
async function consumed(line: string, readMs = 0): Promise<Buffer> {
  const pieces: Buffer[] = [];
  using _ = vi.spyOn(process.stdout, 'write').mockImplementation((piece) => {
    pieces.push(Buffer.from(piece));
    void pause(readMs).then(() => process.stdout.emit('drain'));
    return false;
  });
  await runCommand('consume', ...line.split(' '), '--bootstrap-server', cluster.bootstrap);
  return Buffer.concat(pieces);
}

test('binary values are written to a pipe unchanged', async () => {
  await fill('pictures', ['a', Buffer.from([0x89, 0xff]), 'b']);
  expect((await consumed('pictures --exit')).toString('latin1')).toBe('a\n\x89\xff\nb\n');
});

test('a topic is not reported as unknown if the broker cannot confirm that', async () => {
  await fill('unconfirmed', ['a']);
  cluster.intercept({ clientId: 'tidelog-consume', api: 'Metadata', times: 1, error: 'LEADER_NOT_AVAILABLE' });
  expect(String(await consumed('unconfirmed --exit'))).toBe('a\n');
});

test('a pipe reader that is slower than --timeout-ms still receives all records', async () => {
  await fill('many', Array<string>(600).fill('x'));
  let printed = 0;
  // On a busy machine the timeout can expire before the first record, so retry with a longer one.
  for (let ms = 200; printed === 0; ms *= 2) printed = (await consumed(`many --timeout-ms ${ms}`, ms + 50)).length;
  expect(printed).toBe(1200);
});

test('consuming from a deleted offset starts at the log start offset', async () => {
  await fill('cut', ['a', 'b', 'c']);
  await kafka.admin.deleteRecords({ cut: { 0: 1 } });
  expect(String(await consumed('cut --partition 0 --from 0 --exit'))).toBe('b\nc\n');
});

test('consume --from -N prints the last N records of each partition', async () => {
  const { kafka, run } = await startOrdersCluster();
  await kafka.producer().send('orders', { value: 'd', partition: 1 });
  const values = async (options: string): Promise<string[]> =>
    (await run(`consume orders --exit ${options}`)).split(/\s+/).filter(Boolean).toSorted();
  expect(await values('--from -2')).toEqual(['b', 'c', 'd']);
  expect(await values('--from -1 -p 0')).toEqual(['c']);
});

test('--until stops each partition before a time or an offset, and exits', async () => {
  await kafka.admin.createTopics({ minutes: { partitions: 3, config: { 'retention.ms': -1 } } });
  const timeOf = (minute: number): number => Date.UTC(2020, 0, 1, 0, minute);
  const recordAt = (minute: number, partition: number) => ({
    partition,
    key: 'k',
    value: `${minute}`,
    timestamp: timeOf(minute),
  });
  // The first partition has several batches after the end, the second none before it, and the third is empty.
  const records = [...Array.from({ length: 1500 }, (_, minute) => recordAt(minute, 0)), recordAt(700, 1)];
  await kafka.producer().send('minutes', records);
  const minutes = async (options: string): Promise<number[]> =>
    String(await consumed(`minutes ${options}`))
      .split('\n')
      .filter(Boolean)
      .map(Number);
  expect(await minutes('--from 2020-01-01T00:02Z --until 2020-01-01T00:05Z')).toEqual([2, 3, 4]);
  expect(await minutes('--until 2020-01-01T00:02Z --with-key k')).toEqual([0, 1]);
  expect(await minutes('--until 2019-01-01')).toEqual([]);
  expect(await minutes('--until 1h')).toHaveLength(1501);
  expect(await minutes('-p 0 --from 498 --until 501')).toEqual([498, 499, 500]);
  expect(await minutes('-p 0 --from -2 --until 9999')).toEqual([1498, 1499]);
});

test.each([
  ['--until 5', 'requires --partition'],
  ['--until -5 -p 0', 'invalid --until'],
  ['--until yesterday', 'invalid --until'],
  ['--from 1h --until 2h', 'is not after --from'],
  ['--from 5 --until 5 -p 0', 'is not after --from'],
  ['--until 1h --group billing', 'cannot be used with'],
  ['--until 1h --share-group packers', 'cannot be used with'],
])('consume rejects %s', async (options, error) => {
  await expect(consumed(`ranges ${options}`)).rejects.toThrow(error);
});
