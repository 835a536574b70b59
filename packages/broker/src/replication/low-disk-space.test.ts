import { afterEach, expect, test } from 'vitest';
import { silentLogger } from '@tidelog/base';
import { DeleteRecords, ErrorCode } from '@tidelog/protocol';
import { fetch, produce, until } from '../testing/client.ts';
import { batchOf, valuesIn } from '../testing/records.ts';
import type { TestBroker } from '../testing/test-broker.ts';
import { ScriptedCluster } from '../testing/scripted-cluster.ts';

const topicId = 'TTTTTTTTTTTTTTTTTTTTTQ';
const lines: string[] = [];
let cluster: ScriptedCluster;

afterEach(async () => {
  lines.length = 0;
  await cluster.stop();
});

async function start(brokers: number): Promise<void> {
  const note = (_: unknown, message: string): void => void lines.push(message);
  cluster = await ScriptedCluster.start({ brokers, logger: { ...silentLogger, warn: note, info: note } });
  const replicas = Array.from({ length: brokers }, (_, index) => index + 1);
  cluster.controller.createTopic({ name: 'events', topicId, replicas: [replicas] });
  for (const id of replicas) cluster.broker(id).store.logDirs.setMinFreeSpace(['10%']);
}

/** Sets the free bytes of a 1000-byte disk (100 must stay free) and refreshes the status as a heartbeat would. */
async function setFree({ world, store }: TestBroker, free: number): Promise<void> {
  // Let a measurement in flight finish first.
  await store.logDirs.refresh();
  world.disk.free = free;
  await store.logDirs.refresh();
}

const disk = (): string[] => lines.filter((line) => /disk (is|space)/.test(line));

test('a nearly full disk rejects produce requests, serves other requests, and recovers automatically', async () => {
  await start(1);
  const broker = cluster.broker(1);
  await produce(broker, { topicId, values: ['before'] });
  await setFree(broker, 99);
  expect(await produce(broker, { topicId })).toMatchObject({
    errorCode: ErrorCode.KAFKA_STORAGE_ERROR,
    errorMessage:
      'the disk of broker 1 is nearly full (log.min.free.space): writes to events-0 are rejected until space is ' +
      'freed',
  });
  expect(valuesIn((await fetch(broker, { topicId, offset: 0 })).records)).toEqual(['0:before']);
  const topics = [{ name: 'events', partitions: [{ partitionIndex: 0, offset: 1 }] }];
  const deleted = await broker.request(DeleteRecords, { topics, timeoutMs: 5000 });
  expect(deleted.topics[0]?.partitions[0]).toMatchObject({ errorCode: ErrorCode.NONE, lowWatermark: 1 });
  await setFree(broker, 149);
  expect((await produce(broker, { topicId })).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
  await setFree(broker, 150);
  expect((await produce(broker, { topicId })).errorCode).toBe(ErrorCode.NONE);
  expect(disk()).toEqual([
    'the disk is nearly full (log.min.free.space); rejecting produce requests until space is freed',
    'free disk space has recovered; accepting produce requests again',
  ]);
});

test('coordinator appends succeed on a nearly full disk', async () => {
  await start(1);
  const broker = cluster.broker(1);
  await setFree(broker, 10);
  const append = { topic: 'events', partition: 0, records: batchOf(['x']), timeoutMs: 5000 };
  expect(await broker.replicas.appendAndCommit(append).committed).toBe(ErrorCode.NONE);
});

test('a burst of writes cannot fill the disk between two periodic free space checks', async () => {
  await start(1);
  const broker = cluster.broker(1);
  await setFree(broker, 500);
  const responses: number[] = [];
  for (const freeAfterIt of [330, 160, 90, 90]) {
    broker.world.disk.free = freeAfterIt;
    responses.push((await produce(broker, { topicId, values: ['x'.repeat(100)] })).errorCode);
  }
  expect(responses).toEqual([0, 0, 0, ErrorCode.KAFKA_STORAGE_ERROR]);
});

test('a follower stays in the ISR until free space drops below half of log.min.free.space', async () => {
  await start(2);
  const isr = (): readonly number[] => cluster.controller.image.topics.partition(topicId, 0)?.isr ?? [];
  await setFree(cluster.broker(2), 60);
  expect((await produce(cluster.broker(1), { topicId })).errorCode).toBe(ErrorCode.NONE);
  expect([isr(), cluster.broker(2).replicas.get('events', 0)?.logEndOffset]).toEqual([[1, 2], 1]);
  await setFree(cluster.broker(2), 49);
  expect((await produce(cluster.broker(1), { topicId, timeoutMs: 10_000 })).errorCode).toBe(ErrorCode.NONE);
  expect([isr(), cluster.broker(2).replicas.get('events', 0)?.logEndOffset]).toEqual([[1], 1]);
  await setFree(cluster.broker(2), 75);
  await until(() => isr().length === 2, 'the follower to join the ISR');
});

test("a follower with a full disk still follows the leader's high watermark and log start offset", async () => {
  await start(2);
  const follower = cluster.broker(2);
  await produce(cluster.broker(1), { topicId });
  await until(() => follower.replicas.get('events', 0)?.highWatermark === 1, 'the first record');
  await setFree(follower, 49);
  await produce(cluster.broker(1), { topicId, timeoutMs: 10_000 });
  // Every response now has records that the follower cannot append.
  const topics = [{ name: 'events', partitions: [{ partitionIndex: 0, offset: 1 }] }];
  await cluster.broker(1).request(DeleteRecords, { topics, timeoutMs: 0 });
  await until(() => follower.replicas.get('events', 0)?.logStartOffset === 1, 'the new log start offset');
});

test("a follower adopts the leader's reserved bytes, which make its compaction urgent", async () => {
  await start(2);
  await produce(cluster.broker(1), { topicId });
  cluster.broker(1).replicas.get('events', 0)?.log?.reserve(123);
  await produce(cluster.broker(1), { topicId });
  expect(cluster.broker(2).replicas.get('events', 0)?.log?.reservedBytes).toBe(123);
});
