import { must } from '@tidelog/base';
import { until } from '@tidelog/net/testing';
import { ConsumerGroupHeartbeat, ErrorCode, ListOffsets, OffsetCommit } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { ScriptedBroker } from '../../testing/scripted-broker.ts';

/** Starts a member that has processed two records and committed nothing. */
async function start() {
  const broker = await ScriptedBroker.start();
  broker.append('orders-0', 'ab');
  const consumer = broker.kafka.consumer({ group: 'billing', topics: ['orders'], commit: 'manual', stopAtEnd: true });
  await consumer.run(() => undefined);
  const commitAt = (offset: number) => consumer.commit([{ topic: 'orders', partition: 0, offset }]);
  /** Fences the member, and waits until it has the partition again. */
  const rejoin = (): Promise<void> => {
    broker.failNext(ConsumerGroupHeartbeat, ErrorCode.FENCED_MEMBER_EPOCH);
    return until(() => consumer.groupMetadata?.epoch === 2);
  };
  return { broker, consumer, commitAt, rejoin };
}

test('a commit names the member, and the leader epoch of its records', async () => {
  const { broker, consumer } = await start();
  await consumer.commit();
  const { memberId, epoch } = must(consumer.groupMetadata);
  expect(broker.requestsOf(OffsetCommit)).toMatchObject([{ memberId, generationIdOrMemberEpoch: epoch }]);
  expect(broker.commits.get('orders-0')).toMatchObject({ committedOffset: 2, committedLeaderEpoch: 0 });
});

test('a commit of an offset after the fetched records names no leader epoch', async () => {
  const { broker, commitAt } = await start();
  await commitAt(3);
  expect(broker.commits.get('orders-0')).toMatchObject({ committedOffset: 3, committedLeaderEpoch: -1 });
});

test('a rejected commit fails, and is repeated until it succeeds', async () => {
  const { broker, consumer } = await start();
  broker.failNext(OffsetCommit, ErrorCode.STALE_MEMBER_EPOCH);
  await expect(consumer.commit()).rejects.toMatchObject({ code: 'STALE_MEMBER_EPOCH' });
  await consumer.commit();
  await consumer.commit();
  expect(broker.writes).toEqual(['OffsetCommit orders-0@2: STALE_MEMBER_EPOCH', 'OffsetCommit orders-0@2']);
});

test('a retry cannot undo a later commit, and the latest of the waiting commits wins', async () => {
  const { broker, commitAt } = await start();
  broker.failNext(OffsetCommit, ErrorCode.NOT_COORDINATOR);
  const later: Promise<void>[] = [];
  void broker.delayNext(OffsetCommit, () => later.push(commitAt(2), commitAt(1)));
  await commitAt(0);
  await Promise.all(later);
  expect(broker.writes.slice(1)).toEqual(['OffsetCommit orders-0@0', 'OffsetCommit orders-0@1']);
});

test('explicit commits and commits of the processed offsets take effect in call order', async () => {
  const { broker, consumer, commitAt } = await start();
  await Promise.all([consumer.commit(), commitAt(1), consumer.commit(), commitAt(0)]);
  expect(broker.writes).toEqual([2, 1, 2, 0].map((offset) => `OffsetCommit orders-0@${offset}`));
});

test('an offset that was queued before the partition was lost keeps its member epoch', async () => {
  const { broker, commitAt, rejoin } = await start();
  const queued: Promise<void>[] = [];
  void broker.delayNext(OffsetCommit, () => {
    queued.push(commitAt(2));
    return rejoin();
  });
  await commitAt(1);
  await Promise.all(queued);
  expect(broker.requestsOf(OffsetCommit).map((request) => request.generationIdOrMemberEpoch)).toEqual([1, 1]);
});

test.each([
  { partitions: [0], epoch: 2 },
  { partitions: [0, 1], epoch: 1 },
])('a queued commit gets the new epoch only if it lost no partition: $partitions', async ({ partitions, epoch }) => {
  const { broker, consumer, commitAt } = await start();
  const assign = (assigned: number[]): Promise<void> => {
    broker.assign(assigned);
    return until(() => consumer.assignment.get('orders')?.length === assigned.length);
  };
  await assign([0, 1]);
  const queued: Promise<void>[] = [];
  void broker.delayNext(OffsetCommit, async () => {
    queued.push(consumer.commit(partitions.map((partition) => ({ topic: 'orders', partition, offset: 0 }))));
    await assign([0]);
    broker.bumpMemberEpoch();
    await until(() => consumer.groupMetadata?.epoch === 2);
  });
  await commitAt(1);
  await Promise.all(queued);
  expect(broker.requestsOf(OffsetCommit).map((request) => request.generationIdOrMemberEpoch)).toEqual([1, epoch]);
});

test('a queued commit of the processed offsets fails if the partition is lost', async () => {
  const { broker, consumer, commitAt, rejoin } = await start();
  void broker.delayNext(OffsetCommit, rejoin);
  const [, queued] = await Promise.allSettled([commitAt(1), consumer.commit()]);
  expect(queued).toMatchObject({ reason: { code: 'REBALANCE_IN_PROGRESS' } });
  expect(broker.writes).not.toContain('OffsetCommit orders-0@2');
});

test('a lookup that a seek has overridden gives a lost partition no offset to commit', async () => {
  const { broker, consumer, commitAt, rejoin } = await start();
  const commits: Promise<unknown>[] = [];
  const lookedUp = broker.delayNext(ListOffsets, () => {
    consumer.seek('orders', 0, 1);
    commits.push(Promise.allSettled([commitAt(0), consumer.commit()]));
    return rejoin();
  });
  consumer.seek('orders', 0, 'latest');
  await lookedUp;
  await Promise.all(commits);
  expect(broker.writes).toEqual(['OffsetCommit orders-0@0']);
});

test('a commit after closing does not report success for offsets that it left out', async () => {
  const { consumer } = await start();
  await consumer.close();
  await expect(consumer.commit()).rejects.toMatchObject({ code: 'CLOSED' });
});

test('an offset is not committed for the successor of its topic', async () => {
  const { broker, consumer } = await start();
  consumer.pause('orders');
  broker.recreate('orders');
  broker.kafka.cluster.metadata.invalidate('orders');
  await consumer.commit();
  expect(broker.writes).toEqual([]);
});
