import { once } from 'node:events';
import { createServer } from 'node:net';
import { Kafka, routeTo } from '@tidelog/client';
import { Chunks, createNodeWorld, must, Scheduler, schemaRegistryTopic, silentLogger } from '@tidelog/base';
import { buildBatch, ConditionalAppend, ErrorCode, type RequestInputOf } from '@tidelog/protocol';
import { TopicStore } from '@tidelog/registry';
import { createCluster, freePorts, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { register, registration, send } from '../testing/registry-requests.ts';

const pollOptions = { timeout: 60_000, interval: 10 };

async function partitionOf(kafka: Kafka) {
  await kafka.cluster.connect({ topics: [schemaRegistryTopic] });
  const { topicId, partitions } = await kafka.cluster.topicMetadata(schemaRegistryTopic);
  return { topicId, ...must(partitions[0]) };
}

describe.concurrent('three brokers', () => {
  test('concurrent registrations get unique IDs while the leader moves', async () => {
    await using cluster = await createCluster({ brokers: 3, schemaRegistry: true });
    const urls = cluster.schemaRegistryUrls;
    await register(cluster.schemaRegistryUrl, 'first');
    const names = new Map<number, string>();
    for (let round = 0; round < 4; round++) {
      const shared = urls.map((url) => register(url, `shared${round}`));
      const own = urls.flatMap((url, broker) =>
        [0, 1, 2].map(async (index) => {
          const name = `s${round}_${broker}_${index}`;
          names.set(await register(url, name), name);
        }),
      );
      await Promise.race(own);
      await Promise.all([cluster.moveLeader(schemaRegistryTopic), ...own]);
      const ids = await Promise.all(shared);
      expect(new Set(ids).size).toBe(1);
      names.set(must(ids[0]), `shared${round}`);
    }
    expect(names.size).toBe(40);
    for (const url of urls) {
      for (const [id, name] of names)
        expect((await send(url, `GET /schemas/ids/${id}`)).body.schema).toContain(`"${name}"`);
    }
  });

  test('while the partition is offline, known IDs are served and everything else gets status 503', async () => {
    const settings = { 'offsets.topic.replication.factor': 1 };
    await using cluster = await createCluster({ brokers: 3, schemaRegistry: true, settings });
    await send(cluster.schemaRegistryUrl, 'GET /subjects');
    await using kafka = new Kafka({ brokers: cluster.bootstrap, logger: silentLogger });
    const { leaderId } = await partitionOf(kafka);
    const url = must(cluster.schemaRegistryUrls[leaderId % 3]);
    const id = await register(url, 'known');
    await send(url, 'GET /subjects');
    cluster.kill(leaderId);
    const lines = [`GET /schemas/ids/${id}`, `GET /schemas/ids/${id + 1}`, 'GET /subjects/other/versions'];
    expect(await Promise.all(lines.map(async (line) => (await send(url, line)).status))).toEqual([200, 503, 503]);
    await cluster.restart(leaderId);
    expect(await register(url, 'known')).toBe(id);
  });

  test('an unclean election skips the IDs that the new leader lacks', async ({ expect }) => {
    const settings = { 'offsets.topic.replication.factor': 2, 'transaction.state.log.min.isr': 1 };
    await using cluster = await createCluster({ brokers: 3, schemaRegistry: true, settings });
    await register(cluster.schemaRegistryUrl, 'kept');
    await using kafka = new Kafka({ brokers: cluster.bootstrap, logger: silentLogger, retryBackoffMs: 5 });
    const { leaderId: leader, replicas } = await partitionOf(kafka);
    const follower = must(replicas.find((id) => id !== leader));
    const url = must(cluster.schemaRegistryUrls[6 - leader - follower - 1]);
    await cluster.stop(follower);
    const lost = await register(url, 'lost');
    cluster.kill(leader);
    await cluster.restart(follower);
    const elect = async (): Promise<number> => {
      await kafka.admin.electLeaders('unclean', { partitions: { [schemaRegistryTopic]: [0] } }).catch(() => undefined);
      return (await partitionOf(kafka)).leaderId;
    };
    await expect.poll(elect, pollOptions).toBe(follower);
    expect(await register(must(cluster.schemaRegistryUrls[follower - 1]), 'next')).toBeGreaterThan(lost + 10_000);
    expect(await register(url, 'last')).toBeGreaterThan(lost + 10_000);
    expect((await send(url, 'GET /subjects')).body).toEqual(['kept-value', 'last-value', 'next-value']);
  });
});

test('a broker that cannot open the listener keeps running, and reports a health finding', async () => {
  const [port, httpPort] = await freePorts(2);
  await using squatter = createServer().listen(port, '127.0.0.1');
  await once(squatter, 'listening');
  const url = `http://127.0.0.1:${httpPort}`;
  const settings = { 'schema.registry.listeners': `http://127.0.0.1:${port}`, 'http.listeners': url };
  await using _ = await createCluster({ settings: { ...settings, 'health.stall.ms': 6000 } });
  const readiness = async (): Promise<unknown> => await (await fetch(`${url}/readyz`)).json();
  const warning = expect.stringContaining('Broker 1 cannot serve the schema registry');
  await expect.poll(readiness, pollOptions).toEqual({ status: 'ready', warnings: expect.arrayContaining([warning]) });
});

describe('one broker', () => {
  let cluster: TestCluster;
  let kafka: Kafka;
  let url: string;
  let metricsUrl: string;

  beforeAll(async () => {
    metricsUrl = `http://127.0.0.1:${(await freePorts(1))[0]}`;
    cluster = await createCluster({ schemaRegistry: true, settings: { 'http.listeners': metricsUrl } });
    kafka = new Kafka({ brokers: cluster.bootstrap, clientId: '__admin_client', logger: silentLogger });
    url = cluster.schemaRegistryUrl;
  });

  afterAll(async () => {
    await kafka.close();
    await cluster.close();
  });

  const scrape = async (): Promise<string> => await (await fetch(`${metricsUrl}/metrics`)).text();

  test('a failed load is retried, and a registry without a topic is not reported as out of sync', async () => {
    onTestFinished(() => void vi.restoreAllMocks());
    vi.spyOn(TopicStore.prototype, 'subscribe').mockImplementationOnce(() => must(undefined));
    expect((await send(url, 'GET /')).status).toBe(503);
    expect((await send(url, 'GET /')).status).toBe(200);
    expect(await scrape()).not.toContain('tidelog_schema_registry_in_sync 0');
  });

  test('a client cannot take the name of the topic, and the broker loads it as soon as it exists', async () => {
    await expect(kafka.admin.createTopics({ [schemaRegistryTopic]: {} })).rejects.toThrow('cleanup.policy=compact');
    // Another broker's request would create the topic like this.
    await kafka.cluster.topicMetadata(schemaRegistryTopic, { create: true });
    await expect.poll(scrape, pollOptions).toContain('tidelog_schema_registry_in_sync 1');
    expect(await send(url, 'GET /subjects')).toEqual({ status: 200, body: [] });
    expect(await send(url, 'GET /schemas/ids/1')).toMatchObject({ status: 404, body: { error_code: 40403 } });
    expect(await register(url, 'orders')).toBe(1);
  });

  test('the topic cannot be written, deleted, truncated, extended or given time retention', async () => {
    const { admin } = kafka;
    const results = await Promise.allSettled([
      kafka.producer().send(schemaRegistryTopic, { key: 'k', value: 'v' }),
      admin.deleteTopics([schemaRegistryTopic]),
      admin.deleteRecords({ [schemaRegistryTopic]: { 0: 1 } }),
      admin.createPartitions({ [schemaRegistryTopic]: 2 }),
      admin.alterConfig({ topic: schemaRegistryTopic }, { 'cleanup.policy': 'delete' }),
    ]);
    const invalidTopic = expect.stringContaining('INVALID_TOPIC_EXCEPTION');
    expect(results.map((result) => result.status === 'rejected' && `${result.reason.code} ${result.reason}`)).toEqual([
      invalidTopic,
      expect.stringContaining('cannot be deleted'),
      invalidTopic,
      expect.stringContaining(schemaRegistryTopic),
      expect.stringContaining('must have cleanup.policy=compact'),
    ]);
  });

  test('the leader appends only for a writer that has read the whole log', async () => {
    await cluster.restart(1);
    await register(url, 'in_a_later_epoch');
    const { topicId, leaderEpoch } = await partitionOf(kafka);
    const end = must(
      (await kafka.admin.listOffsets({ [schemaRegistryTopic]: { 0: 'latest' } }))[schemaRegistryTopic]?.[0],
    );
    const append = async (changes: Partial<RequestInputOf<typeof ConditionalAppend>>, producerId = -1) => {
      const records = [{ key: Buffer.from('["test"]'), value: null, timestamp: Date.now() }];
      const condition = { topicId, expectedOffset: end, lastEpoch: leaderEpoch, schemaIdFloor: 2 ** 31, ...changes };
      const request = { ...condition, timeoutMs: 60_000, records: Chunks.of(buildBatch({ records, producerId })) };
      const { errorCode, isConflict } = await kafka.cluster.request(routeTo.broker(1), ConditionalAppend, request);
      return errorCode === ErrorCode.NONE ? !isConflict : errorCode;
    };
    const stale = [
      { expectedOffset: end - 1 },
      { lastEpoch: 0 },
      { topicId: cluster.clusterId },
      { schemaIdFloor: -1 },
    ];
    expect(await Promise.all(stale.map((changes) => append(changes)))).toEqual([false, false, false, false]);
    expect(await append({}, 7)).toBe(ErrorCode.INVALID_RECORD);
    expect(await Promise.all([append({}), append({})])).toEqual([true, false]);
  });

  test('a website cannot reach the registry through a browser', async () => {
    const post = async (headers: Record<string, string>): Promise<unknown> =>
      (await send(url, 'POST /subjects/forged/versions', { headers, body: registration('forged') })).status;
    expect(await post({ origin: 'https://evil.example', 'content-type': 'application/json' })).toBe(403);
    expect(await post({ host: 'rebound.example' })).toBe(403);
    expect(await post({ 'content-type': 'text/plain; x=application/json' })).toBe(415);
    expect(await post({ 'content-type': 'application/x-www-form-urlencoded' })).toBe(415);
    expect((await send(url, 'GET /subjects')).body).not.toContain('forged');
  });

  test('a large schema is stored, and a larger request gets status 413', async () => {
    const schema = JSON.stringify({ type: 'fixed', name: 'large', size: 1, doc: '\\'.repeat(500_000) });
    expect((await send(url, 'POST /subjects/large/versions', { body: JSON.stringify({ schema }) })).status).toBe(200);
    const headers = { connection: 'keep-alive' };
    expect((await send(url, 'POST /subjects/large/versions', { headers, body: ' '.repeat(5_000_000) })).status).toBe(
      413,
    );
  });

  test('a restarted broker loads the registry without a request, and reports its metrics', async () => {
    await cluster.restart(1);
    await expect.poll(scrape, pollOptions).toContain('tidelog_schema_registry_in_sync 1');
    await send(url, 'GET /unknown');
    expect((await scrape()).match(/^tidelog_schema_registry_(requests|subjects|schemas).*/gm)?.sort()).toEqual([
      'tidelog_schema_registry_requests_total{status="200"} 0',
      'tidelog_schema_registry_requests_total{status="404"} 1',
      'tidelog_schema_registry_requests_total{status="500"} 0',
      'tidelog_schema_registry_requests_total{status="503"} 0',
      'tidelog_schema_registry_schemas 3',
      'tidelog_schema_registry_subjects 3',
    ]);
    // The health model warns about every limit that has this gauge.
    expect(await scrape()).toContain('tidelog_state_schema_registry_max_bytes 67108864');
    expect(await (await fetch(`${metricsUrl}/readyz`)).json()).toEqual({ status: 'ready' });
  });

  test('the store yields while it loads and while it encodes a large batch, and bounds its table', async () => {
    const real = createNodeWorld();
    let spent = 0;
    let steps = 0;
    let highest = 0;
    const world = { ...real, clock: { wall: Date.now, monotonic: () => real.clock.monotonic() + spent } };
    const scheduler = Scheduler.of(world);
    const yieldNow = scheduler.yield.bind(scheduler);
    onTestFinished(() => void vi.restoreAllMocks());
    vi.spyOn(scheduler, 'yield').mockImplementation(() => yieldNow().then(() => void (steps = 0)));
    const slowly = <Value>(value: Value): Value => (spent++, (highest = Math.max(highest, ++steps)), value);
    const records = Array.from({ length: 50 }, (_, index) => ({
      key: `["test",${index}]`,
      get value(): string {
        return slowly('{"owner":""}');
      },
    }));
    const table = vi.spyOn(Kafka.prototype, 'table');
    for (const batch of [records, records.slice(0, 1)]) {
      const store = new TopicStore({ world, logger: silentLogger, brokers: cluster.bootstrap, idFloor: () => 2 ** 31 });
      onTestFinished(() => store.close());
      expect(await store.append(batch, await store.sync())).toBe(true);
      vi.spyOn(Object.getPrototypeOf(await table.mock.results[0]?.value), 'has').mockImplementation(() => slowly(true));
    }
    expect(highest).toBeLessThan(20);
    expect(table.mock.lastCall?.[1]?.maxBytes).toBeLessThan(Infinity);
  });
});
