import { afterEach, expect, test } from 'vitest';
import { silentLogger } from '@tidelog/core';
import { DirectoryId } from '@tidelog/metadata';
import { DeleteRecords, ErrorCode } from '@tidelog/protocol';
import { fetch, pause, produce, until } from '../testing/client.ts';
import { batchOf, valuesIn } from '../testing/records.ts';
import type { TestBroker } from '../testing/test-broker.ts';
import { TestCluster, type ClusterOptions } from '../testing/test-cluster.ts';
import type { Replica } from './replica.ts';

const topicId = 'TTTTTTTTTTTTTTTTTTTTTQ';
let cluster: TestCluster;

afterEach(() => cluster.stop());

async function start(brokers: number, options: Partial<ClusterOptions> = {}): Promise<void> {
  cluster = await TestCluster.start({ brokers, ...options });
  const replicas = Array.from({ length: brokers }, (_, index) => index + 1);
  cluster.controller.createTopic({ name: 'events', topicId, replicas: [replicas] });
}

test('a leader whose disk fails answers KAFKA_STORAGE_ERROR and acknowledges nothing unwritten', async () => {
  await start(1);
  const broker = cluster.broker(1);
  await produce(broker, { topicId, values: ['written'] });
  broker.world.disk.writeFault = 'EIO';
  expect((await produce(broker, { topicId, values: ['lost'] })).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
  expect((await produce(broker, { topicId })).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
  expect((await fetch(broker, { topicId, offset: 0 })).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
  expect((await fetch(broker, { topicId, offset: 0, version: 13 })).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
  expect(broker.replicas.get('events', 0)?.role).toBe('offline');
});

test('a full disk rejects appends and serves what is there; when there is room again it goes on', async () => {
  await start(1);
  const broker = cluster.broker(1);
  await produce(broker, { topicId, values: ['before'] });
  broker.world.disk.writeFault = 'ENOSPC';
  expect((await produce(broker, { topicId, values: ['no room'] })).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
  expect(valuesIn((await fetch(broker, { topicId, offset: 0 })).records)).toEqual(['0:before']);
  broker.world.disk.writeFault = undefined;
  const after = await produce(broker, { topicId, values: ['after'] });
  expect([after.errorCode, after.baseOffset]).toEqual([ErrorCode.NONE, 1]);
});

test('a partition for whose log there was no room works when there is', async () => {
  cluster = await TestCluster.start({ brokers: 1 });
  const broker = cluster.broker(1);
  broker.world.disk.writeFault = 'ENOSPC';
  cluster.controller.createTopic({ name: 'events', topicId, replicas: [[1]] });
  expect((await produce(broker, { topicId })).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
  await new Promise((resolve) => setTimeout(resolve, 1100));
  expect((await produce(broker, { topicId })).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
  broker.world.disk.writeFault = undefined;
  await until(() => broker.replicas.get('events', 0)?.role === 'leader', 'the log');
  expect((await produce(broker, { topicId })).errorCode).toBe(ErrorCode.NONE);
});

test('a follower that has no room for a while catches up', async () => {
  await start(2);
  await produce(cluster.broker(1), { topicId });
  cluster.broker(2).world.disk.writeFault = 'ENOSPC';
  await produce(cluster.broker(1), { topicId, acks: 1 });
  await new Promise((resolve) => setTimeout(resolve, 100));
  expect(cluster.broker(2).replicas.get('events', 0)?.logEndOffset).toBe(1);
  cluster.broker(2).world.disk.writeFault = undefined;
  await until(() => cluster.broker(2).replicas.get('events', 0)?.logEndOffset === 2, 'the follower');
});

function isr(): readonly number[] {
  return cluster.controller.image.topics.partition(topicId, 0)?.isr ?? [];
}

test('a follower without room leaves the ISR at once and holds up nobody; with room it comes back', async () => {
  await start(3, { minInsyncReplicas: 2 });
  await produce(cluster.broker(1), { topicId });
  cluster.broker(3).world.disk.writeFault = 'ENOSPC';
  // replica.lag.time.max.ms is 30 seconds.
  expect((await produce(cluster.broker(1), { topicId, timeoutMs: 10_000 })).errorCode).toBe(ErrorCode.NONE);
  expect(isr()).toEqual([1, 2]);
  cluster.broker(3).world.disk.writeFault = undefined;
  await until(() => isr().length === 3, 'the follower');
});

test('a follower without room says that it has lost nothing, and offers to lead when nobody is in sync', async () => {
  await start(2, { minInsyncReplicas: 2 });
  const { controller } = cluster;
  const directory = (): string | undefined => controller.image.topics.partition(topicId, 0)?.directories[1];
  await produce(cluster.broker(1), { topicId });
  cluster.broker(2).world.disk.writeFault = 'ENOSPC';
  await produce(cluster.broker(1), { topicId, acks: 1 });
  await until(() => directory() === DirectoryId.FULL, 'the replica to be full');
  const leaderless = { leader: -1, isr: [], eligibleLeaderReplicas: [2] };
  controller.commit({ type: 'partitionChange', topicId, partitionId: 0, ...leaderless });
  await until(() => isr().includes(2), 'the replica to lead');
});

test('a partition counts as under-replicated for as long as a follower has no room', async () => {
  await start(3, { minInsyncReplicas: 2 });
  const leader = cluster.broker(1);
  const count = (): unknown => leader.metrics.read('kafka_server_replicamanager_underreplicatedpartitions');
  await produce(leader, { topicId });
  expect(count()).toBe(0);
  cluster.broker(3).world.disk.writeFault = 'ENOSPC';
  await produce(leader, { topicId, acks: 1 });
  await until(() => count() === 1, 'the metric to rise');
  cluster.broker(3).world.disk.writeFault = undefined;
  await until(() => count() === 0, 'the metric to fall');
});

test('a replica that is taken for unfit by an old report, which came late, says again where it is', async () => {
  await start(3);
  await produce(cluster.broker(1), { topicId });
  // What it says when it opens its log has come.
  await pause(50);
  const topics = [{ topicId, partitions: [{ partitionIndex: 0 }] }];
  cluster.controller.assignReplicasToDirs({
    brokerId: 3,
    brokerEpoch: -1,
    directories: [{ id: DirectoryId.DEGRADED, topics }],
  });
  const directory = (): string | undefined => cluster.controller.image.topics.partition(topicId, 0)?.directories[2];
  expect(directory()).toBe(DirectoryId.DEGRADED);
  await until(() => directory() !== DirectoryId.DEGRADED, 'the replica to be where it is');
});

test('a leader without room gives its leadership to a replica that has some', async () => {
  await start(3, { minInsyncReplicas: 2 });
  await produce(cluster.broker(1), { topicId, values: ['before'] });
  cluster.broker(1).world.disk.writeFault = 'ENOSPC';
  expect((await produce(cluster.broker(1), { topicId })).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
  await until(() => cluster.broker(2).replicas.get('events', 0)?.role === 'leader', 'another leader');
  expect((await produce(cluster.broker(2), { topicId, values: ['after'] })).errorCode).toBe(ErrorCode.NONE);
  expect(isr()).toEqual([2, 3]);
  cluster.broker(1).world.disk.writeFault = undefined;
  await until(() => isr().length === 3, 'the former leader');
});

test('what is in the log is acknowledged though a later append finds no room', async () => {
  await start(2);
  await produce(cluster.broker(1), { topicId, values: ['first'] });
  cluster.cut(2, 1);
  const written = produce(cluster.broker(1), { topicId, values: ['written'] });
  await until(() => cluster.broker(1).replicas.get('events', 0)?.logEndOffset === 2, 'the write');
  cluster.controller.isDown = true;
  cluster.broker(1).world.disk.writeFault = 'ENOSPC';
  expect((await produce(cluster.broker(1), { topicId, values: ['lost'] })).errorCode).toBe(
    ErrorCode.KAFKA_STORAGE_ERROR,
  );
  cluster.heal(2, 1);
  expect(await written).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: 1 });
});

test('batches behind one that found no room are rejected as it was, and not for their sequence', async () => {
  await start(1);
  const broker = cluster.broker(1);
  const numbered = (baseSequence: number): Promise<{ readonly errorCode: number }> => {
    return produce(broker, { topicId, records: batchOf(['x'], { producerId: 1, producerEpoch: 0, baseSequence }) });
  };
  expect((await numbered(0)).errorCode).toBe(ErrorCode.NONE);
  broker.world.disk.writeFault = 'ENOSPC';
  expect((await numbered(1)).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
  broker.world.disk.writeFault = undefined;
  expect((await numbered(2)).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
  expect((await numbered(1)).errorCode).toBe(ErrorCode.NONE);
  expect((await numbered(2)).errorCode).toBe(ErrorCode.NONE);
});

test('a follower that has no room says so once a second, and tries ever less often', async () => {
  const errors: string[] = [];
  await start(2, { logger: { ...silentLogger, error: (_, message) => errors.push(message) } });
  await produce(cluster.broker(1), { topicId });
  cluster.broker(2).world.disk.writeFault = 'ENOSPC';
  const fetchesBefore = cluster.fetches;
  const before = performance.now();
  await produce(cluster.broker(1), { topicId, acks: 1 });
  await pause(700);
  expect(new Set(errors)).toEqual(new Set(['appends to a log failed']));
  expect(errors.length).toBeLessThanOrEqual(Math.ceil((performance.now() - before) / 1000));
  // After 20, 40, 80, 160 and 320 milliseconds; one every 20 would be 35.
  expect(cluster.fetches - fetchesBefore).toBeLessThan(20);
  cluster.broker(2).world.disk.writeFault = undefined;
  await until(() => cluster.broker(2).replicas.get('events', 0)?.logEndOffset === 2, 'the follower');
});

test('DeleteRecords is answered when the followers have deleted too', async () => {
  await start(2);
  for (const value of ['a', 'b', 'c']) await produce(cluster.broker(1), { topicId, values: [value] });
  const topics = [{ name: 'events', partitions: [{ partitionIndex: 0, offset: 2 }] }];
  const response = await cluster.broker(1).request(DeleteRecords, { topics, timeoutMs: 5000 });
  expect(response.topics[0]?.partitions[0]).toMatchObject({ errorCode: ErrorCode.NONE, lowWatermark: 2 });
  expect(cluster.broker(2).replicas.get('events', 0)?.logStartOffset).toBe(2);
});

test('a log that cannot be read any more makes its replica offline', async () => {
  await start(1);
  const broker = cluster.broker(1);
  await produce(broker, { topicId, values: ['a'] });
  await cluster.stopBroker(1);
  const again = await cluster.startBroker(1, broker);
  again.world.disk.readFault = 'EIO';
  const storageError = ErrorCode.KAFKA_STORAGE_ERROR;
  expect((await fetch(again, { topicId, offset: 0 })).errorCode).toBe(storageError);
  expect(again.replicas.get('events', 0)?.role).toBe('offline');
  expect((await produce(again, { topicId })).errorCode).toBe(storageError);
  again.world.disk.readFault = undefined;
});

/** One byte of a record changes on the disk of a broker that does not run. */
function damage(broker: TestBroker, value: string): void {
  const { disk } = broker.world;
  const path = `${broker.directory}/events-0/00000000000000000000.log`;
  const position = disk.readFile(path).indexOf(value);
  disk.open(path, 'write').write([Buffer.from('!')], position);
}

test('a leader with a damaged record serves it to nobody; another one leads, and it fetches all anew', async () => {
  await start(2, { log: { segmentBytes: 200 } });
  for (const value of ['first', 'second', 'third']) await produce(cluster.broker(1), { topicId, values: [value] });
  const stopped = await cluster.stopBroker(1);
  damage(stopped, 'second');
  const broker = await cluster.startBroker(1, stopped);
  expect(valuesIn((await fetch(broker, { topicId, offset: 0 })).records)).toEqual(['0:first']);
  expect((await fetch(broker, { topicId, offset: 1 })).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
  await until(() => cluster.broker(2).replicas.get('events', 0)?.role === 'leader', 'another leader');
  expect(valuesIn((await fetch(cluster.broker(2), { topicId, offset: 1 })).records)[0]).toBe('1:second');
  await until(() => isr().length === 2, 'the new replica');
  expect(broker.replicas.get('events', 0)).toMatchObject({ logEndOffset: 3, role: 'follower' });
  // What is damaged is kept beside it.
  expect(broker.world.disk.list(broker.directory).filter((name) => name.startsWith('events-0'))).toHaveLength(2);
});

test('a damaged replica for whose new log there was no room joins when it has caught up, and not before', async () => {
  await start(2, { log: { segmentBytes: 200 } });
  for (const value of ['first', 'second', 'third']) await produce(cluster.broker(1), { topicId, values: [value] });
  const stopped = await cluster.stopBroker(1);
  damage(stopped, 'second');
  const broker = await cluster.startBroker(1, stopped);
  cluster.cut(1, 2);
  broker.world.disk.writeFault = 'ENOSPC';
  expect((await fetch(broker, { topicId, offset: 1 })).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
  const replica = (): Replica | undefined => broker.replicas.get('events', 0);
  await until(() => replica()?.log === undefined, 'the damaged log to be out of the way');
  broker.world.disk.writeFault = undefined;
  await until(() => replica()?.log?.logEndOffset === 0, 'the new log');
  await pause(50);
  const directory = (): string | undefined => cluster.controller.image.topics.partition(topicId, 0)?.directories[0];
  expect(directory()).toBe(DirectoryId.DEGRADED);
  cluster.heal(1, 2);
  await until(() => isr().length === 2, 'the new replica');
  expect(replica()?.logEndOffset).toBe(3);
});

test('damage that nobody reads is found; a sole replica serves the rest', async () => {
  const errors: string[] = [];
  await start(1, { logger: { ...silentLogger, error: (_, message) => errors.push(message) } });
  for (const value of ['first', 'second', 'third']) await produce(cluster.broker(1), { topicId, values: [value] });
  const stopped = await cluster.stopBroker(1);
  damage(stopped, 'second');
  const broker = await cluster.startBroker(1, stopped);
  await until(() => errors.length > 0, 'the damage');
  expect(errors[0]).toMatch(/events-0.*log is corrupt at byte \d+: the batch at offset 1 has an invalid CRC/);
  expect(valuesIn((await fetch(broker, { topicId, offset: 2 })).records)).toEqual(['2:third']);
  expect((await produce(broker, { topicId })).errorCode).toBe(ErrorCode.NONE);
});

// Seed 12011528.
test('the last in-sync replica gives way to an eligible one that cannot get past its damage', async () => {
  await start(2, { minInsyncReplicas: 2, log: { segmentBytes: 200 } });
  await produce(cluster.broker(1), { topicId, values: ['first'] });
  const behind = await cluster.stopBroker(2);
  for (const value of ['second', 'third']) await produce(cluster.broker(1), { topicId, values: [value], acks: 1 });
  const stopped = await cluster.stopBroker(1);
  damage(stopped, 'second');
  // In a new epoch a follower has to get to its beginning before it joins.
  const alone = { leader: 1, isr: [1], eligibleLeaderReplicas: [2] };
  cluster.controller.commit({ type: 'partitionChange', topicId, partitionId: 0, ...alone });
  await cluster.startBroker(1, stopped);
  const successor = await cluster.startBroker(2, behind);
  await until(() => isr().length === 2, 'both to be in sync');
  expect(await produce(successor, { topicId })).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: 1 });
});
