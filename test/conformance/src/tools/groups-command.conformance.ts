/** Tests `tidelog groups` on three brokers with a classic group, a KIP-848 group and empty groups. */
import { spawn, type ChildProcess } from 'node:child_process';
import { resolve } from 'node:path';
import { Kafka as TidelogClient } from '@tidelog/client';
import { tidelogCommand, type ProcessCluster } from '@tidelog/harness';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runProgram } from '../support/run-program.ts';
import { startCluster } from '../support/start-cluster.ts';
import { pollOptions } from '../support/timeouts.ts';
import kafkajs, { type Admin, type Kafka as KafkaClient } from 'kafkajs';

const { Kafka, logLevel } = kafkajs;
const script = resolve(import.meta.dirname, '../support/group-member.ts');
const topic = 'orders';
const partitions = 3;
const perPartition = 20;

let cluster: ProcessCluster;
let kafka: KafkaClient;
let admin: Admin;
const members: ChildProcess[] = [];

const groups = async (...args: string[]): Promise<string> => {
  return await runProgram(tidelogCommand('groups', ...args, '--bootstrap-server', cluster.bootstrap));
};

const json = async (...args: string[]): Promise<Record<string, unknown>[]> => {
  return JSON.parse(await groups(...args, '--json')) as Record<string, unknown>[];
};

/** Commits offsets with kafkajs. This takes seconds, because kafkajs joins the group to do so. */
const commitAsOutsider = async (groupId: string, offsets: readonly number[]): Promise<void> => {
  const all = offsets.map((offset, partition) => ({ partition, offset: String(offset) }));
  await admin.setOffsets({ groupId, topic, partitions: all });
};

const setAll = async (group: string, offset: number): Promise<void> => {
  await using client = new TidelogClient(cluster.bootstrap);
  await client.admin.alterConsumerGroupOffsets(group, { [topic]: { 0: offset, 1: offset, 2: offset } });
};

const committed = async (groupId: string): Promise<number[]> => {
  const [of] = await admin.fetchOffsets({ groupId, topics: [topic] });
  const offsets = of?.partitions.toSorted((one, other) => one.partition - other.partition) ?? [];
  return offsets.map(({ offset }) => Number(offset));
};

const startMember = (client: string, group: string): void => {
  const args = ['--conditions=source', script, client, cluster.bootstrap, group, topic];
  members.push(spawn(process.execPath, args, { stdio: 'ignore' }));
};

beforeAll(async () => {
  cluster = await startCluster({ brokers: 3 });
  const retry = { retries: 60, initialRetryTime: 100, maxRetryTime: 1000 };
  kafka = new Kafka({ brokers: cluster.bootstrap.split(','), logLevel: logLevel.NOTHING, retry });
  admin = kafka.admin();
  await admin.connect();
  await admin.createTopics({ topics: [{ topic, numPartitions: partitions, replicationFactor: 3 }] });
  const producer = kafka.producer();
  await producer.connect();
  const messages = Array.from({ length: partitions * perPartition }, (_, i) => ({
    partition: i % partitions,
    value: `v${i}`,
    timestamp: String(1_000_000 + i),
  }));
  await producer.send({ topic, messages, acks: -1 });
  await producer.disconnect();
});

afterAll(async () => {
  for (const member of members) member.kill('SIGKILL');
  await admin?.disconnect();
  await cluster?.[Symbol.asyncDispose]();
});

test('describe shows the offsets, log end offsets and lag of an empty group', async () => {
  await commitAsOutsider('idle', [5, 20, 0]);
  const rows = await json('describe', '--group', 'idle');
  const expected = { group: 'idle', topic, logEndOffset: perPartition, consumerId: null };
  expect(rows).toMatchObject([
    { ...expected, partition: 0, currentOffset: 5, lag: 15 },
    { ...expected, partition: 1, currentOffset: 20, lag: 0 },
    { ...expected, partition: 2, currentOffset: 0, lag: 20 },
  ]);
  const table = await groups('describe', '--group', 'idle');
  expect(table).toMatch(/GROUP +TOPIC +PARTITION +CURRENT-OFFSET +LOG-END-OFFSET +LAG +CONSUMER-ID +HOST +CLIENT-ID/);
  expect(table).toMatch(/idle +orders +0 +5 +20 +15 +- +- +-/);
});

test.each([
  ['kafkajs', 'classic'],
  ['platformatic', 'consumer'],
])('describe shows a %s member and its assignment in a %s group', async (client, type) => {
  const group = `group-${client}`;
  startMember(client, group);
  const assignments = async (): Promise<unknown> =>
    (await json('describe', '--group', group, '--members').catch(() => [])).map(({ assignment }) =>
      (assignment as { partition: number }[]).map(({ partition }) => partition).toSorted((one, other) => one - other),
    );
  await expect.poll(assignments, { ...pollOptions, interval: 500 }).toEqual([[0, 1, 2]]);
  expect(await groups('describe', '--group', group, '--members', '--verbose')).toMatch(/ 3 .* orders:0,1,2/);
  expect(await json('describe', '--group', group, '--state')).toMatchObject([{ type, state: 'Stable', members: 1 }]);
  expect((await json('describe', '--group', group)).every(({ consumerId }) => consumerId !== null)).toBe(true);
  const listed = await json('list', '--type', type, '--state', 'Stable');
  expect(listed).toMatchObject([{ groupId: group, type }]);
});

test('reset-offsets rejects a group that has members', async () => {
  const request = ['--group', 'group-kafkajs', '--topic', topic, '--to-earliest'];
  await expect(groups('reset-offsets', ...request, '--execute')).rejects.toThrow('NON_EMPTY_GROUP. Stop the group');
});

test('delete rejects a group that has members', async () => {
  await expect(groups('delete', '--group', 'group-kafkajs')).rejects.toThrow('NON_EMPTY_GROUP');
});

test('list prints every group of every coordinator', async () => {
  for (let i = 0; i < 6; i++) await setAll(`listed-${i}`, 1);
  const names = (await groups('list', '--names')).trim().split('\n');
  for (let i = 0; i < 6; i++) expect(names).toContain(`listed-${i}`);
  expect(await groups('list', '--state', 'Empty')).toMatch(/listed-3 +classic +Empty/);
});

test('reset-offsets changes nothing without --execute', async () => {
  await setAll('reset', 7);
  const shown = await groups('reset-offsets', '--group', 'reset', '--topic', topic, '--to-earliest');
  expect(shown).toMatch(/reset +orders +0 +0 *\n/);
  expect(await committed('reset')).toEqual([7, 7, 7]);
});

test.each([
  [
    ['--topic', topic, '--to-earliest'],
    [0, 0, 0],
  ],
  [
    ['--topic', topic, '--to-latest'],
    [20, 20, 20],
  ],
  [
    ['--topic', `${topic}:0,2`, '--to-offset', '13'],
    [13, 7, 13],
  ],
  [
    ['--all-topics', '--shift-by', '-4'],
    [3, 3, 3],
  ],
  [
    ['--all-topics', '--to-datetime', '1970-01-01T00:16:40.030Z'],
    [10, 10, 10],
  ],
])('reset-offsets %s --execute', async (how, expected) => {
  await setAll('reset', 7);
  await groups('reset-offsets', '--group', 'reset', ...how, '--execute');
  expect(await committed('reset')).toEqual(expected);
});

test('delete-offsets deletes only the offsets of the given partitions', async () => {
  await setAll('forgetful', 2);
  await groups('delete-offsets', '--group', 'forgetful', '--topic', `${topic}:1`);
  expect(await json('describe', '--group', 'forgetful')).toMatchObject([{ partition: 0 }, { partition: 2 }]);
});

test('delete removes a group', async () => {
  await setAll('short-lived', 2);
  expect(await groups('delete', '--group', 'short-lived')).toContain('Deleted group short-lived.');
  await expect(groups('describe', '--group', 'short-lived')).rejects.toThrow('GROUP_ID_NOT_FOUND');
});

test('reset-offsets reports an unknown topic by name', async () => {
  const request = ['--group', 'reset', '--topic', 'nowhere', '--to-latest'];
  await expect(groups('reset-offsets', ...request)).rejects.toThrow('topic nowhere does not exist');
});
