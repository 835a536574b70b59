/**
 * Tests the client with wrong or missing broker responses, and with topics that are deleted while in use. Records may
 * be delayed but must arrive exactly once.
 */
import { connect } from 'node:net';
import { createNodeWorld, silentLogger, type OpenStream } from '@tidelog/base';
import { createLoopWorld } from '@tidelog/base/testing';
import { ErrorCode, Fetch, OffsetFetch, OffsetForLeaderEpoch, type Api, type ResponseOf } from '@tidelog/protocol';
import { expect, test, vi } from 'vitest';
import { parseBrokers } from './bootstrap.ts';
import { Cluster } from './cluster/cluster.ts';
import type { RequestEvent } from './cluster/request-event.ts';
import { Consumer } from './consumer/consumer.ts';
import { Kafka } from './kafka.ts';
import { shareCluster } from './testing/shared-cluster.ts';

const shared = shareCluster({ brokers: 3 });

const ten = Array.from({ length: 10 }, (_, i) => ({ value: String(i) }));

/** A Cluster that returns an error for the first OffsetFetch requests. */
class StaleEpochCluster extends Cluster {
  rejections = 3;
  errorCode: number = ErrorCode.NONE;

  override async requestOnce<A extends Api>(
    ...args: Parameters<typeof Cluster.prototype.requestOnce<A>>
  ): Promise<ResponseOf<A>> {
    const response = await super.requestOnce<A>(...args);
    if (args[1].name !== OffsetFetch.name || this.rejections === 0) return response;
    this.rejections--;
    const { groups } = response as ResponseOf<typeof OffsetFetch>;
    const stale = groups.map((group) => ({ ...group, errorCode: this.errorCode, topics: [] }));
    return Object.assign(response as object, { groups: stale }) as ResponseOf<A>;
  }
}

const staleMemberErrors = ['STALE_MEMBER_EPOCH', 'ILLEGAL_GENERATION', 'UNKNOWN_MEMBER_ID'] as const;

test.each(staleMemberErrors)('retries OffsetFetch after %s instead of resetting the offset', async (name) => {
  const { kafka, servers } = shared;
  await kafka.admin.createTopics({ [name]: {} });
  await kafka.producer().send(name, ten);
  await kafka.admin.alterConsumerGroupOffsets(name, { [name]: { 0: 8 } });
  const common = { world: createNodeWorld(), logger: silentLogger, clientId: 'stale' };
  await using cluster = new StaleEpochCluster({ ...common, bootstrap: parseBrokers(servers.bootstrap) });
  cluster.errorCode = ErrorCode[name];
  const options = { group: name, topics: [name], stopAtEnd: true };
  await using consumer = new Consumer(cluster, options, () => undefined);
  const seen: string[] = [];
  for await (const { value } of consumer) seen.push(String(value));
  expect([cluster.rejections, seen]).toEqual([0, ['8', '9']]);
});

/** Simulates a newly elected leader: its first Fetch response reports a high watermark of 0. */
class NewLeaderCluster extends Cluster {
  #responses = 0;

  override async requestOnce<A extends Api>(
    ...args: Parameters<typeof Cluster.prototype.requestOnce<A>>
  ): Promise<ResponseOf<A>> {
    const response = await super.requestOnce<A>(...args);
    if (args[1].name !== Fetch.name || this.#responses++ > 0) return response;
    for (const partition of (response as ResponseOf<typeof Fetch>).responses.flatMap(({ partitions }) => partitions)) {
      Object.assign(partition, { highWatermark: 0, lastStableOffset: 0, records: null });
    }
    return response;
  }
}

test('stopAtEnd reads all records when a new leader first reports a stale high watermark', async () => {
  const { kafka, servers } = shared;
  await kafka.admin.createTopics({ young: {} });
  await kafka.producer().send('young', ten);
  const common = { world: createNodeWorld(), logger: silentLogger, clientId: 'young' };
  await using cluster = new NewLeaderCluster({ ...common, bootstrap: parseBrokers(servers.bootstrap) });
  await using consumer = new Consumer(cluster, { topics: ['young'], stopAtEnd: true }, () => undefined);
  const seen: string[] = [];
  for await (const { value } of consumer) seen.push(String(value));
  expect(seen).toEqual(ten.map(({ value }) => value));
});

/** A Cluster that returns UNKNOWN_TOPIC_OR_PARTITION for the first OffsetForLeaderEpoch requests. */
class UnknownTopicCluster extends Cluster {
  rejections = 5;

  override async requestOnce<A extends Api>(
    ...args: Parameters<typeof Cluster.prototype.requestOnce<A>>
  ): Promise<ResponseOf<A>> {
    const response = await super.requestOnce<A>(...args);
    if (args[1].name !== OffsetForLeaderEpoch.name || this.rejections === 0) return response;
    this.rejections--;
    const { topics } = response as ResponseOf<typeof OffsetForLeaderEpoch>;
    for (const one of topics.flatMap(({ partitions }) => partitions)) {
      Object.assign(one, { errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION });
    }
    return response;
  }
}

test('refreshes metadata before retrying a failed position validation', async () => {
  const { kafka, servers } = shared;
  await kafka.admin.createTopics({ unchecked: {} });
  const sent: string[] = [];
  const requestListener = { onSent: ({ api }: RequestEvent): void => void sent.push(api.name) };
  const common = { world: createNodeWorld(), logger: silentLogger, clientId: 'deaf', requestListener };
  await using cluster = new UnknownTopicCluster({ ...common, bootstrap: parseBrokers(servers.bootstrap) });
  await using consumer = new Consumer(cluster, { topics: ['unchecked'] }, () => undefined);
  const seen: string[] = [];
  await kafka.producer().send('unchecked', { value: 'a' });
  for await (const { value } of consumer) {
    if (seen.push(String(value)) === 2) break;
    await kafka.producer().send('unchecked', { value: 'b' });
  }
  expect([seen, cluster.rejections]).toEqual([['a', 'b'], 0]);
  const checks = sent.filter((name) => name === 'OffsetForLeaderEpoch' || name === 'Metadata').join(' ');
  expect(checks).not.toContain('OffsetForLeaderEpoch OffsetForLeaderEpoch');
});

test('a consumer group reads a deleted and recreated topic from the beginning', async () => {
  const { kafka } = shared;
  const produce = async (prefix: string): Promise<void> => {
    await kafka.admin.createTopics({ renewed: { partitions: 2 } });
    await kafka.producer().send(
      'renewed',
      [0, 1].map((partition) => ({ partition, value: `${prefix}${partition}` })),
    );
  };
  await produce('old');
  const seen = new Set<string>();
  const consumer = kafka.consumer({ group: 'renewed', topics: ['renewed'], commitIntervalMs: 100 });
  const running = consumer.run(({ value }) => seen.add(String(value)));
  await expect.poll(() => seen.size, { timeout: 60_000 }).toBe(2);
  await expect.poll(() => consumer.lag().map(({ committed }) => committed), { timeout: 60_000 }).toEqual([1, 1]);
  await kafka.admin.deleteTopics(['renewed']);
  await produce('new');
  await expect.poll(() => [...seen].sort(), { timeout: 60_000 }).toEqual(['new0', 'new1', 'old0', 'old1']);
  await consumer.close();
  await running;
});

test.each([
  ['without a group', {}],
  ['in a classic group', { group: 'classic', protocol: 'classic' }],
] as const)('reads a recreated topic from the beginning even if it is longer: %s', async (name, options) => {
  const { kafka } = shared;
  const topic = name.replaceAll(' ', '-');
  await kafka.admin.createTopics({ [topic]: {} });
  await kafka.producer().send(topic, [{ value: 'a' }, { value: 'b' }]);
  const seen: string[] = [];
  const consumer = kafka.consumer({ topics: [topic], ...options });
  const running = consumer.run(({ value }) => void seen.push(String(value)));
  await expect.poll(() => seen, { timeout: 60_000 }).toEqual(['a', 'b']);
  consumer.pause(topic);
  await kafka.admin.deleteTopics([topic]);
  await kafka.admin.createTopics({ [topic]: {} });
  await kafka.producer().send(topic, ten);
  consumer.resume(topic);
  await expect.poll(() => seen.slice(2).join(''), { timeout: 60_000 }).toBe('0123456789');
  await consumer.close();
  await running;
});

test('producers and consumers wait for a leaderless partition to get a leader', async () => {
  const { kafka, servers } = shared;
  await kafka.admin.createTopics({ leaderless: { assignment: [[3]] } });
  await kafka.producer().send('leaderless', { value: 'before' });
  servers.kill(3);
  const leader = async () => (await kafka.admin.describeTopics(['leaderless']))['leaderless']?.partitions[0]?.leaderId;
  await expect.poll(leader, { timeout: 60_000 }).toBe(-1);
  const sent = kafka.producer().send('leaderless', { value: 'after' });
  const seen: string[] = [];
  const reading = (async () => {
    for await (const { value } of kafka.consumer({ topics: ['leaderless'] }))
      if (seen.push(String(value)) === 2) return;
  })();
  await servers.restart(3);
  expect(await sent).toMatchObject({ offset: 1 });
  await reading;
  expect(seen).toEqual(['before', 'after']);
});

test('a leaderless partition does not block reading from a newly added partition', async () => {
  const { kafka, servers } = shared;
  await kafka.admin.createTopics({ mixed: { assignment: [[1], [3]] } });
  await kafka.producer().send('mixed', { partition: 0, value: 'a' });
  servers.kill(3);
  const leader = async () => (await kafka.admin.describeTopics(['mixed']))['mixed']?.partitions[1]?.leaderId;
  await expect.poll(leader, { timeout: 60_000 }).toBe(-1);
  await using patient = new Kafka({ brokers: servers.bootstrap, timeoutMs: 600_000 });
  const seen: string[] = [];
  const running = patient.consumer({ topics: ['mixed'] }).run(({ value }) => void seen.push(String(value)));
  await expect.poll(() => seen, { timeout: 60_000 }).toEqual(['a']);
  await kafka.admin.createPartitions({ mixed: 3 });
  await kafka.producer().send('mixed', { partition: 2, value: 'b' });
  await expect.poll(() => seen, { timeout: 60_000 }).toEqual(['a', 'b']);
  await patient.close();
  await running;
  await servers.restart(3);
});

test('a leaderless partition does not delay a transactional offset commit without topic IDs', async () => {
  const { kafka, servers } = shared;
  await kafka.admin.createTopics({ halved: { assignment: [[1], [3]] } });
  await using patient = new Kafka({ brokers: servers.bootstrap, timeoutMs: 600_000 });
  const request = patient.cluster.request.bind(patient.cluster);
  vi.spyOn(patient.cluster, 'request').mockImplementation((target, api, body, options) =>
    request(target, api, body, api.name === 'TxnOffsetCommit' ? { ...options, maxVersion: 5 } : options),
  );
  const producer = patient.producer({ transactionalId: 'halved' });
  const commit = (offset: number): Promise<void> =>
    producer.transaction((one) => one.commitOffsets('halved', [{ topic: 'halved', partition: 0, offset }]));
  // The first commit creates the internal topics, which requires all brokers.
  await commit(0);
  await servers.stop(3);
  const leader = async () => (await kafka.admin.describeTopics(['halved']))['halved']?.partitions[1]?.leaderId;
  await expect.poll(leader, { timeout: 60_000 }).toBe(-1);
  await expect(commit(1)).resolves.toBeUndefined();
  await servers.restart(3);
});

test('retries a fetch after a corrupt response, a closed connection or a timeout', async () => {
  const { kafka, servers } = shared;
  await kafka.admin.createTopics({ noisy: {} });
  const faults: ((stream: ReturnType<typeof connect>, bytes: Buffer) => void)[] = [
    (_, bytes) => void (bytes[bytes.length - 20] = (bytes[bytes.length - 20] ?? 0) ^ 1),
    (stream) => void stream.destroy(),
    (stream) => void stream.pause(),
  ];
  let large = 0;
  const openStream: OpenStream = ({ host, port }, onOpen) => {
    const stream = connect(port, host, onOpen);
    const emit = stream.emit.bind(stream);
    // Inject a fault into every third large Fetch response.
    stream.emit = (name: string, ...rest: unknown[]) => {
      const [bytes] = rest;
      if (name === 'data' && Buffer.isBuffer(bytes) && bytes.length > 5000 && ++large % 3 === 0) {
        faults.shift()?.(stream, bytes);
        if (stream.isPaused() || stream.destroyed) return true;
      }
      return emit(name, ...rest);
    };
    return stream;
  };
  const values = Array.from({ length: 200 }, (_, i) => `${i} ${'x'.repeat(1000)}`);
  for (let at = 0; at < values.length; at += 10) {
    await kafka.producer().send(
      'noisy',
      values.slice(at, at + 10).map((value) => ({ value })),
    );
  }
  await using reader = new Kafka({
    brokers: servers.bootstrap,
    world: createLoopWorld({ openStream }),
    requestTimeoutMs: 500,
  });
  const seen: string[] = [];
  const options = { topics: ['noisy'], stopAtEnd: true, partitionFetchBytes: 20_000 };
  for await (const { value } of reader.consumer(options)) seen.push(String(value));
  expect(seen).toEqual(values);
  expect(faults).toEqual([]);
});
