import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka } from '@tidelog/client';
import { createNodeWorld, silentLogger, testCa, testNode } from '@tidelog/base';
import { Connection } from '@tidelog/net';
import { ListOffsets } from '@tidelog/protocol';
import { freePorts } from '@tidelog/testing';
import { expect, onTestFinished, test } from 'vitest';
import { MetricsRegistry } from '../metrics/metrics-registry.ts';
import { TidelogNode } from '../tidelog-node.ts';

const host = '127.0.0.1';
const earliest = -2;

async function startNode(texts: Readonly<Record<string, string>>): Promise<AsyncDisposable> {
  const node = await TidelogNode.start({
    world: createNodeWorld(),
    texts: new Map(Object.entries(texts)),
    logger: { ...silentLogger, open: () => Promise.resolve() },
    metrics: new MetricsRegistry(),
    format: true,
    onFatal: (error) => expect.fail(error.message),
  });
  return { [Symbol.asyncDispose]: () => node.stop() };
}

/** Writes three records, one per segment, of which the group that retention waits for has consumed two. */
async function fill(port: number): Promise<void> {
  await using kafka = new Kafka({ brokers: [`${host}:${port}`] });
  const config = { 'retention.bytes': 1, 'internal.segment.bytes': 200, 'retention.waits.for.groups': 'billing' };
  await kafka.admin.createTopics({ t: { partitions: 1, config } });
  const producer = kafka.producer({ compression: 'none' });
  for (let n = 0; n < 3; n++) await producer.send('t', { value: 'x'.repeat(100) });
  await kafka.admin.alterConsumerGroupOffsets('billing', { t: { 0: 2 } });
}

test.each(['PLAINTEXT', 'SSL'])('a broker reaches its own %s listener behind a mapped port', async (listener) => {
  const directory = mkdtempSync(join(tmpdir(), 'tidelog-peers-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const [port, tls, controller] = (await freePorts(3)) as [number, number, number];
  const texts = {
    'process.roles': 'broker,controller',
    'node.id': '1',
    listeners: `PLAINTEXT://${host}:${port},SSL://0.0.0.0:${tls},CONTROLLER://${host}:${controller}`,
    'advertised.listeners': `PLAINTEXT://${host}:${port},SSL://${host}:${tls}`,
    'inter.broker.listener.name': listener,
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': `1@${host}:${controller}`,
    'log.dirs': directory,
    'http.listeners': '',
    'admin.listeners': '',
    'log.min.free.space': '0',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': testNode.key,
    'ssl.keystore.certificate.chain': testNode.cert,
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.certificates': testCa,
    'offsets.topic.replication.factor': '1',
    'offsets.topic.num.partitions': '1',
  };
  {
    await using _node = await startNode(texts);
    await fill(port);
  }
  await using _node = await startNode({
    ...texts,
    'advertised.listeners': `PLAINTEXT://${host}:1,SSL://${host}:2`,
    'log.retention.check.interval.ms': '50',
  });
  const connection = new Connection({ world: createNodeWorld(), logger: silentLogger, host, port, clientId: 'test' });
  onTestFinished(() => connection.close());
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, timestamp: earliest }] }];
  const logStartOffset = async (): Promise<unknown> =>
    (await connection.send(ListOffsets, { replicaId: -1, topics })).topics[0]?.partitions[0]?.offset;
  await expect.poll(logStartOffset, { timeout: 60_000 }).toBe(2);
});

test.each(['', '0.0.0.0'])('a node with the controller host "%s" starts before its name resolves', async (wildcard) => {
  const directory = mkdtempSync(join(tmpdir(), 'tidelog-peers-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const [port, controller] = (await freePorts(2)) as [number, number];
  await using _node = await startNode({
    'process.roles': 'broker,controller',
    'node.id': '1',
    listeners: `PLAINTEXT://${host}:${port},CONTROLLER://${wildcard}:${controller}`,
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': `1@unpublished.invalid:${controller}`,
    'log.dirs': directory,
    'http.listeners': '',
    'admin.listeners': '',
  });
  await using kafka = new Kafka({ brokers: [`${host}:${port}`] });
  expect(await kafka.producer().send('t', { value: 'x' })).toMatchObject({ offset: 0 });
});
