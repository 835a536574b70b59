/**
 * Follows docs/start/migrating-from-kafka.md with deploy/mirror-maker.properties, from Apache Kafka to Tidelog and
 * back.
 */
import { createHash } from 'node:crypto';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Kafka, type Message } from '@tidelog/client';
import { repositoryRoot, tidelogCommand, toolPath, type ProcessCluster } from '@tidelog/harness';
import { freePorts } from '@tidelog/testing';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { codeBlocks, runShell } from './support/documented-commands.ts';
import { startKafka } from './support/kafka-cluster.ts';
import { requireTools } from './support/requirements.ts';
import { startCluster } from './support/start-cluster.ts';
import { SteadyWriter } from './support/steady-writer.ts';
import { SupervisedProcess } from './support/supervised-process.ts';

interface Side {
  readonly cluster: ProcessCluster;
  readonly client: Kafka;
}

const page = 'docs/start/migrating-from-kafka.md';
const topics = {
  orders: { partitions: 3, config: { 'retention.ms': '-1' } },
  'profiles.replica': { partitions: 1, config: { 'cleanup.policy': 'compact', 'min.compaction.lag.ms': '86400000' } },
  images: { partitions: 1, config: { 'max.message.bytes': '4000000', 'retention.ms': '-1' } },
};
const names = Object.keys(topics);
const poll = <T>(read: () => Promise<T>) => expect.poll(read, { timeout: 480_000, interval: 2000 });

const resources = new AsyncDisposableStack();
let directory: string;
let kafka: Side;
let tidelog: Side;

describe('MirrorMaker 2', { ...requireTools('kafka', 'kafka-mirror-maker'), timeout: 1_800_000 }, () => {
  beforeAll(async () => {
    directory = resources.use(mkdtempDisposableSync(join(tmpdir(), 'tidelog-mirror-'))).path;
    const settings = { 'min.insync.replicas': 2, 'remote.storage.url': pathToFileURL(join(directory, 'bucket')).href };
    kafka = connect(await startKafka(1));
    tidelog = connect(await startCluster({ brokers: 3, settings }));
  });
  afterAll(() => resources.disposeAsync());

  test('migrates from Kafka to Tidelog', async () => {
    // This gives Kafka the default of its older releases.
    const acceptFutureTimestamps = codeBlocks(page, 'Copying topics')[0];
    for (const side of [kafka, tidelog]) await follow(acceptFutureTimestamps, side, side);
    await writeHistory(kafka.client);
    await migrate(kafka, tidelog, '');
    const { orders } = await tidelog.client.admin.describeTopics(['orders']);
    expect(orders?.partitions.map(({ replicas }) => replicas.length)).toEqual([3, 3, 3]);
    expect(await settingsOf(tidelog, 'orders')).toMatchObject({ 'remote.storage.enable': 'true' });
  });

  test('migrates back to Kafka', async () => {
    // Kafka rejects a topic with a setting that it does not know, so set every one of them.
    const known = await settingsOf(kafka, 'orders');
    const unknown = Object.entries(await settingsOf(tidelog, 'orders')).filter(([key]) => !(key in known));
    await tidelog.client.admin.alterConfig({ topic: 'orders' }, Object.fromEntries(unknown));
    await kafka.client.admin.deleteTopics(names);
    await migrate(tidelog, kafka, codeBlocks(page, 'Migrating back to Kafka', 'properties')[0]);
  });
});

function connect(cluster: ProcessCluster): Side {
  return { cluster: resources.use(cluster), client: resources.use(new Kafka(cluster.bootstrap)) };
}

/** Writes deleted and aborted records, a future tombstone, headers, and an old record that exceeds the size limit. */
async function writeHistory(client: Kafka): Promise<void> {
  await client.admin.createTopics(topics);
  await using producer = client.producer({ maxRequestBytes: 4_000_000 });
  await producer.send(
    'orders',
    Array.from({ length: 900 }, (_, i) => ({ value: `old ${i}`, partition: i % 3 })),
  );
  await client.admin.deleteRecords({ orders: { 0: 100 } });
  await producer.send('profiles.replica', [
    { key: 'ada', value: 'admin', headers: { origin: 'import' } },
    { key: 'bob', value: null, timestamp: Date.now() + 86_400_000 },
  ]);
  const incompressible = createHash('shake256', { outputLength: 2_000_000 }).digest();
  await producer.send('images', { value: incompressible, timestamp: Date.UTC(2020, 0) });
  await using transactional = client.producer({ transactionalId: 'checkout' });
  const aborted = transactional.transaction(async (transaction) => {
    await transaction.send('orders', { value: 'aborted', partition: 1 });
    throw new Error('declined');
  });
  await expect(aborted).rejects.toThrow('declined');
}

function follow(commands: string, source: Side, target: Side): Promise<string> {
  const { program, args } = tidelogCommand();
  const placeholders = {
    'tidelog ': `${[program, ...args].join(' ')} `,
    'old:9092': source.cluster.bootstrap,
    'new:9092': target.cluster.bootstrap,
  };
  return runShell(commands, { placeholders });
}

async function migrate(source: Side, target: Side, direction: string): Promise<void> {
  const [listMissing, compare = '', cleanUp = ''] = codeBlocks(page, 'Moving producers');
  await source.client.admin.createTopics({ __outbox: { partitions: 1 } });
  await commitAt(source, 'billing', 0.1);
  await commitAt(source, 'audit', 0.1);
  {
    using mirrorMaker = await startMirrorMaker(direction);
    await interruptCopy(mirrorMaker, source, target);
    for (const [topic, { config }] of Object.entries(topics)) {
      await poll(() => recordsOf(target, topic)).toEqual(await recordsOf(source, topic));
      expect(await settingsOf(target, topic)).toMatchObject(config);
    }
    const change = { 'segment.ms': String(Number((await settingsOf(source, 'orders'))['segment.ms']) + 1) };
    await source.client.admin.alterConfig({ topic: 'orders' }, change);
    await checkGroups(source, target);
    await poll(() => settingsOf(target, 'orders')).toMatchObject(change);
    expect(await follow(codeBlocks(page, 'Moving consumers')[0], source, target)).toContain('orders');
    expect(await follow(listMissing, source, target)).toBe('__outbox\n');
    expect(await follow(compare, source, target)).toMatch(/^(0 \d+.*\n1 .*\n2 .*\n)\1$/);
  }
  await source.client.admin.deleteTopics(['__outbox']);
  await follow(cleanUp, source, target);
  for (const { client } of [source, target])
    await poll(async () => new Set(await client.admin.listTopics())).toEqual(new Set(names));
}

/** Starts the class that `connect-mirror-maker.sh` starts. Kafka's Maven artifacts do not include its scripts. */
async function startMirrorMaker(direction: string): Promise<SupervisedProcess> {
  const [port] = await freePorts(1);
  const settings = readFileSync(join(repositoryRoot, 'deploy/mirror-maker.properties'), 'utf8')
    .replace('old:9092', kafka.cluster.bootstrap)
    .replace('new:9092', tidelog.cluster.bootstrap)
    .replace('localhost:8083', `localhost:${port}`);
  const file = join(directory, 'mirror-maker.properties');
  const fastStart = ['', 'kafka.', 'tidelog.'].map((prefix) => `${prefix}plugin.discovery = service_load\n`).join('');
  writeFileSync(file, settings + fastStart + direction);
  const flags = ['-Xmx512m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-cp', toolPath('kafka-mirror-maker')];
  return new SupervisedProcess(['java', ...flags, 'org.apache.kafka.connect.mirror.MirrorMaker', file]);
}

/** Kills MirrorMaker and a Tidelog broker while new records arrive, and waits until the copy has resumed. */
async function interruptCopy(mirrorMaker: SupervisedProcess, source: Side, target: Side): Promise<void> {
  const count = async (side: Side): Promise<number> => (await read(side, 'orders')).flat().length;
  await poll(() => target.client.admin.listTopics()).toContain('orders');
  const writer = new SteadyWriter({ kafka: source.client, topic: 'orders', partitions: 3, pauseMs: 1000 });
  try {
    await poll(() => count(target)).toBeGreaterThan(await count(source));
    mirrorMaker.kill('SIGKILL');
    const broker = tidelog.cluster.node(1);
    await broker.signal('SIGKILL');
    broker.spawn();
    await broker.ready();
    await poll(() => count(target)).toBeGreaterThan(await count(source));
  } finally {
    await writer.stop();
  }
}

/** A group that has caught up must receive no record again, and a lagging group must skip none. */
async function checkGroups(source: Side, target: Side): Promise<void> {
  await commitAt(source, 'audit', 0.8);
  await commitAt(source, 'billing', 1);
  await poll(() => consumedBy(target, 'billing')).toEqual(await consumedBy(source, 'billing'));
  await poll(async () => Math.min(...(await consumedBy(target, 'audit')))).toBeGreaterThan(0);
  const translated = await consumedBy(target, 'audit');
  for (const [partition, consumed] of (await consumedBy(source, 'audit')).entries())
    expect(translated[partition]).toBeLessThanOrEqual(consumed);
}

/** Commits the offsets of a group that has consumed the given share of each partition of `orders`. */
async function commitAt(side: Side, group: string, share: number): Promise<void> {
  const offsets = (await read(side, 'orders')).map((all) => (all[Math.ceil(all.length * share) - 1]?.offset ?? -1) + 1);
  await side.client.admin.alterConsumerGroupOffsets(group, { orders: Object.fromEntries(offsets.entries()) });
}

/** Returns the number of records before a group's offset in each partition of `orders`. */
async function consumedBy(side: Side, group: string): Promise<number[]> {
  const committed = (await side.client.admin.listConsumerGroupOffsets([group]))[group]?.['orders'];
  return (await read(side, 'orders')).map(
    (all, partition) => all.filter(({ offset }) => offset < (committed?.[partition]?.offset ?? 0)).length,
  );
}

/** Returns the committed records of each partition. */
async function read({ client }: Side, topic: string): Promise<Message[][]> {
  const partitions: Message[][] = [];
  await using consumer = client.consumer({ topics: [topic], stopAtEnd: true });
  for await (const message of consumer) (partitions[message.partition] ??= []).push(message);
  return partitions;
}

/** Returns everything about each record that a migration preserves. */
async function recordsOf(side: Side, topic: string): Promise<string[]> {
  return (await read(side, topic))
    .flat()
    .map(({ partition, timestamp, key, value, headers }) =>
      JSON.stringify([partition, timestamp, key, value?.toString('base64'), [...headers]]),
    );
}

async function settingsOf({ client }: Side, topic: string): Promise<Record<string, string | null>> {
  const entries = Object.entries(await client.admin.describeConfig({ topic }));
  return Object.fromEntries(entries.map(([key, { value }]) => [key, value]));
}
