import { connect, createServer, type Socket } from 'node:net';
import { createNodeWorld, SeededRandom, silentLogger, type OpenStream } from '@tidelog/base';
import { createLoopWorld } from '@tidelog/base/testing';
import {
  CreateTopics,
  DescribeCluster,
  DescribeLogDirs,
  ErrorCode,
  Heartbeat,
  ListOffsets,
  Metadata,
} from '@tidelog/protocol';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Kafka } from '../kafka.ts';
import { routeTo } from './target.ts';

let servers: TestCluster;
beforeAll(async () => void (servers = await createCluster({ brokers: 3 })));
afterAll(async () => await servers[Symbol.asyncDispose]());

async function createTopic({ cluster }: Kafka, name: string): Promise<void> {
  const topics = [{ name, numPartitions: 3, replicationFactor: 3, assignments: [], configs: [] }];
  const response = await cluster.request(routeTo.controller, CreateTopics, { topics, timeoutMs: 30_000 });
  expect(response.topics[0]?.errorCode).toBe(ErrorCode.NONE);
}

const endOf = (name: string, partition: number) => ({
  replicaId: -1,
  isolationLevel: 0,
  topics: [{ name, partitions: [{ partitionIndex: partition, timestamp: -1 }] }],
});

test('the client retries a request on the new partition leader after the old leader is killed', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  const { cluster } = kafka;
  await createTopic(kafka, 'moves');
  const topic = await cluster.topicMetadata('moves');
  expect(topic.partitions).toHaveLength(3);
  const leader = topic.partitions[0]?.leaderId ?? 0;
  servers.kill(leader);
  const response = await cluster.request(routeTo.leader('moves', 0), ListOffsets, endOf('moves', 0));
  expect(response.topics[0]?.partitions[0]).toMatchObject({ errorCode: ErrorCode.NONE, offset: 0 });
  expect(cluster.metadata.image.leaderOf('moves', 0)?.nodeId).not.toBe(leader);
  await servers.restart(leader);
});

test('finds the group coordinator and returns its error codes to the caller', async () => {
  await using kafka = new Kafka(servers.bootstrap);
  const request = { groupId: 'missing', generationId: 1, memberId: 'm' };
  const rejection = async (): Promise<number> => {
    return (await kafka.cluster.request(routeTo.groupCoordinator('missing'), Heartbeat, request, { purpose: 'group' }))
      .errorCode;
  };
  // Poll, because a coordinator that is still loading the group accepts every heartbeat.
  await expect.poll(rejection).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
});

test('skips a bootstrap broker that accepts connections but never responds', async () => {
  const accepted: Socket[] = [];
  const silent = createServer((socket) => void accepted.push(socket));
  await new Promise<void>((done) => void silent.listen(0, '127.0.0.1', done));
  const address = silent.address();
  const port = typeof address === 'object' && address !== null ? address.port : 0;
  // The bootstrap order is random. These seeds cover both orders.
  for (let seed = 1; seed <= 4; seed++) {
    const world = { ...createNodeWorld(), random: new SeededRandom(seed) };
    await using kafka = new Kafka({ brokers: `127.0.0.1:${port},${servers.bootstrap}`, world });
    await kafka.cluster.metadata.refreshAll();
    expect(kafka.cluster.metadata.image.brokers.size).toBe(3);
  }
  expect(accepted.length).toBeGreaterThan(0);
  for (const socket of accepted) socket.destroy();
  silent.close();
});

test('the client reconnects when a different broker is listening at the expected address', async () => {
  const opened: number[] = [];
  let diverted = new Map<number, number>();
  const openStream: OpenStream = ({ host, port }, onOpen) => {
    opened.push(port);
    const actual = diverted.get(port) ?? port;
    diverted.delete(port);
    return connect(actual, host, onOpen);
  };
  await using kafka = new Kafka({ brokers: servers.bootstrap, openStream });
  const { brokers } = await kafka.admin.describeCluster();
  const [one, other] = brokers;
  if (one === undefined || other === undefined) throw new Error('expected at least two brokers');
  diverted = new Map([[one.port, other.port]]);
  opened.length = 0;
  // Use a new `purpose`, so that the client has to open a new connection.
  await kafka.cluster.request(routeTo.broker(one.nodeId), DescribeLogDirs, { topics: null }, { purpose: 'new' });
  expect(opened.filter((port) => port === one.port).length).toBeGreaterThan(1);
});

test('times out with the bootstrap address in the message when the cluster is unreachable', async () => {
  await using kafka = new Kafka({ brokers: '127.0.0.1:1', timeoutMs: 300, world: createLoopWorld() });
  const failure = kafka.cluster.request(routeTo.anyBroker, DescribeCluster, {
    includeClusterAuthorizedOperations: false,
  });
  await expect(failure).rejects.toMatchObject({
    code: 'TIMED_OUT',
    retriable: true,
    message: expect.stringContaining('Cannot reach any broker at 127.0.0.1:1'),
  });
});

test('aborting the signal rejects a pending call immediately with the abort reason', async () => {
  await using kafka = new Kafka('127.0.0.1:1');
  const abort = new AbortController();
  const pending = kafka.cluster.topicMetadata('t', { signal: abort.signal });
  abort.abort(new Error('no longer needed'));
  await expect(pending).rejects.toThrow('no longer needed');
  await expect(kafka.cluster.topicMetadata('t', { signal: abort.signal })).rejects.toThrow('no longer needed');
});

test('topicMetadata rejects for an unknown topic and auto-creates it when create is set', async () => {
  await using kafka = new Kafka({ brokers: servers.bootstrap, world: createLoopWorld() });
  await expect(kafka.cluster.topicMetadata('..')).rejects.toMatchObject({
    code: 'INVALID_TOPIC_EXCEPTION',
    retriable: false,
  });
  const missing = kafka.cluster.topicMetadata('missing', { timeoutMs: 500 });
  await expect(missing).rejects.toMatchObject({ code: 'UNKNOWN_TOPIC_OR_PARTITION' });
  const made = await kafka.cluster.topicMetadata('made', { create: true });
  expect(made.partitions.length).toBeGreaterThan(0);
});

test('topicMetadata waits for a topic that is being created, even if the process stalls', async () => {
  const world = createNodeWorld();
  let stalledMs = 0;
  const clock = { wall: () => world.clock.wall(), monotonic: () => world.clock.monotonic() + stalledMs };
  await using kafka = new Kafka({ brokers: servers.bootstrap, world: { ...world, clock } });
  const topic = kafka.cluster.topicMetadata('late');
  stalledMs = 20_000;
  await using other = new Kafka(servers.bootstrap);
  await other.admin.createTopics({ late: {} });
  expect((await topic).name).toBe('late');
});

test('rejects pending and new requests with CLOSED after close', async () => {
  const kafka = new Kafka(servers.bootstrap);
  const waiting = kafka.cluster.request(routeTo.anyBroker, Metadata, { topics: [] });
  await kafka.close();
  await expect(waiting).rejects.toMatchObject({ code: 'CLOSED', fatal: true });
  await expect(kafka.cluster.topicMetadata('t')).rejects.toMatchObject({ code: 'CLOSED' });
});

test('logs one warning after the cluster has been unreachable for 5 seconds', async () => {
  const warnings: string[] = [];
  let now = 0;
  const world = { ...createNodeWorld(), clock: { monotonic: () => now, wall: () => now } };
  const logger = { ...silentLogger, warn: (_fields: object, message: string) => void warnings.push(message) };
  await using kafka = new Kafka({ brokers: '127.0.0.1:1', world, logger });
  for (const at of [0, 4000]) {
    now = at;
    await expect(kafka.cluster.metadata.refresh([])).rejects.toThrow('Cannot reach any broker');
  }
  expect(warnings).toEqual([]);
  for (const at of [5000, 20_000]) {
    now = at;
    await expect(kafka.cluster.metadata.refresh([])).rejects.toThrow('Cannot reach any broker');
  }
  expect(warnings).toEqual([expect.stringContaining('Cannot reach any broker at 127.0.0.1:1')]);
});
