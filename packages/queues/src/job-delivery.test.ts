import { AcknowledgeType } from '@tidelog/broker';
import { ErrorCode, JobOutcome, ShareAcknowledge, ShareFetch } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { queue, QueueBroker } from './testing/queue-broker.ts';

const completed = { held: [0], outcomes: [{ token: 0, outcome: JobOutcome.COMPLETE }], maxJobs: 0 };

/** Returns a share consumer of the queue. It sends one fetch, and then one acknowledgement of the first job. */
function memberOf({ request, topicId }: QueueBroker) {
  const member = { groupId: queue, memberId: 'member' };
  const topics = (...acknowledgementBatches: { firstOffset: 0; lastOffset: 0; acknowledgeTypes: number[] }[]) => [
    { topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] },
  ];
  const limits = { maxWaitMs: 0, minBytes: 1, maxRecords: 10, batchSize: 10, forgottenTopicsData: [] };
  const accepted = topics({ firstOffset: 0, lastOffset: 0, acknowledgeTypes: [AcknowledgeType.ACCEPT] });
  return {
    async fetch() {
      const { responses } = await request(ShareFetch, { ...member, ...limits, shareSessionEpoch: 0, topics: topics() });
      return responses[0]?.partitions[0];
    },
    close: () => request(ShareAcknowledge, { ...member, shareSessionEpoch: -1, topics: [] }),
    async accept() {
      const { responses } = await request(ShareAcknowledge, { ...member, shareSessionEpoch: 1, topics: accepted });
      return responses[0]?.partitions[0];
    },
  };
}

test('each job has its own record, even if the jobs start in another order than that of the log', async () => {
  const { broker, add, alter, fetch } = await QueueBroker.start();
  await add(1, ['a', 'b']);
  broker.time.jump(1);
  await alter('RESCHEDULE', { ids: ['a'] });
  expect(await fetch()).toMatchObject({
    ids: ['b', 'a'],
    jobs: [
      { token: 0, offset: 1 },
      { token: 1, offset: 0 },
    ],
  });
});

test('a replaced leader, which cannot commit, does not renew a lock', async () => {
  const leader = await QueueBroker.start();
  await leader.add(1, ['a']);
  await leader.fetch();
  await leader.stopReplication();
  const renewal = await leader.broker.time.runUntil(leader.fetch({ held: [0] }), 5000);
  expect(renewal).toMatchObject({ errorCode: ErrorCode.REQUEST_TIMED_OUT });
});

test('a member acquires only adjacent offsets together, and finishes only the job that it acknowledges', async () => {
  const leader = await QueueBroker.start();
  await leader.add(1, ['a', 'b']);
  await leader.add(2, ['c']);
  const member = memberOf(leader);
  expect((await member.fetch())?.acquiredRecords).toEqual([
    { firstOffset: 0, lastOffset: 1, deliveryCount: 1 },
    { firstOffset: 3, lastOffset: 3, deliveryCount: 1 },
  ]);
  expect(await member.accept()).toMatchObject({ errorCode: ErrorCode.NONE });
  await leader.failOver();
  expect(await leader.fetch()).toMatchObject({ ids: ['b', 'c'] });
});

test("a member's acknowledgement fails unless it holds the job", async () => {
  const leader = await QueueBroker.start();
  await leader.add(1, ['a']);
  await leader.fetch();
  const member = memberOf(leader);
  await member.fetch();
  expect(await member.accept()).toMatchObject({ errorCode: ErrorCode.INVALID_RECORD_STATE });
});

test("a member's acknowledgement fails unless it is committed", async () => {
  const leader = await QueueBroker.start();
  await leader.add(1, ['a']);
  const member = memberOf(leader);
  await member.fetch();
  await leader.stopReplication();
  const result = await leader.broker.time.runUntil(member.accept(), 5000);
  expect(result).toMatchObject({ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER });
});

test("a job does not finish during a backup's hold, so that the backup cannot lack its output", async () => {
  const { queues, add, fetch, status } = await QueueBroker.start();
  await add(1, ['a']);
  await fetch();
  const endHold = queues.holdAcknowledgements(60_000);
  const reported = fetch(completed);
  expect(await status()).toMatchObject({ active: 1 });
  endHold();
  await reported;
  expect(await status()).toMatchObject({ active: 0, waiting: 0 });
});

test("a member's jobs are released when its session ends, long before their locks expire", async () => {
  const leader = await QueueBroker.start();
  await leader.add(1, ['a']);
  const member = memberOf(leader);
  await member.fetch();
  await member.close();
  await leader.broker.time.advance(2000);
  expect(await leader.status()).toMatchObject({ waiting: 1, active: 0 });
});
