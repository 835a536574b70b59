import { once } from 'node:events';
import { connect } from 'node:net';
import { Kafka } from '@tidelog/client';
import { Chunks, createNodeWorld, silentLogger } from '@tidelog/base';
import { Connection } from '@tidelog/net';
import { requestFrame } from '@tidelog/net/testing';
import type { NodeReport } from '@tidelog/operations';
import {
  AlterUserScramCredentials,
  buildBatch,
  CreateTopics,
  DeleteTopics,
  DescribeNode,
  ErrorCode,
  Metadata,
  Produce,
} from '@tidelog/protocol';
import { createCluster } from '@tidelog/testing';
import { expect, onTestFinished, test } from 'vitest';

test('a request that exceeds the size limit once forwarded does not break the controller connection', async () => {
  const maxBytes = 20_000;
  const warnings: string[] = [];
  await using cluster = await createCluster({
    brokers: 1,
    settings: { 'socket.request.max.bytes': maxBytes },
    onLog: ({ level, message }) => void (level === 'warn' && warnings.push(message)),
  });
  const [host = '', port] = cluster.bootstrap.split(':');
  const options = { world: createNodeWorld(), logger: silentLogger, clientId: 'c' };
  const connection = new Connection({ ...options, host, port: Number(port) });
  const create = (nameBytes: number): Promise<string> => {
    const topic = { name: 'x'.repeat(nameBytes), numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
    return connection.send(CreateTopics, { topics: [topic], timeoutMs: 60_000 }).then(
      () => 'responded',
      () => 'closed',
    );
  };
  const outcomes = [await create(maxBytes - 50), await create(maxBytes - 200)];
  connection.close();
  expect(warnings.filter((text) => text.includes('frame length'))).toEqual([]);
  expect(outcomes).toEqual(['closed', 'responded']);
});

test('byte arrays count toward socket.request.max.elements, also in the envelope of a forwarded request', async () => {
  const warnings: string[] = [];
  await using cluster = await createCluster({
    brokers: 1,
    settings: { 'socket.request.max.elements': 1000 },
    onLog: ({ level, message, fields }) => void (level === 'warn' && warnings.push(message + JSON.stringify(fields))),
  });
  const [host = '', port] = cluster.bootstrap.split(':');
  const options = { world: createNodeWorld(), logger: silentLogger, clientId: 'c', host, port: Number(port) };
  const upsert = async (length: number, bytes: number): Promise<void> => {
    const salt = Buffer.alloc(bytes);
    const connection = new Connection(options);
    const upsertions = Array.from({ length }, () => ({
      name: 'a',
      mechanism: 1,
      iterations: 4096,
      salt,
      saltedPassword: salt,
    }));
    await expect(connection.send(AlterUserScramCredentials, { deletions: [], upsertions })).rejects.toThrow(
      'connection',
    );
    connection.close();
  };
  await upsert(900, 500);
  expect(warnings).toEqual([expect.stringMatching(/the forwarded .* exceeds socket.request.max.elements/)]);
  await upsert(1, 300_000);
  expect(warnings.filter((text) => text.includes('elements, above the limit of 1000'))).toHaveLength(1);
});

test('the controller rejects a request for more than 10,000 topics', async () => {
  await using cluster = await createCluster({ brokers: 1 });
  const [host = '', port] = cluster.bootstrap.split(':');
  const options = { world: createNodeWorld(), logger: silentLogger, clientId: 'c' };
  const connection = new Connection({ ...options, host, port: Number(port) });
  const errorsFor = async (length: number): Promise<number[]> => {
    const topicNames = Array.from({ length }, (_, i) => `topic-${i}`);
    const { responses } = await connection.send(DeleteTopics, { topicNames, timeoutMs: 60_000 }, { version: 4 });
    return [...new Set(responses.map(({ errorCode }) => errorCode))];
  };
  const errors = [await errorsFor(10_000), await errorsFor(10_001)];
  connection.close();
  expect(errors).toEqual([[ErrorCode.UNKNOWN_TOPIC_OR_PARTITION], [ErrorCode.POLICY_VIOLATION]]);
});

test('the request limits warn at 80%, and raising them applies to open connections', async () => {
  const settings = { 'socket.request.max.bytes': 100_000, 'socket.request.max.elements': 1000 };
  await using cluster = await createCluster({ brokers: 1, settings });
  await using kafka = new Kafka(cluster.bootstrap);
  const [host = '', port] = cluster.bootstrap.split(':');
  const options = { world: createNodeWorld(), logger: silentLogger, clientId: 'c' };
  const connection = new Connection({ ...options, host, port: Number(port) });
  onTestFinished(() => connection.close());
  const describeTopics = (length: number) => {
    const topics = Array.from({ length }, (_, i) => ({ name: String(i).padEnd(100, 'x') }));
    return connection.send(Metadata, { topics, allowAutoTopicCreation: false }, { version: 4 });
  };
  const nearlyReached = async (): Promise<string[]> => {
    const { healthReport } = await connection.send(DescribeNode, { includeHealthReport: true });
    const { limits = [] } = JSON.parse(String(healthReport)) as NodeReport;
    return limits.map(({ setting }) => setting);
  };
  await describeTopics(900);
  await kafka.admin.createTopics({ large: { partitions: 1 } });
  await kafka
    .producer({ compression: 'zstd', maxRequestBytes: 32 << 20 })
    .send('large', { value: Buffer.alloc(26 << 20) });
  const raised = {
    'socket.request.max.bytes': 2 << 20,
    'socket.request.max.elements': 5000,
    'max.decompressed.message.bytes': 64 << 20,
  };
  await expect.poll(nearlyReached, { timeout: 30_000 }).toEqual(Object.keys(raised));
  await expect(kafka.admin.alterConfig({ broker: 1 }, { 'socket.request.max.bytes': 100 })).rejects.toThrow('at least');
  await kafka.admin.alterConfig({ broker: 1 }, raised);
  await expect.poll(nearlyReached, { timeout: 30_000 }).toEqual([]);
  expect((await describeTopics(2000)).topics).toHaveLength(2000);
});

test('large compressed batches with acks=0 are appended although the client closes right after sending', async () => {
  await using cluster = await createCluster({ brokers: 1, topics: { events: { partitions: 3 } } });
  await using kafka = new Kafka(cluster.bootstrap);
  const record = { key: null, value: Buffer.alloc(900_000), timestamp: Date.now() };
  const records = Chunks.of(buildBatch({ records: Array.from({ length: 20 }, () => record), codec: 'gzip' }));
  const topicData = [{ name: 'events', partitionData: [0, 1, 2].map((index) => ({ index, records })) }];
  const [host = '', port] = cluster.bootstrap.split(':');
  const socket = connect(Number(port), host).resume();
  socket.end(requestFrame(Produce, 9, { acks: 0, timeoutMs: 1000, topicData }, 1));
  await once(socket, 'close');
  await expect.poll(() => kafka.admin.listOffsets({ events: 'latest' })).toEqual({ events: { 0: 20, 1: 20, 2: 20 } });
});
