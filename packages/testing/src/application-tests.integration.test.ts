/** Tests the features for application tests. The recipes in the README run in test/conformance. */
import { Kafka } from '@tidelog/client';
import { silentLogger } from '@tidelog/base';
import { describe, expect, test } from 'vitest';
import { createCluster, type InterceptOptions, type TestCluster } from './index.ts';
import { createNewTopics } from './new-topics.ts';

const connect = (cluster: TestCluster, clientId = 'app'): Kafka =>
  new Kafka({ brokers: cluster.bootstrap, clientId, logger: silentLogger, retryBackoffMs: 1 });
const valuesIn = async (cluster: TestCluster, topic: string): Promise<unknown[]> =>
  (await cluster.records(topic)).map(({ value }) => value);
const failureOf = (wait: Promise<unknown>): Promise<string> => wait.then(() => 'resolved', String);

describe('records', () => {
  test('are written and read as strings, JSON or bytes', async () => {
    const records = [
      { key: 'k', value: { n: 1 }, headers: { h: 'v' }, timestamp: 5, partition: 1 },
      { value: null, partition: 0 },
    ];
    await using cluster = await createCluster({ topics: { t: { partitions: 2, records } } });
    expect(await cluster.records('t')).toMatchObject([
      { partition: 0, offset: 0, key: null, value: null },
      { partition: 1, offset: 0, key: 'k', value: '{"n":1}', headers: { h: 'v' }, timestamp: 5 },
    ]);
    expect((await cluster.records('t', { format: 'json' }))[1]?.value).toEqual({ n: 1 });
    expect((await cluster.records('t', { format: 'buffer' }))[1]?.key).toEqual(Buffer.from('k'));
    await expect(cluster.records('typo')).rejects.toThrow('The topic "typo" does not exist. The cluster has t.');
  });

  test('of aborted and open transactions are hidden, and markers do not count as lag', async () => {
    await using cluster = await createCluster({ topics: { t: {} } });
    await using kafka = connect(cluster);
    const producer = kafka.producer({ transactionalId: 'id' });
    await producer.transaction((transaction) => transaction.send('t', { value: 'committed' }));
    const aborted = producer.transaction(async (transaction) => {
      await transaction.send('t', { value: 'aborted' });
      expect(await valuesIn(cluster, 't')).toEqual(['committed']);
      expect(await failureOf(cluster.waitForRecords('t', { count: 2, timeoutMs: 0 }))).toContain('an open transaction');
      throw new Error('abort');
    });
    await expect(aborted).rejects.toThrow('abort');
    await producer.transaction((transaction) => transaction.send('t', { value: 'last' }));
    expect((await cluster.waitForRecords('t', { count: 2 })).map(({ value }) => value)).toEqual(['committed', 'last']);
    await kafka.admin.alterConsumerGroupOffsets('g', { t: { 0: 5 } });
    await cluster.waitForGroup('g');
  });
});

test('a wait that times out reports the members, their positions and the latest errors', async () => {
  await using cluster = await createCluster({ topics: { t: { records: [{ value: 'a' }] } } });
  expect(await failureOf(cluster.waitForGroup('g', { timeoutMs: 0 }))).toMatch(
    /Known groups: none.\nNo client has sent a request/,
  );
  await using kafka = connect(cluster);
  const failure = cluster.intercept({ api: 'OffsetCommit', error: 'COORDINATOR_LOAD_IN_PROGRESS' });
  void kafka.consumer({ group: 'g', topics: ['t'], commitIntervalMs: 1 }).run(() => undefined);
  await expect.poll(() => failure.requests.length).toBeGreaterThan(1);
  const explanation = () => failureOf(cluster.waitForGroup('g', { timeoutMs: 0 }));
  await expect.poll(explanation).toContain('t-0: no committed offset, lag 1, assigned to "app", fetching at offset 1');
  expect(await explanation()).toContain(
    'broker 1 responded to OffsetCommit (t) from "app" with COORDINATOR_LOAD_IN_PROGRESS',
  );
  failure.remove();
  await cluster.waitForGroup('g', { members: 1 });
});

describe('intercept', () => {
  test('rejects only the selected topic of the selected client', async () => {
    await using cluster = await createCluster({ topics: { a: {}, b: {} } });
    await using kafka = connect(cluster);
    await using other = connect(cluster, 'other');
    const producer = kafka.producer();
    await Promise.all(['a', 'b'].map((topic) => producer.send(topic, { value: '1' })));
    const { requests } = cluster.intercept({ api: 'Produce', clientId: 'app', topic: 'a', error: 'INVALID_RECORD' });
    const results = await Promise.allSettled(['a', 'b'].map((topic) => producer.send(topic, { value: '2' })));
    expect(results).toMatchObject([{ reason: { code: 'INVALID_RECORD' } }, { status: 'fulfilled' }]);
    expect(requests).toEqual([{ api: 'Produce', clientId: 'app', node: 1, topics: ['a', 'b'] }]);
    await other.producer().send('a', { value: '3' });
    expect([await valuesIn(cluster, 'a'), await valuesIn(cluster, 'b')]).toEqual([
      ['1', '3'],
      ['1', '2'],
    ]);
  });

  test('applies a Fetch error to a consumer that already has a fetch session', async () => {
    await using cluster = await createCluster({ topics: { t: { records: [{ value: 'a' }] } } });
    await using kafka = connect(cluster);
    let received = 0;
    const running = failureOf(kafka.consumer({ topics: ['t'] }).run(() => void received++));
    await expect.poll(() => received).toBe(1);
    cluster.intercept({ api: 'Fetch', topic: 't', error: 'TOPIC_AUTHORIZATION_FAILED' });
    await cluster.produce('t', [{ value: 'b' }]);
    expect(await running).toMatch(/authoriz/i);
  });

  test.each([
    { effect: { delayMs: 3_600_000 }, written: ['x'] },
    { effect: { dropResponse: true }, written: ['x'] },
    { effect: { disconnect: 'after' }, written: ['x'] },
    { effect: { disconnect: 'before' }, written: [] },
  ] as const)('with $effect withholds the response and writes $written', async ({ effect, written }) => {
    await using cluster = await createCluster({ topics: { t: {} } });
    const kafka = connect(cluster);
    const { requests } = cluster.intercept({ api: 'Produce', ...effect });
    const sent = failureOf(kafka.producer().send('t', { value: 'x' }));
    await expect.poll(() => requests.length).toBeGreaterThan(0);
    await expect.poll(() => valuesIn(cluster, 't')).toEqual(written);
    kafka.cluster.close();
    expect(await sent).not.toBe('resolved');
  });

  test.each([
    [{ api: 'produce', error: 'NOT_CONTROLLER' }, 'unknown API "produce"'],
    [{ api: 'Produce', error: 'NOT_ENOUGH' }, 'unknown error "NOT_ENOUGH"'],
    [{ api: 'Produce', delay: 5 }, 'unknown intercept option "delay"'],
    [{ api: 'Produce' }, 'has no effect'],
    [{ node: 2, delayMs: 1 }, 'unknown node ID 2'],
  ])('rejects %j', async (options, message) => {
    await using cluster = await createCluster();
    expect(() => cluster.intercept(options as InterceptOptions)).toThrow(message);
  });
});

test('moves a leader to a broker that is not a replica yet', async () => {
  await using cluster = await createCluster({
    brokers: 3,
    topics: { t: { replicationFactor: 1, records: [{ value: 'a' }] } },
  });
  await using kafka = connect(cluster);
  const leader = async () => (await kafka.admin.describeTopics(['t']))['t']?.partitions[0]?.leaderId;
  const before = await leader();
  const after = await cluster.moveLeader('t');
  expect(after).not.toBe(before);
  expect(await leader()).toBe(after);
  expect(await valuesIn(cluster, 't')).toEqual(['a']);
});

describe('clock.advance', () => {
  test.each([1, 3])(
    'expires records, offsets and transactions on %i brokers without evicting anyone',
    async (brokers) => {
      const topics = { t: { records: [{ value: 'old' }] }, open: { config: { 'retention.ms': -1 } } };
      const settings = { 'offsets.retention.minutes': 10_080 };
      await using cluster = await createCluster({ brokers, topics, settings });
      await using kafka = connect(cluster);
      await kafka.admin.alterConsumerGroupOffsets('idle', { t: { 0: 1 } });
      void kafka.consumer({ group: 'live', topics: ['t'], commitIntervalMs: 1 }).run(() => undefined);
      await cluster.waitForGroup('live');
      const outcome = kafka.producer({ transactionalId: 'id' }).transaction(async (transaction) => {
        await transaction.send('open', { value: 'timed out' });
        await cluster.produce('open', [{ value: 'later' }]);
        await cluster.clock.advance({ days: 6 });
        expect(await valuesIn(cluster, 'open')).toEqual(['later']);
      });
      await expect(outcome).rejects.toMatchObject({ name: 'KafkaError' });
      expect(await valuesIn(cluster, 't')).toEqual(['old']);
      expect(await kafka.admin.committedOffsets('idle')).toEqual({ t: { 0: 1 } });
      await cluster.clock.advance({ days: 1, hours: 24 });
      expect(await valuesIn(cluster, 't')).toEqual([]);
      expect(await kafka.admin.committedOffsets('idle')).toEqual({});
      expect(await kafka.admin.committedOffsets('live')).toEqual({ t: { 0: 1 } });
    },
  );

  test('does not expire records that are produced afterward with the real time', async () => {
    await using cluster = await createCluster({ topics: { t: {} } });
    await using kafka = connect(cluster);
    await cluster.clock.advance({ days: 8 });
    await kafka.producer({ compression: 'gzip' }).send('t', { value: 'new' });
    await cluster.clock.advance({ hours: 1 });
    expect(await valuesIn(cluster, 't')).toEqual(['new']);
  });

  test('compacts the closed segments', async () => {
    const records = ['1', '2'].map((value) => ({ key: 'k', value }));
    await using cluster = await createCluster({ topics: { t: { config: { 'cleanup.policy': 'compact' }, records } } });
    await cluster.clock.advance({ days: 8 });
    await cluster.produce('t', [{ key: 'other', value: '3' }]);
    await cluster.clock.advance({ seconds: 1 });
    expect(await valuesIn(cluster, 't')).toEqual(['2', '3']);
  });
});

test('reset restores the initial state, and a producer that outlives it loses no records', async () => {
  await using cluster = await createCluster({ brokers: 3, topics: { t: { records: [{ value: 'initial' }] } } });
  await using kafka = connect(cluster);
  const producer = kafka.producer();
  await producer.send('extra', { value: 'x' });
  await producer.send('t', { value: 'before' });
  await kafka.admin.alterConsumerGroupOffsets('g', { t: { 0: 1 } });
  const producerIds = async () =>
    (await kafka.admin.describeProducers({ t: [0] }))['t']?.[0]?.map(({ producerId }) => producerId) ?? [];
  const earlierIds = await producerIds();
  await cluster.clock.advance({ hours: 5 });
  cluster.intercept({ api: 'Produce', error: 'INVALID_RECORD' });
  cluster.kill(2);
  await cluster.reset();
  expect(cluster.isRunning(2)).toBe(true);
  expect(cluster.clock.now()).toBeLessThan(Date.now() + 3_600_000);
  expect(Math.min(...(await producerIds()))).toBeGreaterThan(Math.max(...earlierIds));
  await producer.send('t', { value: 'after' });
  expect(await valuesIn(cluster, 't')).toEqual(['initial', 'after']);
  expect(await kafka.admin.listTopics()).toEqual(['t']);
  expect(await kafka.admin.listGroups()).toEqual([]);
});

test('topic creation survives a lost response, and rejects an existing topic', async () => {
  await using cluster = await createCluster();
  await using kafka = new Kafka(cluster.bootstrap);
  cluster.intercept({ api: 'CreateTopics', disconnect: 'after', times: 1 });
  await createNewTopics(kafka.admin, { t: {} });
  await expect(cluster.createTopics({ t: {} })).rejects.toMatchObject({ code: 'TOPIC_ALREADY_EXISTS' });
});

test('misspelled options are rejected', async () => {
  await using cluster = await createCluster({ topics: { t: { records: [{ value: 'a' }] } } });
  await expect(createCluster({ storage: 'file' as never })).rejects.toThrow('invalid storage "file"');
  await expect(cluster.createTopics({ u: { numPartitions: 3 } as never })).rejects.toThrow('"numPartitions"');
  await expect(cluster.records('t', { format: 'JSON' as never })).rejects.toThrow('invalid format "JSON"');
  await expect(cluster.waitForRecords('t', { cout: 5 } as never)).rejects.toThrow('unknown option "cout"');
  await expect(cluster.waitForGroup('g', { timeout: 5 } as never)).rejects.toThrow('unknown option "timeout"');
  await expect(cluster.moveCoordinator({ groupId: 'g' } as never)).rejects.toThrow('"groupId"');
  expect(() => cluster.intercept({ delayMs: -1 })).toThrow('invalid delayMs');
  expect(() => cluster.intercept({ error: 'NONE' })).toThrow('unknown error');
});

test('a timeout lists the active interceptions', async () => {
  await using cluster = await createCluster();
  cluster.intercept({ api: 'Produce', dropResponse: true });
  const failure = await failureOf(cluster.waitForRecords('t', { timeoutMs: 0 }));
  expect(failure).toContain('{"api":"Produce","dropResponse":true} matched 0 requests');
});

test("the kit's own requests wait like any other call", async () => {
  const cluster = await createCluster();
  cluster.kill(1);
  const calls = [cluster.produce('t', [{ value: 'a' }]), cluster.createTopics({ u: {} }), cluster.rebalance('g')];
  const failures = Promise.all(calls.map(failureOf));
  await cluster.close();
  for (const failure of await failures) expect(failure).toContain('the cluster was closed while waiting for');
});
