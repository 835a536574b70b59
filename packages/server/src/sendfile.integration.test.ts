/** Tests large fetches from a node with a real disk and real sockets. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka } from '@tidelog/client';
import { createNodeWorld, must, silentLogger, testCa, testNode } from '@tidelog/core';
import { requestFrame } from '@tidelog/net/testing';
import { Fetch } from '@tidelog/protocol';
import { freePorts } from '@tidelog/testing';
import { expect, onTestFinished, test } from 'vitest';
import { MetricsRegistry } from './metrics/metrics-registry.ts';
import { TidelogNode } from './tidelog-node.ts';

/** Starts a node whose tail cache is so small that fetches read the segment files. */
async function startNode(settings: Readonly<Record<string, string>>) {
  const directory = mkdtempSync(join(tmpdir(), 'tidelog-sendfile-'));
  const [plain, tls, controller] = (await freePorts(3)).map((port) => `127.0.0.1:${port}`) as [string, string, string];
  const texts = {
    'process.roles': 'broker,controller',
    'node.id': '1',
    listeners: `PLAINTEXT://${plain},SSL://${tls},CONTROLLER://${controller}`,
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': `1@${controller}`,
    'log.dirs': join(directory, 'data'),
    'http.listeners': '',
    'log.min.free.space': '0',
    'replica.high.watermark.checkpoint.interval.ms': '50',
    'memory.limit.bytes': `${512 * 1024 * 1024}`,
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': testNode.key,
    'ssl.keystore.certificate.chain': testNode.cert,
    'offsets.topic.replication.factor': '1',
    'offsets.topic.num.partitions': '1',
    'transaction.state.log.replication.factor': '1',
    'transaction.state.log.min.isr': '1',
    'transaction.state.log.num.partitions': '1',
    ...settings,
  };
  const [world, metrics] = [createNodeWorld(), new MetricsRegistry()];
  const node = await TidelogNode.start({
    world,
    texts: new Map(Object.entries(texts)),
    logger: { ...silentLogger, open: () => Promise.resolve() },
    metrics,
    format: true,
    onFatal: (error) => expect.fail(error.message),
  });
  onTestFinished(async () => {
    await node.stop();
    rmSync(directory, { recursive: true });
  });
  const probe = world.disk.open(join(directory, 'probe'), 'write');
  probe.write([Buffer.alloc(1)], 0);
  const supportsSendfile = probe.readCached?.(0, Buffer.alloc(1)) === true;
  probe.close();
  const sentBytes = (): number => must(metrics.value('tidelog_log_sendfile_bytes_total'));
  const unreadBytes = (): number => must(metrics.value('tidelog_network_unread_response_bytes'));
  /** Waits for the high watermark checkpoint, because only the records below it can be sent with sendfile. */
  const checkpointed = (): Promise<void> =>
    expect.poll(() => readFileSync(join(directory, 'data/replication-offset-checkpoint'), 'utf8')).toMatch(/^t 0 24$/m);
  return { plain, tls, supportsSendfile, sentBytes, unreadBytes, checkpointed };
}

type RunningNode = Awaited<ReturnType<typeof startNode>>;

const valueOf = (index: number): string => `${index}`.padEnd(400_000, '.');

/** Writes 12 transactions of one record each and aborts every third. Returns the committed values. */
async function produce(kafka: Kafka): Promise<string[]> {
  await kafka.admin.createTopics({ t: { partitions: 1 } });
  const producer = kafka.producer({ transactionalId: 'p', compression: 'none' });
  const values = Array.from({ length: 12 }, (_, index) => valueOf(index));
  for (const [index, value] of values.entries()) {
    const finished = producer.transaction(async (transaction) => {
      await transaction.send('t', { value });
      if (index % 3 === 1) throw new Error('abort');
    });
    await (index % 3 === 1 ? expect(finished).rejects.toThrow('abort') : finished);
  }
  return values.filter((_, index) => index % 3 !== 1);
}

async function readsCommitted(kafka: Kafka, expected: readonly string[]): Promise<void> {
  const seen: boolean[] = [];
  for await (const { value } of kafka.consumer({ topics: ['t'], partitions: { t: [0] }, stopAtEnd: true })) {
    seen.push(String(value) === expected[seen.length]);
    if (seen.length === expected.length) break;
  }
  expect(seen).toEqual(expected.map(() => true));
}

/** Consumes the topic until the broker has used sendfile, which waits for a durable high watermark checkpoint. */
async function readsWithSendfile(node: RunningNode, kafka: Kafka, expected: readonly string[]): Promise<void> {
  await node.checkpointed();
  do await readsCommitted(kafka, expected);
  while (node.supportsSendfile && node.sentBytes() === 0);
}

test('a read_committed consumer gets the same records with sendfile as over TLS, which cannot use it', async () => {
  const node = await startNode({});
  const { plain, tls, supportsSendfile, sentBytes, checkpointed } = node;
  await using kafka = new Kafka(plain);
  await using secure = new Kafka({ brokers: [tls], tls: { ca: [testCa] } });
  const committed = await produce(kafka);
  await checkpointed();
  await readsCommitted(secure, committed);
  expect(sentBytes()).toBe(0);
  await readsWithSendfile(node, kafka, committed);
  expect(sentBytes() > 0).toBe(supportsSendfile);
});

test('a consumer that disconnects in the middle of a response leaves no response memory in use', async () => {
  const node = await startNode({});
  await using kafka = new Kafka(node.plain);
  await readsWithSendfile(node, kafka, await produce(kafka));
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 2 << 20 }];
  const fetch = requestFrame(Fetch, 4, { maxWaitMs: 0, minBytes: 0, topics: [{ topic: 't', partitions }] });
  const stalled = connect(Number(node.plain.split(':')[1]), '127.0.0.1');
  // The responses exceed the kernel's socket buffers.
  for (let count = 0; count < 30; count++) stalled.write(fetch);
  await expect.poll(node.unreadBytes).toBeGreaterThan(1 << 20);
  stalled.resetAndDestroy();
  await expect.poll(node.unreadBytes).toBe(0);
});

test('log.sendfile.min.bytes=-1 disables sendfile', async () => {
  const { plain, sentBytes, checkpointed } = await startNode({ 'log.sendfile.min.bytes': '-1' });
  await using kafka = new Kafka(plain);
  const committed = await produce(kafka);
  await checkpointed();
  await readsCommitted(kafka, committed);
  expect(sentBytes()).toBe(0);
});
