/**
 * The contents of a format fixture: for each feature that persists anything, how to use it and how to check the result
 * through the public APIs. The checks run against every committed fixture, so do not change what they expect.
 * Skip the check of a new feature for the fixtures that are older than it.
 */
import { double, string, topic, type Kafka } from '@tidelog/client';
import { must } from '@tidelog/base';
import { offsetGapsFeature } from '@tidelog/protocol';
import { gapBatches, sparseBatch } from '@tidelog/protocol/testing';
import { produceBatches } from '@tidelog/testing/internal';
import { expect } from 'vitest';
import { eventually, numbers, smallSegments } from './backed-up-cluster.ts';
import { dayMs, type FixtureNode } from './fixture-node.ts';
import { register, send } from './registry-requests.ts';

/** `name` is the name of the feature's topic, and of its group, user or other resource. */
interface Feature {
  write(node: FixtureNode, name: string): Promise<void>;
  check(node: FixtureNode, name: string): Promise<void>;
}

async function produce(kafka: Kafka, name: string, values: readonly string[]): Promise<void> {
  await using producer = kafka.producer();
  for (const value of values) await producer.send(name, { key: value, value });
}

async function consume(kafka: Kafka, name: string, group: { group?: string; protocol?: 'classic' | 'consumer' } = {}) {
  await using consumer = kafka.consumer({ topics: [name], stopAtEnd: true, ...group });
  return await Array.fromAsync(consumer, ({ value }) => String(value));
}

const codecs = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const;

const compression: Feature = {
  async write({ kafka }, name) {
    await kafka.admin.createTopics({ [name]: {} });
    for (const codec of codecs) {
      await using producer = kafka.producer({ compression: codec });
      await producer.send(name, { value: codec.repeat(300) });
    }
  },
  async check({ kafka }, name) {
    expect(await consume(kafka, name)).toEqual(codecs.map((codec) => codec.repeat(300)));
    // Each codec was written by another idempotent producer.
    const producers = await kafka.admin.describeProducers({ [name]: [0] });
    expect(producers[name]?.[0]).toMatchObject(codecs.map(() => ({ lastSequence: 0 })));
  },
};

const compaction: Feature = {
  async write({ kafka }, name) {
    const config = { 'cleanup.policy': 'compact', 'internal.segment.bytes': 300, 'min.cleanable.dirty.ratio': 0 };
    await kafka.admin.createTopics({ [name]: { config } });
    await produce(kafka, name, ['a', 'b', 'a', 'c', 'd', 'e']);
    await eventually(() => consume(kafka, name)).toEqual(['b', 'a', 'c', 'd', 'e']);
  },
  async check({ kafka }, name) {
    // The backup can have the segment from before the compaction.
    await eventually(() => consume(kafka, name)).toEqual(['b', 'a', 'c', 'd', 'e']);
  },
};

const tiering: Feature = {
  async write({ kafka, disk }, name) {
    await kafka.admin.createTopics({ [name]: { config: smallSegments } });
    await produce(kafka, name, ['0', '1']);
    await abort(kafka, name);
    await produce(kafka, name, numbers(2, 7));
    await kafka.admin.deleteRecords({ [name]: { 0: 1 } });
    await eventually(() => disk.list(`/data/${name}-0`)).not.toContain('00000000000000000000.log');
  },
  async check({ kafka }, name) {
    expect(await consume(kafka, name)).toEqual(numbers(1, 7));
  },
};

const gaps: Feature = {
  async write({ kafka }, name) {
    if (!(await supportsGaps(kafka))) return;
    await kafka.admin.createTopics({ [name]: { config: { 'message.offset.gaps.enable': true, 'retention.ms': -1 } } });
    await produceBatches(kafka, name, [...gapBatches(100), sparseBatch({ 3: 'a', 50: 'b' }), ...gapBatches(9)]);
  },
  async check({ kafka }, name) {
    if (!(await supportsGaps(kafka))) return;
    await using consumer = kafka.consumer({ topics: [name], stopAtEnd: true });
    expect(await Array.fromAsync(consumer, ({ offset }) => offset)).toEqual([103, 150]);
  },
};

async function supportsGaps({ admin }: Kafka): Promise<boolean> {
  return (await admin.describeFeatures())[offsetGapsFeature]?.level === 1;
}

async function abort(kafka: Kafka, name: string): Promise<void> {
  await using producer = kafka.producer({ transactionalId: name });
  const aborted = producer.transaction(async (transaction) => {
    await transaction.send(name, { value: 'aborted' });
    throw new Error('abort');
  });
  await expect(aborted).rejects.toThrow('abort');
}

const transactions: Feature = {
  async write({ kafka, disposed }, name) {
    await kafka.admin.createTopics({ [name]: {} });
    await abort(kafka, name);
    const producer = kafka.producer({ transactionalId: name, transactionTimeoutMs: dayMs });
    await producer.transaction((transaction) => transaction.send(name, { value: 'committed' }));
    await new Promise((resolve, reject) => {
      producer
        .transaction(async (transaction) => {
          resolve(await transaction.send(name, { value: 'open' }));
          await disposed;
        })
        .catch(reject);
    });
    await produce(kafka, name, ['later']);
  },
  async check({ kafka }, name) {
    await kafka.admin.fenceProducers([name]);
    await eventually(() => consume(kafka, name)).toEqual(['committed', 'later']);
  },
};

const groups: Feature = {
  async write({ kafka }, name) {
    await kafka.admin.createTopics({ [name]: {} });
    await kafka.admin.alterConfig({ group: name }, { 'share.auto.offset.reset': 'earliest' });
    await produce(kafka, name, ['consumed']);
    for (const protocol of ['classic', 'consumer'] as const)
      await consume(kafka, name, { group: `${name}-${protocol}`, protocol });
    await acceptNext(kafka, name);
    await produce(kafka, name, ['new']);
  },
  async check({ kafka }, name) {
    for (const protocol of ['classic', 'consumer'] as const)
      expect(await consume(kafka, name, { group: `${name}-${protocol}`, protocol })).toEqual(['new']);
    expect(await acceptNext(kafka, name)).toBe('new');
  },
};

async function acceptNext(kafka: Kafka, name: string): Promise<string | undefined> {
  await using consumer = kafka.shareConsumer({ group: name, topics: [name] });
  for await (const message of consumer) {
    await message.accept();
    return String(message.value);
  }
  return undefined;
}

const transform: Feature = {
  async write({ kafka }, name) {
    await kafka.admin.createTopics({ [name]: {} });
    await increment(kafka, name);
  },
  async check({ kafka }, name) {
    expect(await increment(kafka, name)).toBe(2);
  },
};

/** Sends a record through a transform that counts its input, and returns the count. */
async function increment(kafka: Kafka, name: string): Promise<number> {
  await produce(kafka, name, ['input']);
  await using producer = kafka.producer({ transactionalId: name });
  await using consumer = kafka.consumer({ group: name, topics: [name], stopAtEnd: true });
  let count = 0;
  await consumer.transform(
    producer,
    (batch, _, state) => {
      count = (state.get('count') ?? 0) + [...batch].length;
      state.set('count', count);
    },
    { state: topic(`${name}-state`, { key: string, value: double }) },
  );
  return count;
}

const queue: Feature = {
  async write({ kafka }, name) {
    const jobs = kafka.queue<string>(name, { attempts: 1 });
    await jobs.setLimits({ concurrency: 7 });
    await jobs.setRetention('completed', { count: 5 });
    await jobs.schedule('daily', 'daily', { everyMs: dayMs });
    await jobs.add('delayed', { id: 'delayed', delayMs: dayMs });
    await jobs.addBulk(['completed', 'dead'].map((value) => ({ value, id: value })));
    {
      await using _ = jobs.work(({ id }) => (id === 'dead' ? Promise.reject('failure') : 'result'));
      await eventually(() => jobs.describe()).toMatchObject({ waiting: 0, active: 0, dead: 1 });
    }
    await jobs.pause();
    await jobs.addBulk(['waiting', 'canceled'].map((value) => ({ value, id: value, priority: 2 })));
    await jobs.cancel('canceled');
  },
  async check({ kafka }, name) {
    const jobs = kafka.queue<string>(name);
    const settings = { isPaused: true, limits: { concurrency: 7 } };
    expect(await jobs.listSchedules()).toMatchObject({ schedules: [{ id: 'daily', everyMs: dayMs }] });
    expect(await jobs.describe()).toMatchObject({ ...settings, waiting: 1, delayed: 1, dead: 1 });
    expect(await jobs.get('completed')).toMatchObject({ returnValue: 'result' });
    expect(await jobs.get('dead')).toMatchObject({ value: 'dead', error: 'failure' });
    expect(await jobs.get('waiting')).toMatchObject({ value: 'waiting', priority: 2 });
  },
};

const otherSchemas = { JSON: '{"type":"string"}', PROTOBUF: 'syntax = "proto3"; message M { string text = 1; }' };

/** Returns the body of a registry response. Retries while the registry is loading its topic. */
async function call(url: string, line: string, request?: object): Promise<unknown> {
  const { status, body } = await send(url, line, request && { body: JSON.stringify(request) });
  return status === 503 ? call(url, line, request) : body;
}

const registry: Feature = {
  async write({ registryUrl: url }, name) {
    await register(url, name);
    for (const [schemaType, schema] of Object.entries(otherSchemas))
      await register(url, `${name}-${schemaType}`, { schemaType, schema });
    await call(url, `PUT /config/${name}-value`, { compatibility: 'FULL' });
    await call(url, `PUT /mode/${name}-value`, { mode: 'READONLY' });
  },
  async check({ registryUrl: url }, name) {
    expect(await call(url, 'GET /schemas/ids/1')).toMatchObject({ schema: expect.stringContaining(name) });
    // A lookup by content fails if the stored fingerprint is no longer the one that the registry computes.
    for (const [schemaType, schema] of Object.entries(otherSchemas)) {
      const found = await call(url, `POST /subjects/${name}-${schemaType}-value`, { schemaType, schema });
      expect(found).toMatchObject({ schemaType, version: 1 });
    }
    expect(await call(url, `GET /config/${name}-value`)).toMatchObject({ compatibilityLevel: 'FULL' });
    expect(await call(url, `GET /mode/${name}-value`)).toEqual({ mode: 'READONLY' });
  },
};

const aclOf = (name: string) =>
  ({ principal: `User:${name}`, operation: 'READ', resourceType: 'TOPIC', resourceName: 'tiering' }) as const;

const security: Feature = {
  async write(node, name) {
    const { admin } = node.kafka;
    await admin.alterUserScramCredentials({ admin: { password: 'fixture' }, [name]: { password: 'fixture' } });
    await admin.createAcls([aclOf(name)]);
    await eventually(() => admin.describeAcls(aclOf(name))).toHaveLength(1);
    await using user = node.connectAs({ username: name, password: 'fixture' });
    await user.admin.createDelegationToken();
  },
  async check(node, name) {
    expect(await node.kafka.admin.describeAcls()).toMatchObject([aclOf(name)]);
    await using user = node.connectAs({ username: name, password: 'fixture' });
    const { tokenId, hmac } = must((await user.admin.describeDelegationToken())[0]);
    await using delegate = node.connectAs({ username: tokenId, password: hmac, isToken: true });
    expect(await delegate.admin.listTopics()).toEqual(['tiering']);
  },
};

const configs: Feature = {
  async write({ kafka: { admin } }, name) {
    await admin.alterConfig({ broker: null }, { 'message.max.bytes': 500_000 });
    await admin.alterClientQuotas({ user: name }, { producer_byte_rate: 1000 });
  },
  async check({ kafka: { admin } }, name) {
    expect(await admin.describeConfig({ topic: 'compaction' })).toMatchObject({
      'cleanup.policy': { value: 'compact' },
      'max.message.bytes': { value: '500000' },
    });
    expect(await admin.describeClientQuotas({ user: name })).toMatchObject([{ quotas: { producer_byte_rate: 1000 } }]);
  },
};

const journal: Feature = {
  async write(node, name) {
    // A clean shutdown writes all checkpoints, summaries and producer snapshots.
    await node.stop();
    await node.start();
    await node.kafka.admin.createTopics({ [name]: { partitions: 2 } });
    await using producer = node.kafka.producer();
    // The journal takes a sync only if several segments need one, and each has been synced before.
    for (const value of ['synced', 'synced', 'journaled'])
      await producer.send(
        name,
        [0, 1].map((partition) => ({ partition, value })),
      );
  },
  async check({ kafka }, name) {
    expect((await consume(kafka, name)).filter((value) => value === 'journaled')).toHaveLength(2);
  },
};

const features = {
  security,
  configs,
  registry,
  compression,
  compaction,
  tiering,
  gaps,
  groups,
  transform,
  queue,
  transactions,
  journal,
};

/** Uses every feature and waits for the backup. `suffix` distinguishes the names from those of an earlier call. */
export async function writeContents(node: FixtureNode, suffix = ''): Promise<void> {
  for (const [name, feature] of Object.entries(features)) await feature.write(node, name + suffix);
  await node.backedUp();
}

export async function checkContents(node: FixtureNode): Promise<void> {
  for (const [name, feature] of Object.entries(features)) await feature.check(node, name);
}
