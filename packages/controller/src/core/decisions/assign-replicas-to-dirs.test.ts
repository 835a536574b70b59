import { randomUuid, SeededRandom, type Uuid } from '@tidelog/base';
import { DirectoryId } from '@tidelog/metadata';
import { errorName } from '@tidelog/protocol';
import { describe, expect, it } from 'vitest';
import { CoreHarness } from '../../testing/core-harness.ts';
import { decideAssignReplicasToDirs } from './assign-replicas-to-dirs.ts';
import { decideElectLeaders } from './elect-leaders.ts';

const random = new SeededRandom(3);
const failed = randomUuid(random);

/** Creates brokers 1 and 2 and partition t-0 with a replica on each and min.insync.replicas=2. */
function twoInSync(): CoreHarness {
  const harness = new CoreHarness();
  harness.bringUp([1, 2]);
  harness.createTopic('t', { assignments: [[1, 2]], configs: { 'min.insync.replicas': '2' } });
  return harness;
}

/** Fences follower 1, then restarts broker 2, the last leader, with an empty disk. */
function lastLeaderWithEmptyDisk(replicas: number[]): CoreHarness {
  const harness = new CoreHarness();
  harness.bringUp([1, 2]);
  harness.createTopic('t', { assignments: [replicas] });
  if (replicas.includes(1)) harness.expireSessions(1);
  const logDirs = [randomUuid(random)];
  harness.expireSessions(2);
  harness.bringUp([2], { logDirs });
  expect(harness.partition('t')).toMatchObject({ leader: -1, isr: [], lastKnownElr: [2] });
  assign(harness, 2, logDirs[0] ?? '');
  return harness;
}

/** Like `lastLeaderWithEmptyDisk`, but with ELR disabled, so broker 2 stays in the ISR while it is offline. */
function lastInSyncWithEmptyDisk(replicas: number[]): CoreHarness {
  const harness = new CoreHarness({ bootstrapFeatures: new Map([['eligible.leader.replicas.version', 0]]) });
  harness.bringUp([1, 2]);
  harness.createTopic('t', { assignments: [replicas] });
  harness.expireSessions(1);
  const logDirs = [randomUuid(random)];
  harness.expireSessions(2);
  harness.bringUp([2], { logDirs });
  expect(harness.partition('t')).toMatchObject({ leader: -1, isr: [2] });
  assign(harness, 2, logDirs[0] ?? '');
  return harness;
}

/** Restarts broker 1, an ELR member that shut down cleanly, without the log directory of its replica. */
function restartWithOtherDirectory(harness: CoreHarness): void {
  const logDirs = [randomUuid(random)];
  harness.bringUp([1], { logDirs, previousBrokerEpoch: harness.state.image.cluster.brokerEpoch(1) });
  expect(harness.partition('t').elr).toContain(1);
  assign(harness, 1, logDirs[0] ?? '');
}

function assign(harness: CoreHarness, brokerId: number, id: Uuid): void {
  const topicId = harness.state.image.topics.get('t')?.id ?? '';
  const directories = [{ id, topics: [{ topicId, partitions: [{ partitionIndex: 0 }] }] }];
  const request = { brokerId, brokerEpoch: harness.state.image.cluster.brokerEpoch(brokerId), directories };
  harness.decide((context) => decideAssignReplicasToDirs(context, request));
}

/** Creates t-0 on brokers 1, 2 and 3, and fences them in reverse order, so that broker 1 is the last leader. */
function allOffline({ elr = 1, unclean = false } = {}): CoreHarness {
  const harness = new CoreHarness({ bootstrapFeatures: new Map([['eligible.leader.replicas.version', elr]]) });
  harness.bringUp([1, 2, 3]);
  harness.createTopic('t', { assignments: [[1, 2, 3]], configs: { 'unclean.leader.election.enable': `${unclean}` } });
  harness.expireSessions(3);
  harness.expireSessions(2);
  harness.expireSessions(1);
  return harness;
}

function replaceDisk(harness: CoreHarness, brokerId: number): void {
  harness.bringUp([brokerId], { logDirs: [randomUuid(random)] });
  reportDirectory(harness, brokerId);
}

function reportDirectory(harness: CoreHarness, brokerId: number): void {
  assign(harness, brokerId, harness.state.image.cluster.broker(brokerId)?.logDirs[0] ?? '');
}

function electUnclean(harness: CoreHarness): void {
  harness.decide((context) => decideElectLeaders(context, { electionType: 1, topicPartitions: null, timeoutMs: 0 }));
}

describe.each([
  { elr: 1, order: [1, 2] },
  { elr: 1, order: [2, 1] },
  { elr: 0, order: [1, 2] },
  { elr: 0, order: [2, 1] },
])('two of three disks are replaced in the order $order, with ELR version $elr', ({ elr, order }) => {
  it('an automatic unclean election waits for the replica that has data', () => {
    const harness = allOffline({ elr, unclean: true });
    for (const id of order) replaceDisk(harness, id);
    const waiting = harness.partition('t');
    expect(waiting.leader).toBe(-1);
    // Brokers repeat their reports after every change, so a repeated report must not cause one.
    for (const id of order) reportDirectory(harness, id);
    expect(harness.partition('t')).toBe(waiting);
    harness.bringUp([3]);
    expect(harness.partition('t').leader).toBe(3);
    for (const id of order) reportDirectory(harness, id);
    expect(harness.partition('t').directories).not.toContain(DirectoryId.EMPTY);
  });

  it('a requested unclean election prefers the replica that has data', () => {
    const harness = allOffline({ elr });
    for (const id of order) replaceDisk(harness, id);
    harness.bringUp([3]);
    electUnclean(harness);
    expect(harness.partition('t').leader).toBe(3);
  });

  it('a requested unclean election falls back to an empty replica', () => {
    const harness = allOffline({ elr });
    for (const id of order) replaceDisk(harness, id);
    electUnclean(harness);
    expect(harness.partition('t')).toMatchObject({ leader: 1, isr: [1] });
    expect(harness.partition('t').directories[0]).not.toBe(DirectoryId.EMPTY);
  });
});

describe('AssignReplicasToDirs', () => {
  it.each([0, 1])('does not elect a last leader that has reported the loss of its log (ELR version %i)', (elr) => {
    const harness = allOffline({ elr });
    harness.bringUp([1]);
    assign(harness, 1, DirectoryId.EMPTY);
    reportDirectory(harness, 1);
    harness.bringUp([3]);
    expect(harness.partition('t').leader).toBe(-1);
    electUnclean(harness);
    expect(harness.partition('t').leader).toBe(3);
  });

  it('removes a replica whose data is lost from the ISR without adding it to the ELR', () => {
    const harness = twoInSync();
    assign(harness, 1, DirectoryId.LOST);
    expect(harness.partition('t')).toMatchObject({ isr: [2], elr: [], leader: 2 });
  });

  it('removes a replica whose data is lost from the ELR', () => {
    const harness = twoInSync();
    harness.expireSessions(1);
    expect(harness.partition('t')).toMatchObject({ isr: [2], elr: [1] });
    assign(harness, 1, DirectoryId.LOST);
    expect(harness.partition('t')).toMatchObject({ isr: [2], elr: [] });
  });

  it('removes a leader with a corrupt log from the ISR and accepts it again after recovery', () => {
    const harness = twoInSync();
    assign(harness, 1, DirectoryId.DEGRADED);
    expect(harness.partition('t')).toMatchObject({ isr: [2], leader: 2 });
    const [directory] = harness.state.image.cluster.broker(1)?.logDirs ?? [];
    assign(harness, 1, directory ?? '');
    expect(harness.partition('t').directories[0]).toBe(directory);
  });

  it('keeps the last ISR member as leader even if its log is corrupt', () => {
    const harness = twoInSync();
    assign(harness, 1, DirectoryId.DEGRADED);
    assign(harness, 2, DirectoryId.DEGRADED);
    expect(harness.partition('t')).toMatchObject({ isr: [2], leader: 2 });
  });

  it('replaces a corrupt last ISR member with an ELR member once that member is back', () => {
    const harness = twoInSync();
    harness.expireSessions(1);
    assign(harness, 2, DirectoryId.DEGRADED);
    expect(harness.partition('t')).toMatchObject({ isr: [2], elr: [1], leader: 2 });
    harness.heartbeat(1);
    assign(harness, 2, DirectoryId.DEGRADED);
    expect(harness.partition('t')).toMatchObject({ isr: [1], elr: [], leader: 1 });
  });

  it('waits for an ELR member on a full disk instead of electing a leader that may have lost data', () => {
    const harness = twoInSync();
    assign(harness, 1, DirectoryId.FULL);
    expect(harness.partition('t')).toMatchObject({ isr: [2], elr: [1], leader: 2 });
    assign(harness, 2, DirectoryId.FULL);
    expect(harness.partition('t')).toMatchObject({ isr: [2], leader: 2 });
    harness.expireSessions(2);
    harness.bringUp([2]);
    expect(harness.partition('t')).toMatchObject({ isr: [], elr: [1], leader: -1 });
    assign(harness, 1, harness.state.image.cluster.broker(1)?.logDirs[0] ?? '');
    expect(harness.partition('t')).toMatchObject({ isr: [1], leader: 1 });
  });

  it('removes a replica with a full disk from the ELR when its log becomes corrupt', () => {
    const harness = twoInSync();
    assign(harness, 1, DirectoryId.FULL);
    assign(harness, 1, DirectoryId.DEGRADED);
    expect(harness.partition('t').elr).toEqual([]);
  });

  it('elects the last known leader if the only ELR member has a full disk and then becomes corrupt', () => {
    const harness = twoInSync();
    assign(harness, 1, DirectoryId.FULL);
    harness.expireSessions(2);
    harness.bringUp([2]);
    assign(harness, 1, DirectoryId.DEGRADED);
    expect(harness.partition('t')).toMatchObject({ isr: [2], leader: 2 });
  });

  it('removes a replica with a full disk from the ELR when any log directory of its broker fails', () => {
    const harness = twoInSync();
    assign(harness, 1, DirectoryId.FULL);
    harness.heartbeat(1, { offlineLogDirs: [...(harness.state.image.cluster.broker(1)?.logDirs ?? [])] });
    expect(harness.partition('t').elr).toEqual([]);
  });

  it.each([
    { disk: 'expanded', elr: [1] },
    { disk: 'replaced', elr: [] },
  ])('keeps a replica with a full disk in the ELR only if it restarts on the same disk ($disk)', ({ disk, elr }) => {
    const harness = twoInSync();
    assign(harness, 1, DirectoryId.FULL);
    harness.expireSessions(1);
    const { logDirs = [], epoch = -1 } = harness.state.image.cluster.broker(1) ?? {};
    harness.bringUp([1], { logDirs: disk === 'replaced' ? [failed] : [...logDirs], previousBrokerEpoch: epoch });
    expect(harness.partition('t').elr).toEqual(elr);
  });

  it('keeps a replica in an offline directory in the ELR, because its data may be intact', () => {
    const harness = twoInSync();
    assign(harness, 1, failed);
    expect(harness.partition('t')).toMatchObject({ isr: [2], elr: [1], leader: 2 });
  });

  it('does not elect an ELR member whose replica was recreated in a new directory', () => {
    const harness = twoInSync();
    harness.expireSessions(1);
    harness.expireSessions(2);
    restartWithOtherDirectory(harness);
    expect(harness.partition('t')).toMatchObject({ leader: -1, elr: [2] });
    harness.heartbeat(2);
    expect(harness.partition('t')).toMatchObject({ leader: 2, isr: [2] });
  });

  it('does not elect a recreated replica if the leader fails before it has caught up', () => {
    const harness = twoInSync();
    harness.expireSessions(1);
    restartWithOtherDirectory(harness);
    harness.expireSessions(2);
    expect(harness.partition('t')).toMatchObject({ leader: -1, elr: [2] });
  });

  it('elects a recreated replica if it is the only replica', () => {
    const harness = new CoreHarness();
    harness.bringUp([1]);
    harness.createTopic('t', { assignments: [[1]] });
    harness.expireSessions(1);
    restartWithOtherDirectory(harness);
    expect(harness.partition('t')).toMatchObject({ leader: 1, isr: [1] });
  });

  it('does not elect the last leader after a disk replacement if another replica has data', () => {
    const harness = lastLeaderWithEmptyDisk([2, 1]);
    expect(harness.partition('t')).toMatchObject({ leader: -1, lastKnownElr: [1, 2] });
    harness.bringUp([1]);
    expect(harness.partition('t').leader).toBe(-1);
    const request = { electionType: 1, topicPartitions: null, timeoutMs: 0 };
    harness.decide((context) => decideElectLeaders(context, request));
    expect(harness.partition('t')).toMatchObject({ leader: 1, isr: [1], lastKnownElr: [] });
  });

  it('with ELR disabled, does not elect the last leader after a disk replacement and a restart', () => {
    const harness = lastInSyncWithEmptyDisk([2, 1]);
    const logDirs = [...(harness.state.image.cluster.broker(2)?.logDirs ?? [])];
    harness.expireSessions(2);
    harness.bringUp([2], { logDirs });
    harness.bringUp([1]);
    expect(harness.partition('t')).toMatchObject({ leader: -1, isr: [], lastKnownElr: [1, 2] });
    const request = { electionType: 1, topicPartitions: null, timeoutMs: 0 };
    harness.decide((context) => decideElectLeaders(context, request));
    expect(harness.partition('t')).toMatchObject({ leader: 1, isr: [1], lastKnownElr: [] });
  });

  it("elects the last leader if only a follower's disk was replaced", () => {
    const harness = new CoreHarness();
    harness.bringUp([1, 2]);
    harness.createTopic('t', { assignments: [[1, 2]] });
    harness.expireSessions(2);
    harness.expireSessions(1);
    const logDirs = [randomUuid(random)];
    harness.bringUp([2], { logDirs });
    assign(harness, 2, logDirs[0] ?? '');
    harness.bringUp([1]);
    expect(harness.partition('t')).toMatchObject({ leader: 1, isr: [1] });
  });

  it('elects the only replica even if its disk was replaced', () => {
    expect(lastLeaderWithEmptyDisk([2]).partition('t')).toMatchObject({ leader: 2, isr: [2] });
    expect(lastInSyncWithEmptyDisk([2]).partition('t')).toMatchObject({ leader: 2, isr: [2] });
  });
});

it.each([
  { error: 'STALE_BROKER_EPOCH', brokerEpoch: 999 },
  { error: 'UNKNOWN_TOPIC_ID', topicId: failed },
  { error: 'UNKNOWN_TOPIC_OR_PARTITION', indexes: [9] },
  { error: 'INVALID_REQUEST', indexes: [9, 9] },
  { error: 'NOT_LEADER_OR_FOLLOWER', brokerId: 3 },
])('changes nothing for a report that fails with $error', (row) => {
  const harness = twoInSync();
  harness.bringUp([3]);
  const { cluster, topics } = harness.state.image;
  const {
    brokerId = 1,
    brokerEpoch = cluster.brokerEpoch(brokerId),
    topicId = topics.get('t')?.id ?? '',
    indexes = [0],
  } = row;
  const partitions = indexes.map((partitionIndex) => ({ partitionIndex }));
  const directories = [{ id: DirectoryId.LOST, topics: [{ topicId, partitions }] }];
  const { records, response } = decideAssignReplicasToDirs(harness.context, { brokerId, brokerEpoch, directories });
  const { errorCode } = response.directories[0]?.topics[0]?.partitions.at(-1) ?? response;
  expect([records, errorName(errorCode)]).toEqual([[], row.error]);
});

it('removes a replica from the ELR if it is recreated on a full disk', () => {
  const harness = twoInSync();
  harness.expireSessions(1);
  harness.bringUp([1], { logDirs: [failed], previousBrokerEpoch: harness.state.image.cluster.brokerEpoch(1) });
  expect(harness.partition('t').elr).toEqual([1]);
  assign(harness, 1, DirectoryId.FULL);
  expect(harness.partition('t').elr).toEqual([]);
});
