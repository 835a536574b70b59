/**
 * Tests a broker process under file descriptor exhaustion, a full disk and bit corruption. No acknowledged record may
 * be lost, and unaffected partitions must keep working. Once file descriptors or disk space are available again, the
 * broker must recover without a restart.
 */
import { spawnSync } from 'node:child_process';
import { closeSync, mkdirSync, mkdtempSync, openSync, readSync, rmSync, writeFileSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Chunks, must, zeroUuid } from '@tidelog/base';
import type { NodeProcess } from '@tidelog/harness';
import {
  batchesOf,
  buildBatch,
  CreateTopics,
  ElectLeaders,
  ErrorCode,
  errorName,
  Fetch,
  Metadata,
  Produce,
  recordsOf,
} from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { suspiciousLines } from '../support/broker-health.ts';
import { Canary } from '../support/attacks/canary.ts';
import { RawClient } from '../support/raw-client.ts';
import { requireThat } from '../support/requirements.ts';
import { startCluster } from '../support/start-cluster.ts';
import { waitTimeoutMs, pollOptions } from '../support/timeouts.ts';

class Topic {
  readonly #client: RawClient;
  readonly #id: string;
  readonly acknowledged = new Map<number, string>();

  private constructor(client: RawClient, id: string) {
    this.#client = client;
    this.#id = id;
  }

  static async create(client: RawClient, name: string, numPartitions = 1, replicationFactor = 1): Promise<Topic> {
    const spec = { name, numPartitions, replicationFactor, assignments: [], configs: [] };
    await client.request(CreateTopics, 7, { topics: [spec], timeoutMs: 20_000 });
    const topic = await Topic.of(client, name);
    await expect.poll(() => topic.read(), pollOptions).toEqual(new Map());
    return topic;
  }

  /** Looks up a topic, retrying because this broker may learn of a new topic later than the others. */
  static async of(client: RawClient, name: string): Promise<Topic> {
    const find = async (): Promise<string> => {
      const metadata = await client.request(Metadata, 13, { topics: [{ name }], allowAutoTopicCreation: false });
      return must(metadata?.topics[0]).topicId;
    };
    await expect.poll(find, pollOptions).not.toBe(zeroUuid);
    return new Topic(client, await find());
  }

  async produce(value: string, partition = 0): Promise<number> {
    const batch = buildBatch({ records: [{ key: null, value: Buffer.from(value), timestamp: Date.now() }] });
    const topicData = [{ topicId: this.#id, partitionData: [{ index: partition, records: Chunks.of(batch) }] }];
    const response = await this.#client.request(Produce, 13, {
      transactionalId: null,
      acks: -1,
      timeoutMs: 60_000,
      topicData,
    });
    const result = must(response?.responses[0]?.partitionResponses[0]);
    if (result.errorCode === ErrorCode.NONE && partition === 0) this.acknowledged.set(result.baseOffset, value);
    return result.errorCode;
  }

  /** Returns all records of partition 0 by offset, or the name of the error code. */
  async read(): Promise<Map<number, string> | string> {
    const found = new Map<number, string>();
    for (let next = 0; ;) {
      const partitions = [{ partition: 0, fetchOffset: next, partitionMaxBytes: 1 << 20 }];
      const response = await this.#client.request(Fetch, 16, {
        maxWaitMs: 100,
        minBytes: 1,
        sessionEpoch: -1,
        topics: [{ topicId: this.#id, partitions }],
        forgottenTopicsData: [],
      });
      const part = must(response?.responses[0]?.partitions[0]);
      if (part.errorCode !== ErrorCode.NONE) return errorName(part.errorCode);
      const before = next;
      for (const batch of batchesOf(part.records ?? Chunks.empty)) {
        for (const { offset, value } of recordsOf(batch.bytes)) found.set(offset, value?.toString() ?? '');
        next = batch.header.nextOffset;
      }
      if (next === before) return found;
    }
  }
}

test('a broker limited to 256 file descriptors survives 200 partitions and 400 connections', async () => {
  await using cluster = await startCluster({ brokers: 1 });
  const node = cluster.node(1);
  await node.signal('SIGTERM');
  node.spawn({ maxFiles: 256 });
  await node.ready();
  const canary = new Canary(node.port);
  await canary.served();
  const client = new RawClient(node.port);
  const topic = await Topic.create(client, 'many', 200);
  for (let partition = 0; partition < 200; partition++) {
    await expect.poll(() => topic.produce(`value ${partition}`, partition), pollOptions).toBe(ErrorCode.NONE);
  }
  const crowd = Array.from({ length: 400 }, () => new RawClient(node.port));
  await expect.poll(() => crowd.some(({ closed }) => closed), pollOptions).toBe(true);
  for (let partition = 0; partition < 200; partition += 10) {
    await expect.poll(() => topic.produce(`again ${partition}`, partition), pollOptions).toBe(ErrorCode.NONE);
  }
  for (const one of crowd) one.destroy();
  // The broker rejects new connections until it has noticed that the others are closed.
  const request = { topics: [{ name: 'many' }], allowAutoTopicCreation: false };
  await expect
    .poll(() => new RawClient(node.port).request(Metadata, 13, request), pollOptions)
    .toMatchObject({ topics: [{ errorCode: ErrorCode.NONE }] });
  const report = await canary.end();
  expect(report.failures).toEqual([]);
  expect(await topic.read()).toEqual(topic.acknowledged);
  expect(suspiciousLines(node.output())).toEqual([]);
  expect(node.isRunning).toBe(true);
});

const canMount = process.getuid?.() === 0 && process.platform === 'linux' && mountWorks();
const requireMount = requireThat(canMount, 'only root may mount a small file system. Run as root on Linux');
if (!canMount) console.log('full disk tests skipped: mounting a tmpfs requires root');

function mountWorks(): boolean {
  const probe = mkdtempSync(join(tmpdir(), 'tidelog-mount-'));
  const works = spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=1m', 'tmpfs', probe]).status === 0;
  if (works) spawnSync('umount', [probe]);
  rmSync(probe, { recursive: true, force: true });
  return works;
}

test('a full disk causes KAFKA_STORAGE_ERROR until space is freed, without data loss', requireMount, async () => {
  const directory = mkdtempSync(join(tmpdir(), 'tidelog-full-'));
  const data = join(directory, 'node-1', 'data');
  mkdirSync(data, { recursive: true });
  spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=40m', 'tmpfs', data]);
  const cluster = await startCluster({ brokers: 1, directory });
  const node = cluster.node(1);
  try {
    const ballast = join(directory, 'node-1', 'data', 'ballast.tmp');
    writeFileSync(ballast, Buffer.alloc(16 * 1024 * 1024));
    const client = new RawClient(node.port);
    const topic = await Topic.create(client, 'full');
    const value = 'x'.repeat(500_000);
    let error: number = ErrorCode.NONE;
    for (let i = 0; i < 200 && error === ErrorCode.NONE; i++) error = await topic.produce(`${i} ${value}`);
    expect(errorName(error)).toBe('KAFKA_STORAGE_ERROR');
    expect(node.isRunning).toBe(true);
    expect(await topic.read()).toEqual(topic.acknowledged);
    rmSync(ballast);
    await expect.poll(() => topic.produce('there is space again'), pollOptions).toBe(ErrorCode.NONE);
    expect(await topic.read()).toEqual(topic.acknowledged);
    await node.signal('SIGKILL');
    node.spawn();
    await node.ready();
    const after = await Topic.of(new RawClient(node.port), 'full');
    expect(await after.read()).toEqual(topic.acknowledged);
  } finally {
    await node.signal('SIGKILL');
    spawnSync('umount', ['-l', data]);
    await cluster[Symbol.asyncDispose]();
  }
});

test('a full disk on one broker does not block replicated partitions', requireMount, async () => {
  const directory = mkdtempSync(join(tmpdir(), 'tidelog-full-'));
  const data = join(directory, 'node-2', 'data');
  mkdirSync(data, { recursive: true });
  spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=40m', 'tmpfs', data]);
  // A long lag time ensures that no replica leaves the ISR merely for being slow.
  const settings = { 'min.insync.replicas': 2, 'replica.lag.time.max.ms': 3_600_000 };
  const cluster = await startCluster({ brokers: 3, directory, settings });
  try {
    const clients = cluster.nodes.map(({ port }) => new RawClient(port));
    await Topic.create(must(clients[0]), 'shared', 3, 3);
    const topics = await Promise.all(clients.map((client) => Topic.of(client, 'shared')));
    const produce = async (partition: number): Promise<number> => {
      const errors = await Promise.all(topics.map((topic) => topic.produce('x'.repeat(100_000), partition)));
      return errors.includes(ErrorCode.NONE) ? ErrorCode.NONE : must(errors[0]);
    };
    const isFull = (): boolean => spawnSync('dd', ['if=/dev/zero', `of=${data}/ballast.tmp`, 'bs=1M']).status !== 0;
    expect(isFull()).toBe(true);
    for (const partition of [0, 1, 2, 0, 1, 2]) {
      await expect.poll(() => produce(partition), { timeout: 60_000, interval: 50 }).toBe(ErrorCode.NONE);
    }
    rmSync(join(data, 'ballast.tmp'));
    const inSync = async (): Promise<number[] | undefined> => {
      const request = { topics: [{ name: 'shared' }], allowAutoTopicCreation: false };
      const metadata = await must(clients[0]).request(Metadata, 12, request);
      return metadata?.topics[0]?.partitions.map(({ isrNodes }) => isrNodes.length);
    };
    await expect.poll(inSync, { timeout: 60_000, interval: 100 }).toEqual([3, 3, 3]);
  } finally {
    for (const node of cluster.nodes) await node.signal('SIGKILL');
    spawnSync('umount', ['-l', data]);
    await cluster[Symbol.asyncDispose]();
  }
});

test('a flipped bit below the recovery point takes the partition offline and is logged', async () => {
  await using cluster = await startCluster({ brokers: 1 });
  const node = cluster.node(1);
  const client = new RawClient(node.port);
  const corrupted = await Topic.create(client, 'corrupted');
  const healthy = await Topic.create(client, 'healthy');
  for (let i = 0; i < 50; i++) {
    await corrupted.produce(`corrupted ${i}`);
    await healthy.produce(`healthy ${i}`);
  }
  // Shut down cleanly to move the recovery point to the log end. Then restart and kill the broker, so that its next
  // start recovers the log. Without the summary, recovery reads the whole segment.
  await node.signal('SIGTERM');
  await restart(node);
  await node.signal('SIGKILL');
  const file = join(node.dataDirectory, 'corrupted-0', '00000000000000000000.log');
  rmSync(file.replace(/\.log$/, '.summary'));
  flipBit(file, 1000);
  await restart(node);
  const again = new RawClient(node.port);
  const reopened = await Topic.of(again, 'corrupted');
  expect(await reopened.read()).toMatch(/KAFKA_STORAGE_ERROR|NOT_LEADER_OR_FOLLOWER|LEADER_NOT_AVAILABLE/);
  expect(await reopened.produce('no')).not.toBe(ErrorCode.NONE);
  expect(await (await Topic.of(again, 'healthy')).read()).toEqual(healthy.acknowledged);
  expect(node.output()).toMatch(/corrupted-0\/00000000000000000000\.log is corrupt at byte \d+: /);
  flipBit(file, 1000);
  await node.signal('SIGKILL');
  await restart(node);
  // The only replica was marked corrupt, so the operator must trigger an unclean election (tidelog topics
  // leader-election).
  const operator = new RawClient(node.port);
  const topicPartitions = [{ topic: 'corrupted', partitions: [0] }];
  await operator.request(ElectLeaders, 2, { electionType: 1, topicPartitions, timeoutMs: waitTimeoutMs });
  const healed = await Topic.of(operator, 'corrupted');
  await expect.poll(() => healed.read(), pollOptions).toEqual(corrupted.acknowledged);
});

async function restart(node: NodeProcess): Promise<void> {
  node.spawn();
  await node.ready();
}

function flipBit(path: string, position: number): void {
  const file = openSync(path, 'r+');
  const byte = Buffer.alloc(1);
  readSync(file, byte, 0, 1, position);
  byte[0] = (byte[0] ?? 0) ^ 4;
  writeSync(file, byte, 0, 1, position);
  closeSync(file);
}
