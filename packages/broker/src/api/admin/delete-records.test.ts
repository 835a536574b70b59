import { DeleteRecords, ErrorCode } from '@tidelog/protocol';
import { expect, onTestFinished, test } from 'vitest';
import { produce, until } from '../../testing/client.ts';
import { batchOf } from '../../testing/records.ts';
import { TestCluster } from '../../testing/test-cluster.ts';

const topicId = 'TTTTTTTTTTTTTTTTTTTTTQ';

test('the new log start offset is checkpointed before DeleteRecords responds', async () => {
  const cluster = await TestCluster.start({ brokers: 1 });
  onTestFinished(() => cluster.stop());
  cluster.controller.createTopic({ name: 'events', topicId, replicas: [[1]] });
  const broker = cluster.broker(1);
  await produce(broker, { topicId, values: ['a', 'b', 'c'] });
  const topics = [{ name: 'events', partitions: [{ partitionIndex: 0, offset: 2 }] }];
  await broker.request(DeleteRecords, { topics, timeoutMs: 5000 });
  const checkpoint = broker.world.disk.readFile(`${broker.directory}/log-start-offset-checkpoint`);
  expect(checkpoint.toString()).toContain('events 0 2\n');
});

test.each([
  { where: 'between two batches', batches: [['a', 'b'], ['c']] },
  { where: 'within a batch', batches: [['a', 'b', 'c']] },
])('a former leader drops diverged records below a log start offset $where', async ({ batches }) => {
  const cluster = await TestCluster.start({ brokers: 2 });
  onTestFinished(() => cluster.stop());
  cluster.disconnect(2, 1);
  cluster.disconnect(1, 2);
  cluster.controller.createTopic({ name: 'events', topicId, replicas: [[1, 2]] });
  for (let baseSequence = 0; baseSequence < 3; baseSequence++) {
    const records = batchOf(['lost'], { producerId: 7, producerEpoch: 0, baseSequence });
    await produce(cluster.broker(1), { topicId, records, acks: 1 });
  }
  cluster.controller.elect(topicId, 0, { leader: 2, isr: [2] });
  cluster.controller.fence(1, true);
  for (const values of batches) await produce(cluster.broker(2), { topicId, values });
  const topics = [{ name: 'events', partitions: [{ partitionIndex: 0, offset: 2 }] }];
  await cluster.broker(2).request(DeleteRecords, { topics, timeoutMs: 5000 });
  cluster.reconnect(1, 2);
  const log = cluster.broker(1).replicas.get('events', 0)?.log;
  await until(() => log?.highWatermark === 3, 'the former leader to catch up');
  expect([log?.logStartOffset, log?.producers.describe()]).toEqual([2, []]);
});

test.each([
  { what: 'uncommitted records', isr: [1, 2] },
  { what: 'records lost in an unclean election', isr: [1] },
])("a former leader drops $what when the new leader's log is empty", async ({ isr }) => {
  const cluster = await TestCluster.start({ brokers: 2 });
  onTestFinished(() => cluster.stop());
  cluster.disconnect(2, 1);
  cluster.disconnect(1, 2);
  cluster.controller.createTopic({ name: 'events', topicId, replicas: [[1, 2]] });
  cluster.controller.elect(topicId, 0, { leader: 1, isr });
  for (let baseSequence = 0; baseSequence < 3; baseSequence++) {
    const records = batchOf(['lost'], { producerId: 7, producerEpoch: 0, baseSequence });
    await produce(cluster.broker(1), { topicId, records, acks: 1 });
  }
  cluster.controller.elect(topicId, 0, { leader: 2, isr: [2] });
  cluster.controller.fence(1, true);
  await produce(cluster.broker(2), { topicId, values: ['a', 'b'] });
  const topics = [{ name: 'events', partitions: [{ partitionIndex: 0, offset: 2 }] }];
  await cluster.broker(2).request(DeleteRecords, { topics, timeoutMs: 5000 });
  cluster.reconnect(1, 2);
  const log = cluster.broker(1).replicas.get('events', 0)?.log;
  // Wait until the former leader reaches offset 2, from where it can join the ISR and be elected.
  await until(() => log?.logEndOffset === 2, 'the former leader to catch up');
  expect([log?.logStartOffset, log?.producers.describe()]).toEqual([2, []]);
});

test('DeleteRecords stops waiting for a stopped follower when its connection closes', async () => {
  const cluster = await TestCluster.start({ brokers: 2 });
  onTestFinished(() => cluster.stop());
  const id = 'CCCCCCCCCCCCCCCCCCCCCQ';
  cluster.controller.createTopic({ name: 'closed', topicId: id, replicas: [[1, 2]] });
  await produce(cluster.broker(1), { topicId: id });
  await cluster.stopBroker(2);
  const closed = new AbortController();
  const topics = [{ name: 'closed', partitions: [{ partitionIndex: 0, offset: 1 }] }];
  const pending = cluster.broker(1).request(DeleteRecords, { topics, timeoutMs: 3_600_000 }, { closed: closed.signal });
  await until(() => cluster.broker(1).replicas.get('closed', 0)?.logStartOffset === 1, 'the deletion on the leader');
  closed.abort();
  expect((await pending).topics[0]?.partitions[0]?.errorCode).toBe(ErrorCode.REQUEST_TIMED_OUT);
});

test.each([1, 2])('DeleteRecords succeeds only when replica %d has saved the offset', async (id) => {
  const cluster = await TestCluster.start({ brokers: 2 });
  onTestFinished(() => cluster.stop());
  cluster.controller.createTopic({ name: 'events', topicId, replicas: [[1, 2]] });
  await produce(cluster.broker(1), { topicId, values: ['a', 'b', 'c'] });
  const topics = [{ name: 'events', partitions: [{ partitionIndex: 0, offset: 2 }] }];
  const deleteWithin = async (timeoutMs: number): Promise<number | undefined> =>
    (await cluster.broker(1).request(DeleteRecords, { topics, timeoutMs })).topics[0]?.partitions[0]?.errorCode;
  const { world, store } = cluster.broker(id);
  world.disk.writeFault = 'ENOSPC';
  expect(await deleteWithin(1000)).toBe(ErrorCode.REQUEST_TIMED_OUT);
  world.disk.writeFault = undefined;
  const retried = deleteWithin(5000);
  await store.runPeriodicCheckpoint();
  expect(await retried).toBe(ErrorCode.NONE);
});

test.each([
  { where: 'outside', elr: [], errorCode: ErrorCode.NONE },
  { where: 'in', elr: [2], errorCode: ErrorCode.REQUEST_TIMED_OUT },
])('a stopped replica $where the ELR cannot undo an acknowledged deletion', async ({ elr, errorCode }) => {
  const cluster = await TestCluster.start({ brokers: 2 });
  onTestFinished(() => cluster.stop());
  const { controller } = cluster;
  controller.createTopic({ name: 'events', topicId, replicas: [[1, 2]] });
  await produce(cluster.broker(1), { topicId, values: ['a', 'b', 'c'] });
  const stopped = await cluster.stopBroker(2);
  controller.fence(2, true);
  controller.commit({ type: 'partitionChange', topicId, partitionId: 0, isr: [1], eligibleLeaderReplicas: elr });
  const topics = [{ name: 'events', partitions: [{ partitionIndex: 0, offset: 2 }] }];
  const response = await cluster.broker(1).request(DeleteRecords, { topics, timeoutMs: 1000 });
  expect(response.topics[0]?.partitions[0]?.errorCode).toBe(errorCode);
  expect(cluster.broker(1).replicas.get('events', 0)?.logStartOffset).toBe(2);

  controller.fence(2, false);
  const { replicas } = await cluster.startBroker(2, stopped);
  await until(() => controller.image.topics.partition(topicId, 0)?.isr.length === 2, 'the replica to rejoin the ISR');
  if (errorCode !== ErrorCode.NONE) await cluster.broker(1).request(DeleteRecords, { topics, timeoutMs: 5000 });
  expect(replicas.get('events', 0)?.log?.savedStartOffset).toBe(2);
});
