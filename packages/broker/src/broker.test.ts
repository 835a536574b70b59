import { Chunks, type World } from '@tidelog/base';
import { createLoopWorld, VirtualTime } from '@tidelog/base/testing';
import { defaultLogConfig, type PartitionLog } from '@tidelog/log';
import { newPartition, type AnyMetadataRecord } from '@tidelog/metadata';
import {
  buildBatch,
  CreateTopics,
  DescribeTopicPartitions,
  ErrorCode,
  Fetch,
  ListGroups,
  ListTransactions,
  Metadata,
  Produce,
} from '@tidelog/protocol';
import { afterEach, expect, test } from 'vitest';
import { IsolationMonitor } from './lifecycle/isolation-monitor.ts';
import { pause, until } from './testing/client.ts';
import { batchOf } from './testing/records.ts';
import { StandaloneBroker } from './testing/standalone-broker.ts';

const topicId = 'TTTTTTTTTTTTTTTTTTTTTQ';
let standalone: StandaloneBroker;

afterEach(() => standalone.stop());

test('a heartbeat reports a metadata offset only after that offset is fully applied', async () => {
  const real = createLoopWorld();
  let clockStepMs = 0;
  let tookMs = 0;
  // Each clock read advances the time, so that the broker needs many event loop iterations to apply one metadata delta.
  const clock = { wall: () => real.clock.wall(), monotonic: () => real.clock.monotonic() + (tookMs += clockStepMs) };
  const world: World = { ...real, clock };
  standalone = await StandaloneBroker.start(world);
  const { heartbeats, broker } = standalone;
  const whileAtWork: number[] = [];
  const leads = (): number => [...broker.replicas.all()].filter(({ role }) => role === 'leader').length;
  standalone.onHeartbeat = ({ currentMetadataOffset }) => {
    if (leads() < 40) whileAtWork.push(currentMetadataOffset);
    return {};
  };
  clockStepMs = 6;
  const partitions = Array.from({ length: 40 }, (_, partitionId) => {
    return newPartition({ topicId, partitionId, replicas: [1] });
  });
  const offset = standalone.commit({ type: 'topic', name: 'many', topicId }, ...partitions);
  await until(() => heartbeats.at(-1)?.currentMetadataOffset === offset, 'a heartbeat with the new offset');
  expect(leads()).toBe(40);
  expect(whileAtWork.length).toBeGreaterThan(0);
  expect(Math.max(...whileAtWork)).toBeLessThan(offset);
});

test('a dynamic log cleaner config takes effect without a restart', async () => {
  standalone = await StandaloneBroker.start();
  const log = standalone.store.create({ topic: 't', topicId, partition: 0, config: compacted });
  const filled = await fill(log);
  await until(() => sizeOf(log) < filled, 'the log to be compacted');
  // Segments are compacted one at a time, so wait until the size stops changing.
  for (let before = filled; before !== sizeOf(log); await pause(100)) before = sizeOf(log);
  standalone.commit(rate('1'));
  const filledAgain = await fill(log);
  await pause(200);
  expect(sizeOf(log)).toBe(filledAgain);
});

test('a change of cordoned.log.dirs is reported to the controller in a heartbeat', async () => {
  standalone = await StandaloneBroker.start();
  const { heartbeats } = standalone;
  expect(heartbeats.at(-1)?.cordonedLogDirs).toEqual([]);
  const configs = { resourceType: 4, resourceName: '1', name: 'cordoned.log.dirs' };
  standalone.commit({ type: 'config', ...configs, value: '*' });
  await until(() => heartbeats.at(-1)?.cordonedLogDirs?.length === 2, 'the directory and ALL_CORDONED');
  standalone.commit({ type: 'config', ...configs, value: null });
  await until(() => heartbeats.at(-1)?.cordonedLogDirs?.length === 0, 'a heartbeat without cordoned directories');
});

test('an internal topic that a Metadata request auto-creates is compacted', async () => {
  standalone = await StandaloneBroker.start();
  const names = ['__consumer_offsets', '__transaction_state', 'plain'];
  await standalone.request(Metadata, { topics: names.map((name) => ({ name })), allowAutoTopicCreation: true });
  const policies = standalone.requestedTopics.map(({ name, configs }) => [
    name,
    configs?.find((one) => one.name === 'cleanup.policy'),
  ]);
  const compact = expect.objectContaining({ value: 'compact' });
  expect(policies).toEqual([
    ['__consumer_offsets', compact],
    ['__transaction_state', compact],
    ['plain', undefined],
  ]);
});

test('transaction.partition.verification.enable can be changed at runtime', async () => {
  standalone = await StandaloneBroker.start();
  standalone.commit({ type: 'topic', name: 't', topicId }, newPartition({ topicId, partitionId: 0, replicas: [1] }));
  await until(() => standalone.broker.replicas.get('t', 0)?.role === 'leader', 'the leader');
  const set = (value: string | null): void => {
    const name = 'transaction.partition.verification.enable';
    standalone.commit({ type: 'config', resourceType: 4, resourceName: '', name, value });
  };
  const write = async (producerId: number): Promise<number | undefined> => {
    const producer = { producerId, producerEpoch: 0, baseSequence: 0, isTransactional: true };
    const partitionData = [{ index: 0, records: batchOf(['x'], producer) }];
    const request = { transactionalId: 'id', acks: -1, timeoutMs: 5000, topicData: [{ name: 't', partitionData }] };
    const { responses } = await standalone.request(Produce, request, { apiVersion: 11 });
    return responses[0]?.partitionResponses[0]?.errorCode;
  };
  expect(await write(1)).toBe(ErrorCode.NOT_ENOUGH_REPLICAS);
  set('false');
  expect(await write(2)).toBe(ErrorCode.NONE);
  set(null);
  expect(await write(3)).toBe(ErrorCode.NOT_ENOUGH_REPLICAS);
});

const compacted = { ...defaultLogConfig, cleanupPolicy: ['compact' as const], segmentBytes: 400, fileDeleteDelayMs: 0 };

function rate(value: string): AnyMetadataRecord {
  const name = 'log.cleaner.io.max.bytes.per.second';
  return { type: 'config', resourceType: 4, resourceName: '', name, value };
}

function sizeOf(log: PartitionLog): number {
  return log.segments().reduce((sum, { sizeInBytes }) => sum + sizeInBytes, 0);
}

/** Appends many records with only two distinct keys and returns the size of the log. */
async function fill(log: PartitionLog): Promise<number> {
  for (let i = 0; i < 20; i++) {
    const records = [{ key: Buffer.from(`k${i % 2}`), value: Buffer.from(`v${i}`), timestamp: Date.now() }];
    const batch = Chunks.of(buildBatch({ records }));
    log.append(batch, { origin: 'client', leaderEpoch: 0, wallNow: Date.now() });
    await pause(1);
  }
  // On a slow disk, the last writes may still be pending.
  await log.flush();
  log.updateHighWatermark(log.logEndOffset);
  return sizeOf(log);
}

test('a produce by topic ID fails if the topic is recreated while the request is processed', async () => {
  standalone = await StandaloneBroker.start();
  const create = async (id: string): Promise<void> => {
    const partitions = [0, 1].map((partitionId) => newPartition({ topicId: id, partitionId, replicas: [1] }));
    standalone.commit({ type: 'topic', name: 'again', topicId: id }, ...partitions);
    await until(() => standalone.broker.replicas.isSettled, 'the logs to be open');
  };
  await create(topicId);
  const inSteps = async <Result>(steps: Iterator<unknown, Result>): Promise<Result> => {
    steps.next();
    standalone.commit({ type: 'removeTopic', topicId });
    await create('UUUUUUUUUUUUUUUUUUUUUQ');
    for (let step = steps.next(); ; step = steps.next()) if (step.done === true) return step.value;
  };
  const topicData = [{ topicId, partitionData: [0, 1].map((index) => ({ index, records: batchOf(['old']) })) }];
  const { responses } = await standalone.request(Produce, { acks: 1, timeoutMs: 5000, topicData }, { inSteps });
  expect(responses[0]?.partitionResponses[1]?.errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_ID);
});

test('a broker that a heartbeat response has fenced stops leading before its metadata shows that', async () => {
  standalone = await StandaloneBroker.start();
  const { broker } = standalone;
  standalone.commit({ type: 'topic', name: 't', topicId }, newPartition({ topicId, partitionId: 0, replicas: [1] }));
  await until(() => broker.replicas.get('t', 0)?.role === 'leader', 'the broker to lead');
  const errors = async (): Promise<unknown[]> => {
    const topicData = [{ topicId, partitionData: [{ index: 0, records: batchOf(['a']) }] }];
    const { responses } = await standalone.request(Produce, { acks: -1, timeoutMs: 60_000, topicData });
    const { topics } = await standalone.request(Metadata, { topics: [{ name: 't' }] });
    return [responses[0]?.partitionResponses[0]?.errorCode, topics[0]?.partitions[0]?.errorCode];
  };
  standalone.onHeartbeat = () => ({ isCaughtUp: false, isFenced: true });
  await until(() => broker.state === 'fenced', 'the broker to be fenced');
  expect(await errors()).toEqual([ErrorCode.NOT_LEADER_OR_FOLLOWER, ErrorCode.LEADER_NOT_AVAILABLE]);
  const unknown = await standalone.request(DescribeTopicPartitions, { topics: [{ name: 'new' }], cursor: null });
  expect(unknown.topics[0]?.errorCode).toBe(ErrorCode.LEADER_NOT_AVAILABLE);
  standalone.onHeartbeat = () => ({ isCaughtUp: true, isFenced: false });
  await until(() => broker.state === 'running', 'the broker to be unfenced');
  // The broker is the leader again. It was registered without listeners.
  expect(await errors()).toEqual([ErrorCode.NONE, ErrorCode.LISTENER_NOT_FOUND]);
});

test.each([
  ['is fenced', () => ({ isCaughtUp: false, isFenced: true })],
  ['is demoted with stale metadata', () => ({ shouldWithdraw: true })],
  ['reaches neither the controller nor its follower', () => expect.unreachable('the heartbeat is lost')],
])('a leader that %s fails the requests that are waiting, and resumes afterward', async (_, onHeartbeat) => {
  const real = createLoopWorld();
  let skippedMs = 0;
  const clock = { wall: () => real.clock.wall(), monotonic: () => real.clock.monotonic() + skippedMs };
  standalone = await StandaloneBroker.start({ ...real, clock });
  const { replicas } = standalone.broker;
  standalone.commit({ type: 'topic', name: 't', topicId }, newPartition({ topicId, partitionId: 0, replicas: [1, 2] }));
  await until(() => replicas.get('t', 0)?.role === 'leader', 'the broker to lead');
  const events: string[] = [];
  replicas.addLeadershipListener({ onElected: () => events.push('load'), onResigned: () => events.push('unload') });
  const timeoutMs = 2 ** 30;
  const topicData = [{ topicId, partitionData: [{ index: 0, records: batchOf(['a']) }] }];
  const produced = standalone.request(Produce, { acks: -1, timeoutMs, topicData });
  const topics = [{ topicId, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }] }];
  const fetched = standalone.request(Fetch, { maxWaitMs: timeoutMs, minBytes: 1, topics, forgottenTopicsData: [] });
  await until(() => replicas.get('t', 0)?.logEndOffset === 1, 'the append');
  standalone.onHeartbeat = () => {
    // The session timeout is a day. These steps are too short to count as a stall.
    skippedMs += 4 * 3_600_000;
    return onHeartbeat();
  };
  expect((await produced).responses[0]?.partitionResponses[0]?.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  expect((await fetched).responses[0]?.partitions[0]?.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  replicas.progress.check();
  expect(replicas.progress.delays.inactiveLeaders.size).toBe(1);
  standalone.onHeartbeat = () => ({ isCaughtUp: true, isFenced: false });
  await until(() => events.length === 2, 'the broker to resume');
  expect([events, replicas.get('t', 0)?.core.checkAppend(-1)]).toEqual([['unload', 'load'], ErrorCode.NONE]);
});

test.each([{ fenced: true }, { inControlledShutdown: true }])(
  'a sole broker with %o lists itself and lets clients retry',
  async (state) => {
    standalone = await StandaloneBroker.start();
    const endPoints = [{ name: 'PLAINTEXT', host: 'one', port: 9092, securityProtocol: 0 }];
    standalone.register(1, [], { endPoints, ...state });
    await until(() => !standalone.broker.replicas.image.cluster.isActive(1), 'the registration');
    expect(
      await standalone.request(Metadata, { topics: [{ name: 'new' }], allowAutoTopicCreation: true }),
    ).toMatchObject({
      brokers: [{ nodeId: 1, host: 'one' }],
      controllerId: 1,
      topics: [{ errorCode: ErrorCode.LEADER_NOT_AVAILABLE }],
    });
    const loading = { errorCode: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS };
    expect(await standalone.request(ListGroups, { statesFilter: [], typesFilter: [] })).toMatchObject(loading);
    expect(await standalone.request(ListTransactions, { stateFilters: [], producerIdFilters: [] })).toMatchObject(
      loading,
    );
  },
);

test.each([
  { situation: 'an unfenced broker lists the unfenced brokers', fenced: false, shouldWithdraw: false, ids: [1, 2] },
  {
    situation: 'a broker that its shutdown has fenced lists itself too',
    fenced: true,
    shouldWithdraw: false,
    ids: [2, 1],
  },
  {
    situation: 'a broker that has withdrawn lists all brokers',
    fenced: false,
    shouldWithdraw: true,
    ids: [1, 2, 3],
  },
])('$situation', async ({ fenced, shouldWithdraw, ids }) => {
  standalone = await StandaloneBroker.start();
  const { replicas } = standalone.broker;
  const endPoints = [{ name: 'PLAINTEXT', host: 'host', port: 9092, securityProtocol: 0 }];
  standalone.onHeartbeat = () => ({ shouldWithdraw });
  standalone.register(1, [], { endPoints, fenced });
  standalone.register(2, [], { endPoints });
  standalone.register(3, [], { endPoints, fenced: true });
  await until(() => replicas.image.cluster.broker(3) !== undefined, 'the registrations');
  if (shouldWithdraw) await until(() => replicas.withdrawal !== 'none', 'the withdrawal');
  const { brokers } = await standalone.request(Metadata, { topics: [] });
  expect(new Set(brokers.map(({ nodeId }) => nodeId))).toEqual(new Set(ids));
  expect(standalone.broker.isWithdrawn).toBe(shouldWithdraw);
});

test('a leader that has withdrawn refers its clients to the next active in-sync replica', async () => {
  standalone = await StandaloneBroker.start();
  const { replicas } = standalone.broker;
  const endPoints = [{ name: 'PLAINTEXT', host: 'host', port: 9092, securityProtocol: 0 }];
  for (const id of [1, 2, 3]) standalone.register(id, [], { endPoints });
  standalone.register(4, [], { endPoints, fenced: true });
  const withIsr = (partitionId: number, isr: number[]) => ({
    ...newPartition({ topicId, partitionId, replicas: [1, 4, 2, 3] }),
    isr,
  });
  standalone.commit(
    { type: 'topic', name: 't', topicId },
    withIsr(0, [1, 2, 3]),
    withIsr(1, [1, 3]),
    withIsr(2, [1]),
    withIsr(3, [1, 4, 2]),
    { ...withIsr(4, [1, 2, 3]), leader: 3 },
  );
  standalone.onHeartbeat = () => ({ shouldWithdraw: true });
  await until(() => replicas.image.topics.get('t') !== undefined && replicas.withdrawal !== 'none', 'the withdrawal');
  const { topics } = await standalone.request(Metadata, { topics: null });
  expect(topics[0]?.partitions).toMatchObject([
    { leaderId: 2, isrNodes: [2, 3], errorCode: ErrorCode.NONE },
    { leaderId: 3, isrNodes: [3], errorCode: ErrorCode.NONE },
    { leaderId: -1, errorCode: ErrorCode.LEADER_NOT_AVAILABLE },
    { leaderId: 2 },
    // Another broker's partition keeps its leader.
    { leaderId: 3 },
  ]);
});

test('a fenced leader learns of its fencing from a follower that has withdrawn', async () => {
  standalone = await StandaloneBroker.start();
  const { replicas } = standalone.broker;
  const endPoints = [{ name: 'PLAINTEXT', host: 'host', port: 9092, securityProtocol: 0 }];
  standalone.onHeartbeat = () => ({ shouldWithdraw: true });
  standalone.register(2, [], { endPoints });
  standalone.register(3, [], { endPoints, fenced: true });
  await until(() => replicas.image.cluster.broker(3) !== undefined && replicas.withdrawal !== 'none', 'the withdrawal');

  const time = new VirtualTime();
  const results: boolean[] = [];
  const monitor: IsolationMonitor = new IsolationMonitor({
    clock: time.clock,
    peers: { to: () => ({ send: (api, request) => standalone.request(api, request), close: () => undefined }) },
    nodeId: 3,
    sessionTimeoutMs: 9000,
    followers: () => [1],
    isBusy: () => false,
    onChecked: () => results.push(monitor.isIsolated),
  });
  monitor.onHeartbeat({ hasSucceeded: true });
  await time.advance(5000);
  monitor.onHeartbeat({ hasSucceeded: false });
  await until(() => results.length === 2, 'the poll');
  expect(results).toEqual([false, true]);
});

test('a superseded broker keeps leading a partition that has no other ISR member', async () => {
  standalone = await StandaloneBroker.start();
  const { replicas } = standalone.broker;
  standalone.commit({ type: 'topic', name: 't', topicId }, newPartition({ topicId, partitionId: 0, replicas: [1] }));
  standalone.onHeartbeat = () => ({ shouldWithdraw: true });
  await until(() => replicas.withdrawal === 'replicated' && replicas.isSettled, 'the withdrawal');
  expect(replicas.get('t', 0)?.core.checkAppend(-1)).toBe(ErrorCode.NONE);
  // The clients of a sole broker keep their connections.
  expect(standalone.broker.isWithdrawn).toBe(false);
});

test('a broker without a session is unready, and lets clients retry requests that need the controller', async () => {
  const real = createLoopWorld();
  let skippedMs = 0;
  const clock = { wall: () => real.clock.wall(), monotonic: () => real.clock.monotonic() + skippedMs };
  const node = (standalone = await StandaloneBroker.start({ ...real, clock }));
  const lookUp = async () =>
    (await node.request(Metadata, { topics: [{ name: 'new' }], allowAutoTopicCreation: false })).topics[0]?.errorCode;
  await until(() => node.broker.notReady() === undefined, 'the broker to be ready');
  // The heartbeat interval can exceed this broker's session timeout if the controller has a longer one.
  await until(() => node.heartbeats.length > 2, 'a completed heartbeat');
  skippedMs += 25 * 3_600_000;
  expect(node.broker.replicas.isolation.isHeartbeatOverdue).toBe(false);
  skippedMs -= 25 * 3_600_000;
  node.onHeartbeat = () => {
    skippedMs += 4 * 3_600_000;
    return expect.unreachable('the heartbeat is lost');
  };
  await until(() => node.broker.replicas.isolation.hasSessionExpired, 'the session to expire');
  expect(node.broker.replicas.withdrawal).toBe('none');
  expect(node.broker.notReady()).toContain('no controller has responded');
  expect(await lookUp()).toBe(ErrorCode.LEADER_NOT_AVAILABLE);
  await expect(node.request(CreateTopics, { topics: [], timeoutMs: 1 })).rejects.toMatchObject({
    reason: 'noController',
  });
  node.onHeartbeat = () => ({ isCaughtUp: true, isFenced: false });
  await until(() => node.broker.notReady() === undefined, 'the broker to be ready again');
  expect(await lookUp()).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
});

test('a leader without a session keeps its clients unless it has withdrawn', async () => {
  const real = createLoopWorld();
  let skippedMs = 0;
  const clock = { wall: () => real.clock.wall(), monotonic: () => real.clock.monotonic() + skippedMs };
  standalone = await StandaloneBroker.start({ ...real, clock });
  const { replicas } = standalone.broker;
  standalone.register(1, [], { endPoints: [{ name: 'PLAINTEXT', host: 'host', port: 9092, securityProtocol: 0 }] });
  standalone.commit({ type: 'topic', name: 't', topicId }, newPartition({ topicId, partitionId: 0, replicas: [1] }));
  await until(() => replicas.get('t', 0)?.role === 'leader', 'the broker to lead');
  const { heartbeats } = standalone;
  await until(() => heartbeats.length > 2, 'a completed heartbeat');
  standalone.onHeartbeat = () => {
    skippedMs += 4 * 3_600_000;
    return expect.unreachable('the heartbeat is lost');
  };
  await until(() => replicas.isolation.hasSessionExpired, 'the session to expire');
  const { topics } = await standalone.request(Metadata, { topics: null });
  standalone.onHeartbeat = () => ({ isCaughtUp: true, isFenced: false });
  expect(topics[0]?.partitions).toMatchObject([{ leaderId: 1, isrNodes: [1] }]);
});

test('a leader without a session withdraws only from replicated partitions, once no follower fetches', async () => {
  const real = createLoopWorld();
  let skippedMs = 0;
  const clock = { wall: () => real.clock.wall(), monotonic: () => real.clock.monotonic() + skippedMs };
  const leader = (standalone = await StandaloneBroker.start({ ...real, clock }));
  const { replicas } = leader.broker;
  const partitions = [[1, 2], [1]].map((ids, partitionId) => newPartition({ topicId, partitionId, replicas: ids }));
  leader.register(2);
  leader.commit({ type: 'topic', name: 't', topicId }, ...partitions);
  await until(() => replicas.get('t', 1)?.role === 'leader', 'the broker to lead');
  const topicData = [{ topicId, partitionData: [{ index: 0, records: batchOf(['a']) }] }];
  const produce = () => leader.request(Produce, { acks: -1, timeoutMs: 1, topicData });
  expect((await produce()).responses[0]?.partitionResponses[0]?.errorCode).toBe(ErrorCode.REQUEST_TIMED_OUT);
  const fetch = { maxWaitMs: 0, minBytes: 0, topics: [], forgottenTopicsData: [] };
  let isFetching = true;
  leader.onHeartbeat = () => {
    skippedMs += 4 * 3_600_000;
    if (isFetching) void leader.request(Fetch, { ...fetch, replicaState: { replicaId: 2, replicaEpoch: -1 } });
    return expect.unreachable('the heartbeat is lost');
  };
  await until(() => skippedMs > 28 * 3_600_000, 'the session to expire');
  const errors = () => [0, 1].map((index) => replicas.get('t', index)?.core.checkAppend(-1));
  expect(errors()).toEqual([ErrorCode.NONE, ErrorCode.NONE]);
  // This error closes the connection.
  await expect(produce()).rejects.toMatchObject({ reason: 'staleLeader' });
  isFetching = false;
  await until(() => replicas.withdrawal !== 'none', 'the withdrawal');
  expect(errors()).toEqual([ErrorCode.NOT_LEADER_OR_FOLLOWER, ErrorCode.NONE]);
});
