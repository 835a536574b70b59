/** Tests that work and state from one leader epoch have no effect in the next one. */
import { must } from '@tidelog/base';
import { ErrorCode, Fetch, ListOffsets, OffsetForLeaderEpoch } from '@tidelog/protocol';
import { afterEach, expect, test, vi } from 'vitest';
import { fetch, produce, until } from '../testing/client.ts';
import { batchOf, valuesIn } from '../testing/records.ts';
import { ScriptedCluster } from '../testing/scripted-cluster.ts';
import { FollowedPartition } from './core/followed-partition.ts';
import { applyFetched } from './follower-append.ts';
import type { Replica } from './replica.ts';

const topicId = 'TTTTTTTTTTTTTTTTTTTTTQ';
let cluster: ScriptedCluster;

afterEach(() => cluster.stop());

/** Starts three replicas that have committed the record `a`. Every fetch returns one batch. */
async function start(): Promise<void> {
  const settings = { 'replica.fetch.max.bytes': 1, 'replica.fetch.backoff.ms': 20, 'replica.fetch.wait.max.ms': 20 };
  cluster = await ScriptedCluster.start({ brokers: 3, settings: { ...settings, 'replica.lag.time.max.ms': 600_000 } });
  cluster.controller.createTopic({ name: 'events', topicId, replicas: [[1, 2, 3]] });
  await produce(cluster.broker(1), { topicId, values: ['a'], timeoutMs: 60_000 });
  await until(() => [2, 3].every((id) => replicaOn(id).highWatermark === 1), 'the high watermark to propagate');
  // Take the controller down so that the ISR changes only when a test sets it.
  cluster.controller.isDown = true;
}

const replicaOn = (id: number): Replica => must(cluster.broker(id).replicas.getById(topicId, 0));

async function elect(leader: number, isr: number[]): Promise<void> {
  cluster.controller.elect(topicId, 0, { leader, isr });
  await until(() => replicaOn(leader).role === 'leader', 'the election');
}

async function write(id: number, ...values: string[]): Promise<void> {
  for (const value of values) {
    const { errorCode } = await produce(cluster.broker(id), { topicId, values: [value], acks: 1, timeoutMs: 60_000 });
    expect(errorCode).toBe(ErrorCode.NONE);
  }
}

async function contentOf(id: number): Promise<string[]> {
  const replica = replicaOn(id);
  const outcome = await replica.read({
    offset: replica.logStartOffset,
    maxBytes: 1e6,
    minOneBatch: true,
    upTo: 'logEnd',
  });
  return outcome.kind === 'data' ? valuesIn(outcome.records) : [];
}

/** Disconnects both followers from broker 1, which then commits the values alone. */
async function commitAlone(...values: string[]): Promise<void> {
  for (const follower of [2, 3]) cluster.disconnect(follower, 1);
  await elect(1, [1]);
  await write(1, ...values);
  expect(replicaOn(1).highWatermark).toBe(1 + values.length);
}

test('a truncation that is still pending when the follower becomes leader is canceled', async () => {
  await start();
  await commitAlone('b');
  const log = must(replicaOn(1).log);
  await log.flush();
  // The truncation must first lower the recovery point on disk, which waits for this sync.
  const sync = Promise.withResolvers<void>();
  cluster.broker(1).world.disk.syncsWaitFor = sync.promise;
  const truncateTo = vi.spyOn(log, 'truncateTo');
  await elect(2, [2]);
  await until(() => truncateTo.mock.calls.length > 0, 'the truncation to be requested');
  await elect(1, [1]);
  const written = write(1, 'c');
  await until(() => log.logEndOffset === 3, 'the append');
  sync.resolve();
  await written;
  await truncateTo.mock.results[0]?.value;
  expect(await contentOf(1)).toEqual(['0:a', '1:b', '2:c']);
});

test('an out-of-range follower that becomes leader ignores the offsets of the former leader', async () => {
  await start();
  await commitAlone('b', 'c');
  replicaOn(1).log?.incrementLogStartOffset(3, 'test');
  // Broker 1 misses the election, so it still responds to the follower's second ListOffsets request.
  const former = cluster.broker(1);
  cluster.controller.removePublisher(former.replicas);
  const requests = vi.spyOn(former, 'request');
  let listOffsets = 0;
  cluster.beforeRequest = (from, api) => {
    if (from !== 2 || api !== ListOffsets || ++listOffsets !== 2) return;
    cluster.controller.elect(topicId, 0, { leader: 2, isr: [2] });
  };
  cluster.reconnect(2, 1);
  await until(() => replicaOn(2).role === 'leader', 'the election');
  await Promise.all(requests.mock.results.map(({ value }) => value as unknown));
  await write(2, 'x');
  expect(await contentOf(2)).toEqual(['0:a', '1:x']);
});

/** Leaves broker 3 with the records `a` and `b`, and with a leader's high watermark of 4. */
async function withLaggingFollower(): Promise<void> {
  await start();
  await commitAlone('b', 'c', 'd');
  cluster.beforeRequest = (from, api) => {
    if (from === 3 && api === Fetch && replicaOn(3).logEndOffset > 1) cluster.disconnect(3, 1);
  };
  cluster.reconnect(3, 1);
  await until(() => replicaOn(3).highWatermark === 2, 'one more batch');
  expect(replicaOn(3).lag).toBe(2);
}

test("a follower does not apply the former leader's high watermark to the records of a new leader", async () => {
  await withLaggingFollower();
  cluster.disconnect(1, 2);
  await elect(2, [2, 1]);
  await write(2, 'x', 'y');
  await until(() => replicaOn(3).logEndOffset === 3, 'the uncommitted records to be replicated');
  expect([replicaOn(3).highWatermark, replicaOn(3).lag]).toEqual([1, 0]);
});

test("a demoted leader does not apply an earlier leader's high watermark to its own pending write", async () => {
  await withLaggingFollower();
  cluster.disconnect(1, 3);
  await elect(3, [3, 1]);
  expect(replicaOn(3).append(batchOf(['x']), { acks: 0, origin: 'client' }).kind).toBe('accepted');
  await elect(1, [1]);
  await until(() => replicaOn(3).logEndOffset === 3, 'the write');
  expect(replicaOn(3).highWatermark).toBe(2);
});

test.each([
  { ending: 'at', lost: ['b'], isr: [1, 2, 3] },
  // The lost records are committed here, so the election of broker 2 is unclean.
  { ending: 'after', lost: ['b', 'c'], isr: [1] },
])('a diverged log that ends $ending the log start offset of the leader is discarded', async ({ lost, isr }) => {
  await start();
  for (const follower of [2, 3]) cluster.disconnect(follower, 1);
  await elect(1, isr);
  await write(1, ...lost);
  cluster.disconnect(1, 2);
  await elect(2, [2]);
  await write(2, 'x');
  await elect(2, [2]);
  await write(2, 'y');
  await until(() => replicaOn(2).highWatermark === 3, 'the records to be committed');
  replicaOn(2).log?.incrementLogStartOffset(2, 'test');
  const discard = vi.spyOn(must(replicaOn(1).log), 'truncateFullyAndStartAt');
  cluster.reconnect(1, 2);
  const hasCaughtUp = (): boolean => replicaOn(1).log?.latestEpoch === 3 && replicaOn(1).logEndOffset === 3;
  await until(hasCaughtUp, 'the former leader to catch up');
  expect([await contentOf(1), discard.mock.calls[0]?.[0]]).toEqual([['2:y'], 2]);
});

test('a follower whose diverged log is as long as the log of the leader truncates it', async () => {
  await start();
  await commitAlone('lost');
  cluster.disconnect(1, 2);
  await elect(2, [2]);
  await write(2, 'x', 'y');
  cluster.reconnect(1, 2);
  await until(() => replicaOn(1).highWatermark === 3, 'the former leader to catch up');
  expect(await contentOf(1)).toEqual(['0:a', '1:x', '2:y']);
});

test('a new leader reports the end offset of its epoch before its first write', async () => {
  await start();
  await elect(2, [1, 2, 3]);
  const topics = [{ topic: 'events', partitions: [{ partition: 0, currentLeaderEpoch: 1, leaderEpoch: 1 }] }];
  const response = await cluster.broker(2).request(OffsetForLeaderEpoch, { replicaId: -1, topics });
  expect(response.topics[0]?.partitions[0]).toMatchObject({ leaderEpoch: 1, endOffset: 1 });
});

test('a follower does not append a batch of a leader epoch that it has not validated (KAFKA-18723)', async () => {
  await start();
  const response = await fetch(cluster.broker(1), { topicId, offset: 1 });
  const records = batchOf(['x'], { baseOffset: 1, partitionLeaderEpoch: 1 });
  const sendToLeader = (): Promise<never> => Promise.reject(new Error('unexpected request'));
  applyFetched(new FollowedPartition(replicaOn(2)), { ...response, records }, { sendToLeader, wallNow: 0 });
  expect(replicaOn(2).nextOffset).toBe(1);
});

test('an append for an earlier leader epoch is rejected by the re-elected leader', async () => {
  await start();
  await elect(1, [1, 2, 3]);
  const outcome = replicaOn(1).append(batchOf(['x']), { acks: 0, origin: 'coordinator', expectedLeaderEpoch: 0 });
  expect(outcome).toMatchObject({ kind: 'rejected', error: ErrorCode.NOT_LEADER_OR_FOLLOWER });
});
