import { afterEach, expect, test } from 'vitest';
import { ErrorCode } from '@tidelog/protocol';
import { fetch, listOffset, pause, produce, until } from '../testing/client.ts';
import { batchOf, valuesIn } from '../testing/records.ts';
import { ScriptedCluster, type ClusterOptions } from '../testing/scripted-cluster.ts';

const topicId = 'TTTTTTTTTTTTTTTTTTTTTQ';
let cluster: ScriptedCluster;

async function start(options: Partial<ClusterOptions> = {}, replicas: number[][] = [[1, 2, 3]]): Promise<void> {
  cluster = await ScriptedCluster.start({ brokers: 3, ...options });
  cluster.controller.createTopic({ name: 'events', topicId, replicas });
}

afterEach(() => cluster.stop());

function endsOf(partition = 0): number[] {
  return [1, 2, 3].map((id) => cluster.broker(id).replicas.get('events', partition)?.logEndOffset ?? -1);
}

function isr(): readonly number[] {
  return cluster.controller.image.topics.partition(topicId, 0)?.isr ?? [];
}

async function contentOf(nodeId: number): Promise<string[]> {
  const replica = cluster.broker(nodeId).replicas.get('events', 0);
  const outcome = await replica?.read({ offset: 0, maxBytes: 1e6, minOneBatch: true, upTo: 'logEnd' });
  return outcome?.kind === 'data' ? valuesIn(outcome.records) : [];
}

test('an acks=all produce completes when every in-sync replica has the records', async () => {
  await start();
  const response = await produce(cluster.broker(1), { topicId, values: ['a', 'b'] });
  expect([response.errorCode, response.baseOffset]).toEqual([ErrorCode.NONE, 0]);
  expect(endsOf()).toEqual([2, 2, 2]);
  expect(await contentOf(3)).toEqual(['0:a', '1:b']);
});

test('an acks=all produce stops waiting for a stopped follower when its connection closes', async () => {
  await start();
  await cluster.stopBroker(3);
  const connection = new AbortController();
  const response = produce(cluster.broker(1), { topicId, timeoutMs: 3_600_000, closed: connection.signal });
  await until(() => cluster.broker(2).replicas.get('events', 0)?.logEndOffset === 1, 'the running follower');
  connection.abort();
  expect([(await response).errorCode, isr()]).toEqual([ErrorCode.REQUEST_TIMED_OUT, [1, 2, 3]]);
});

test('followers roll segments by segment.ms like the leader when records have no timestamps', async () => {
  await start({ log: { segmentMs: 1 } });
  const records = [{ key: null, value: Buffer.from('a'), timestamp: -1 }];
  await produce(cluster.broker(1), { topicId, records: batchOf([], { records }) });
  const due = Date.now() + 2;
  await until(() => Date.now() > due, 'the segments to exceed segment.ms');
  await produce(cluster.broker(1), { topicId, records: batchOf([], { records }) });
  expect([1, 2, 3].map((id) => cluster.broker(id).replicas.get('events', 0)?.log?.segmentCount)).toEqual([2, 2, 2]);
});

test('the first acks=all produce to a new topic is not delayed by a waiting follower fetch', async () => {
  await start({ settings: { 'replica.fetch.wait.max.ms': 600_000 } });
  await produce(cluster.broker(1), { topicId });
  const other = 'SSSSSSSSSSSSSSSSSSSSSQ';
  await pause(50);
  cluster.controller.createTopic({ name: 'other', topicId: other, replicas: [[1, 2, 3]] });
  expect((await produce(cluster.broker(1), { topicId: other })).errorCode).toBe(ErrorCode.NONE);
});

test('a partition that is removed and re-added before the next fetch stays in the session', async () => {
  const everywhere = [1, 2, 3];
  await start({}, [everywhere, everywhere]);
  await produce(cluster.broker(1), { topicId });
  // Re-elect the same leader. Followers then remove and re-add the partition within one event loop iteration.
  cluster.controller.elect(topicId, 0, { leader: 1 });
  expect((await produce(cluster.broker(1), { topicId, timeoutMs: 2000 })).errorCode).toBe(ErrorCode.NONE);
  expect((await produce(cluster.broker(1), { topicId, timeoutMs: 2000 })).errorCode).toBe(ErrorCode.NONE);
});

test('with flush.before.ack, an acknowledged record is synced on every replica', async () => {
  await start({ log: { flushBeforeAck: true } });
  await produce(cluster.broker(1), { topicId, values: ['durable'] });
  const recoveryPoints = [1, 2, 3].map((id) => cluster.broker(id).replicas.get('events', 0)?.log?.recoveryPoint);
  expect(recoveryPoints).toEqual([1, 1, 1]);
});

/**
 * Crashes and restarts a broker while the partition has no leader. The broker's disk syncs block until the returned
 * function is called.
 */
async function crash(nodeId: number): Promise<() => void> {
  const before = await cluster.stopBroker(nodeId, { clean: false });
  before.world.disk.unlock(`${before.directory}/.lock`);
  cluster.controller.elect(topicId, 0, { leader: -1 });
  let releaseSyncs: () => void = () => undefined;
  const again = await cluster.startBroker(nodeId, before);
  again.world.disk.syncsWaitFor = new Promise((resolve) => (releaseSyncs = resolve));
  return releaseSyncs;
}

test('with flush.before.ack, a retried batch left unsynced by a crash is acked only after a sync', async () => {
  await start({ brokers: 1, log: { flushBeforeAck: true } }, [[1]]);
  const batch = { producerId: 1, producerEpoch: 0, baseSequence: 0 };
  await produce(cluster.broker(1), { topicId, records: batchOf(['a'], batch) });
  const releaseSyncs = await crash(1);
  cluster.controller.elect(topicId, 0, { leader: 1 });
  let isAcknowledged = false;
  const repeated = produce(cluster.broker(1), { topicId, records: batchOf(['a'], batch) });
  void repeated.then(() => (isAcknowledged = true));
  await pause(50);
  expect([isAcknowledged, cluster.broker(1).replicas.get('events', 0)?.highWatermark]).toEqual([false, 0]);
  releaseSyncs();
  expect(await repeated).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: 0 });
});

test('with flush.before.ack, a crashed follower rejoins the ISR only after it has synced its log', async () => {
  await start({ brokers: 2, log: { flushBeforeAck: true } }, [[1, 2]]);
  await produce(cluster.broker(1), { topicId });
  const releaseSyncs = await crash(2);
  cluster.controller.elect(topicId, 0, { leader: 1, isr: [1] });
  await pause(50);
  expect(isr()).toEqual([1]);
  releaseSyncs();
  await until(() => isr().length === 2, 'the follower to join the ISR');
});

test('followers adopt the high watermark of the leader', async () => {
  await start();
  await produce(cluster.broker(1), { topicId, values: ['a'] });
  await produce(cluster.broker(1), { topicId, values: ['b'] });
  await until(() => cluster.broker(2).replicas.get('events', 0)?.highWatermark === 2, 'the high watermark');
});

/** Waits for `count` event loop iterations. */
async function loopIterations(count: number): Promise<void> {
  for (let i = 0; i < count; i++) await new Promise((resolve) => setImmediate(resolve));
}

test('an idle cluster sends no fetch requests until replica.fetch.wait.max.ms expires', async () => {
  await start(
    { settings: { 'replica.fetch.wait.max.ms': 600_000 } },
    Array.from({ length: 50 }, () => [1, 2, 3]),
  );
  const response = await produce(cluster.broker(1), { topicId, partition: 7 });
  expect(response.errorCode).toBe(ErrorCode.NONE);
  // Both followers have the record. Let in-flight requests finish, until each follower has one waiting fetch.
  for (let before = -1; before !== cluster.fetches; await loopIterations(100)) {
    before = cluster.fetches;
    expect(before).toBeLessThan(100);
  }
  const idle = cluster.fetches;
  await loopIterations(500);
  expect(cluster.fetches).toBe(idle);
});

test('a disconnected follower leaves the ISR and rejoins after it has caught up', async () => {
  await start({ settings: { 'replica.lag.time.max.ms': 200 } });
  await produce(cluster.broker(1), { topicId });
  cluster.disconnect(3, 1);
  const response = await produce(cluster.broker(1), { topicId, values: ['without 3'] });
  expect(response.errorCode).toBe(ErrorCode.NONE);
  await until(() => String(isr()) === '1,2', 'broker 3 to leave the ISR');
  cluster.reconnect(3, 1);
  await until(() => isr().length === 3, 'the ISR to grow');
  expect(await contentOf(3)).toEqual(await contentOf(1));
});

test('a follower that was added during the leader epoch leaves the ISR when it is disconnected', async () => {
  await start({ brokers: 2, settings: { 'replica.lag.time.max.ms': 200 } }, [[1]]);
  await produce(cluster.broker(1), { topicId });
  cluster.controller.commit({ type: 'partitionChange', topicId, partitionId: 0, replicas: [1, 2] });
  await until(() => isr().length === 2, 'the ISR to grow');
  cluster.disconnect(2, 1);
  expect((await produce(cluster.broker(1), { topicId })).errorCode).toBe(ErrorCode.NONE);
  expect(isr()).toEqual([1]);
});

test('an ISR check of many partitions yields to the event loop between batches', async () => {
  const many = Array.from({ length: 200 }, () => [1, 2]);
  await start({ brokers: 2 }, many);
  const { replicas, world } = cluster.broker(1);
  await until(() => replicas.isSettled, 'the replicas to become leaders');
  const notified: number[] = [];
  for (const replica of replicas.all()) {
    replica.submit = ({ type }) => {
      if (type !== 'brokersChanged') return;
      notified.push(replica.partition);
      // At 0.5 ms each, 200 replicas take far too long to be processed in one event loop iteration.
      const end = world.clock.monotonic() + 0.5;
      while (world.clock.monotonic() < end) {
        // Block the event loop.
      }
    };
  }
  cluster.controller.fence(2, true);
  expect(notified.length).toBeLessThan(200);
  await until(() => notified.length === 200, 'the remaining replicas');
});

test('below min.insync.replicas, acks=all is rejected and the high watermark does not advance', async () => {
  await start({ minInsyncReplicas: 2, settings: { 'replica.lag.time.max.ms': 500 } });
  // Without a controller, a pause of the test process cannot shrink the ISR before the first record is committed.
  cluster.controller.isDown = true;
  await produce(cluster.broker(1), { topicId });
  cluster.disconnect(2, 1);
  cluster.disconnect(3, 1);
  cluster.controller.isDown = false;
  const waiting = await produce(cluster.broker(1), { topicId, timeoutMs: 400 });
  expect(waiting.errorCode).not.toBe(ErrorCode.NONE);
  await until(() => isr().length === 1, 'the ISR to shrink');
  expect((await produce(cluster.broker(1), { topicId })).errorCode).toBe(ErrorCode.NOT_ENOUGH_REPLICAS);
  expect((await produce(cluster.broker(1), { topicId, acks: 1 })).errorCode).toBe(ErrorCode.NONE);
  expect(await listOffset(cluster.broker(1), 'events', -1)).toBe(1);
});

test('a failover keeps acknowledged records, and the old leader truncates uncommitted ones', async () => {
  await start();
  await produce(cluster.broker(1), { topicId, values: ['kept'] });
  cluster.disconnect(2, 1);
  cluster.disconnect(3, 1);
  await produce(cluster.broker(1), { topicId, values: ['lost', 'lost too'], acks: 1 });
  cluster.controller.elect(topicId, 0, { leader: 2, isr: [2, 3] });
  const stale = await produce(cluster.broker(1), { topicId });
  expect(stale.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  expect(stale.currentLeader).toEqual({ leaderId: 2, leaderEpoch: 1 });
  const response = await produce(cluster.broker(2), { topicId, values: ['new'] });
  expect([response.errorCode, response.baseOffset]).toEqual([ErrorCode.NONE, 1]);
  await until(() => isr().length === 3, 'the old leader to follow');
  for (const id of [1, 2, 3]) expect(await contentOf(id)).toEqual(['0:kept', '1:new']);
});

test('a restarted follower resumes at its log end, and one with an empty disk replicates everything', async () => {
  await start();
  await produce(cluster.broker(1), { topicId, values: ['a'] });
  const stopped = await cluster.stopBroker(3);
  cluster.controller.elect(topicId, 0, { leader: 1, isr: [1, 2] });
  await produce(cluster.broker(1), { topicId, values: ['b'] });
  await cluster.startBroker(3, stopped);
  await until(() => isr().length === 3, 'the restarted follower');
  expect(await contentOf(3)).toEqual(['0:a', '1:b']);
  (await cluster.stopBroker(2)).removeFiles();
  cluster.controller.elect(topicId, 0, { leader: 1, isr: [1, 3] });
  await cluster.startBroker(2);
  await until(() => isr().length === 3, 'the empty follower');
  expect(await contentOf(2)).toEqual(['0:a', '1:b']);
});

test('an empty follower starts at the log start offset of the leader', async () => {
  await start();
  for (const value of ['a', 'b', 'c']) await produce(cluster.broker(1), { topicId, values: [value] });
  (await cluster.stopBroker(3)).removeFiles();
  cluster.controller.elect(topicId, 0, { leader: 1, isr: [1, 2] });
  const leader = cluster.broker(1).replicas.get('events', 0);
  leader?.log?.incrementLogStartOffset(2, 'test');
  leader?.onLogStartMoved();
  await cluster.startBroker(3);
  await until(() => isr().length === 3, 'the follower to join the ISR');
  expect(cluster.broker(3).replicas.get('events', 0)?.logStartOffset).toBe(2);
});

test('an ISR change is retried until the controller is available again', async () => {
  await start({ settings: { 'replica.lag.time.max.ms': 100 } });
  cluster.controller.isDown = true;
  await produce(cluster.broker(1), { topicId });
  cluster.disconnect(3, 1);
  const waiting = produce(cluster.broker(1), { topicId, timeoutMs: 50_000 });
  const failedBefore = cluster.failedControllerRequests;
  await until(() => cluster.failedControllerRequests >= failedBefore + 2, 'the leader to retry');
  expect(isr()).toEqual([1, 2, 3]);
  cluster.controller.isDown = false;
  expect((await waiting).errorCode).toBe(ErrorCode.NONE);
  await until(() => String(isr()) === '1,2', 'broker 3 to leave the ISR');
});

test('a broker deletes its replica when the partition is reassigned or the topic is deleted', async () => {
  await start();
  await produce(cluster.broker(1), { topicId });
  cluster.controller.commit({ type: 'partitionChange', topicId, partitionId: 0, replicas: [1, 2], isr: [1, 2] });
  // On a busy machine, a broker defers metadata changes to a later event loop iteration.
  await expect.poll(() => cluster.broker(3).replicas.isSettled, { timeout: 30_000 }).toBe(true);
  expect(cluster.broker(3).replicas.get('events', 0)).toBeUndefined();
  expect(cluster.broker(3).store.get('events', 0)).toBeUndefined();
  cluster.controller.commit({ type: 'removeTopic', topicId });
  await expect.poll(() => cluster.broker(1).replicas.isSettled, { timeout: 30_000 }).toBe(true);
  expect(cluster.broker(1).replicas.size).toBe(0);
});

test('a produce to a recreated topic is not appended to the replica of the deleted topic', async () => {
  await start({ brokers: 1 }, [[1]]);
  const { replicas, world } = cluster.broker(1);
  // Make each election slow enough that the broker defers later metadata changes to another event loop iteration.
  const onElected = (): void => {
    const end = world.clock.monotonic() + 12;
    while (world.clock.monotonic() < end) {
      // Block the event loop.
    }
  };
  replicas.addLeadershipListener({ onElected, onResigned: () => undefined });
  cluster.controller.createTopic({ name: 'slow', topicId: 'SSSSSSSSSSSSSSSSSSSSSQ', replicas: [[1], [1]] });
  cluster.controller.commit({ type: 'removeTopic', topicId });
  const newId = 'NNNNNNNNNNNNNNNNNNNNNQ';
  cluster.controller.createTopic({ name: 'events', topicId: newId, replicas: [[1]] });
  expect(replicas.isSettled).toBe(false);
  const early = await produce(cluster.broker(1), { topicId: newId, isEarly: true });
  expect(early.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  expect((await produce(cluster.broker(1), { topicId: newId, values: ['kept'] })).errorCode).toBe(ErrorCode.NONE);
  expect(await contentOf(1)).toEqual(['0:kept']);
});

test('a consumer is redirected to the follower in its rack and reads committed records from it', async () => {
  await start({ settings: { 'replica.selector.class': 'org.apache.kafka.common.replica.RackAwareReplicaSelector' } });
  await produce(cluster.broker(1), { topicId, values: ['near'] });
  const hint = await fetch(cluster.broker(1), { topicId, offset: 0, rackId: 'rack-2' });
  expect([hint.preferredReadReplica, hint.records?.byteLength]).toEqual([2, 0]);
  const response = await fetch(cluster.broker(2), { topicId, offset: 0, rackId: 'rack-2', maxWaitMs: 2000 });
  expect(valuesIn(response.records)).toEqual(['0:near']);
});

test('a sessionless follower fetch does not return early for an unchanged high watermark', async () => {
  await start({ settings: { 'replica.selector.class': 'org.apache.kafka.common.replica.RackAwareReplicaSelector' } });
  await produce(cluster.broker(1), { topicId });
  const startedAt = cluster.broker(1).world.clock.monotonic();
  const replicaState = { replicaId: 2, replicaEpoch: -1 };
  const response = await fetch(cluster.broker(1), {
    topicId,
    offset: 1,
    replicaState,
    maxWaitMs: 200,
    sessionEpoch: -1,
  });
  expect(response.errorCode).toBe(ErrorCode.NONE);
  expect(cluster.broker(1).world.clock.monotonic() - startedAt).toBeGreaterThan(150);
});

test('a retried ISR proposal does not overwrite a newer one', async () => {
  await start({ brokers: 2 }, [[1, 2]]);
  await produce(cluster.broker(1), { topicId });
  const { controller } = cluster;
  const change = { type: 'partitionChange', topicId, partitionId: 0, isr: [1] } as const;
  const decide = controller.alterPartition.bind(controller);
  // A deposed controller responds with NOT_CONTROLLER while its successor changes the partition.
  controller.alterPartition = () => {
    controller.alterPartition = decide;
    controller.commit(change);
    const nothing = { leaderId: 0, leaderEpoch: 0, isr: [], leaderRecoveryState: 0, partitionEpoch: 0 };
    const partitions = [{ partitionIndex: 0, errorCode: ErrorCode.NOT_CONTROLLER, ...nothing }];
    return { errorCode: ErrorCode.NONE, topics: [{ topicId, partitions }] };
  };
  controller.commit(change);
  await until(() => isr().length === 2, 'the ISR to grow');
});

test('a running follower that gets a new broker epoch rejoins the ISR of an idle partition', async () => {
  await start({ brokers: 2 }, [[1, 2]]);
  await produce(cluster.broker(1), { topicId });
  cluster.controller.commit(
    { type: 'partitionChange', topicId, partitionId: 0, isr: [1] },
    { type: 'unregisterBroker', brokerId: 2, brokerEpoch: 200 },
  );
  cluster.controller.registerBroker(2, 201);
  cluster.broker(2).brokerEpoch = 201;
  await until(() => isr().length === 2, 'the ISR to grow');
});

test('requests that reach a follower after a leader change are not counted as failed', async () => {
  await start();
  cluster.controller.elect(topicId, 0, { leader: 2 });
  const former = cluster.broker(1);
  expect((await produce(former, { topicId })).errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  await fetch(former, { topicId, offset: 0, position: { currentLeaderEpoch: 0 } });
  for (const name of ['failedproducerequests', 'failedfetchrequests']) {
    expect(former.metrics.read(`kafka_server_brokertopicmetrics_${name}_total`)).not.toContainEqual([
      expect.anything(),
      1,
    ]);
  }
});

test('a follower that cannot reach the leader leaves the ISR early, and rejoins after its probation', async () => {
  await start({
    minInsyncReplicas: 2,
    settings: { 'replica.lag.time.max.ms': 3_600_000, 'self.healing.enable': true },
  });
  const leader = cluster.broker(1);
  await produce(leader, { topicId });
  cluster.disconnect(3, 1);
  const produced = produce(leader, { topicId });
  const isrHasAfterCheck = (size: number) => (): boolean => {
    leader.replicas.progress.check();
    return isr().length === size;
  };
  await until(() => leader.replicas.get('events', 0)?.core.leader?.followers.get(2)?.logEndOffset === 2, 'a witness');
  await until(isrHasAfterCheck(2), 'the follower to leave the ISR');
  expect([(await produced).errorCode, isr()]).toEqual([ErrorCode.NONE, [1, 2]]);
  cluster.reconnect(3, 1);
  await until(isrHasAfterCheck(3), 'the follower to rejoin the ISR');
});

test("a follower that blocks commits is removed only half a minute after a delay of the leader's disk", async () => {
  const settings = { 'replica.lag.time.max.ms': 3_600_000, 'self.healing.enable': true };
  await start({ settings, log: { flushBeforeAck: true } });
  const leader = cluster.broker(1);
  const checkFor = (seconds: number): void => {
    for (let check = 0; check < 2 * seconds; check++) leader.replicas.progress.check();
  };
  const followerOf = (id: number) => leader.replicas.get('events', 0)?.core.leader?.followers.get(id);
  await produce(leader, { topicId });
  cluster.disconnect(3, 1);
  const synced = Promise.withResolvers<void>();
  leader.world.disk.syncsWaitFor = synced.promise;
  const produced = produce(leader, { topicId });
  await until(() => followerOf(2)?.logEndOffset === 2, 'a witness');
  checkFor(2);
  synced.resolve();
  await until(() => leader.replicas.get('events', 0)?.log?.recoveryPoint === 2, 'the sync');
  checkFor(15);
  expect(followerOf(3)?.isOnProbation).toBe(false);
  checkFor(20);
  expect([(await produced).errorCode, isr()]).toEqual([ErrorCode.NONE, [1, 2]]);
});

test('a follower that blocks commits is not removed early if self.healing.enable is false', async () => {
  await start({ settings: { 'replica.lag.time.max.ms': 3_600_000, 'self.healing.enable': false } });
  const leader = cluster.broker(1);
  await produce(leader, { topicId });
  cluster.disconnect(3, 1);
  const produced = produce(leader, { topicId });
  await until(() => leader.replicas.get('events', 0)?.core.leader?.followers.get(2)?.logEndOffset === 2, 'a witness');
  // These checks cover five times self.healing.timeout.ms.
  for (let check = 0; check < 40; check++) leader.replicas.progress.check();
  cluster.reconnect(3, 1);
  expect([(await produced).errorCode, isr()]).toEqual([ErrorCode.NONE, [1, 2, 3]]);
});
