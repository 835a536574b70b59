import { randomUuid, SeededRandom, type Uuid } from '@tidelog/core';
import { DirectoryId } from '@tidelog/metadata';
import { describe, expect, it } from 'vitest';
import { CoreHarness } from '../../testing/core-harness.ts';
import { decideAssignReplicasToDirs } from './assign-replicas-to-dirs.ts';
import { decideElectLeaders } from './elect-leaders.ts';

const random = new SeededRandom(3);
const failed = randomUuid(random);

/** Brokers 1 and 2, the partition t-0 on both, which needs both to commit. */
function twoInSync(): CoreHarness {
  const harness = new CoreHarness();
  harness.bringUp([1, 2]);
  harness.createTopic('t', { assignments: [[1, 2]], configs: { 'min.insync.replicas': '2' } });
  return harness;
}

/** Broker 1 follows and is fenced; broker 2 led alone, died, and came back with an empty disk. */
function lastLeaderWithEmptyDisk(replicas: number[]): CoreHarness {
  const harness = new CoreHarness();
  harness.bringUp([1, 2]);
  harness.createTopic('t', { assignments: [replicas] });
  if (replicas.includes(1)) harness.silence(1);
  const logDirs = [randomUuid(random)];
  harness.silence(2);
  harness.bringUp([2], { logDirs });
  expect(harness.partition('t')).toMatchObject({ leader: -1, isr: [], lastKnownElr: [2] });
  assign(harness, 2, logDirs[0] ?? '');
  return harness;
}

/** The same without eligible leader replicas: broker 2 stays in the ISR while it is away. */
function lastInSyncWithEmptyDisk(replicas: number[]): CoreHarness {
  const harness = new CoreHarness({ bootstrapFeatures: new Map([['eligible.leader.replicas.version', 0]]) });
  harness.bringUp([1, 2]);
  harness.createTopic('t', { assignments: [replicas] });
  harness.silence(1);
  const logDirs = [randomUuid(random)];
  harness.silence(2);
  harness.bringUp([2], { logDirs });
  expect(harness.partition('t')).toMatchObject({ leader: -1, isr: [2] });
  assign(harness, 2, logDirs[0] ?? '');
  return harness;
}

/** Broker 1 has stopped cleanly, eligible, and starts without the directory of its replica. */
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

describe('AssignReplicasToDirs', () => {
  it('makes a replica that is lost ineligible', () => {
    const harness = twoInSync();
    assign(harness, 1, DirectoryId.LOST);
    expect(harness.partition('t')).toMatchObject({ isr: [2], elr: [], leader: 2 });
  });

  it('takes the eligibility of a replica that is found to be lost', () => {
    const harness = twoInSync();
    harness.silence(1);
    expect(harness.partition('t')).toMatchObject({ isr: [2], elr: [1] });
    assign(harness, 1, DirectoryId.LOST);
    expect(harness.partition('t')).toMatchObject({ isr: [2], elr: [] });
  });

  it('takes the leadership and the place in the ISR of a replica that cannot write, and says when it can again', () => {
    const harness = twoInSync();
    assign(harness, 1, DirectoryId.DEGRADED);
    expect(harness.partition('t')).toMatchObject({ isr: [2], leader: 2 });
    const [directory] = harness.state.image.cluster.broker(1)?.logDirs ?? [];
    assign(harness, 1, directory ?? '');
    expect(harness.partition('t').directories[0]).toBe(directory);
  });

  it('keeps the last in-sync replica though it cannot write: it serves what is there', () => {
    const harness = twoInSync();
    assign(harness, 1, DirectoryId.DEGRADED);
    assign(harness, 2, DirectoryId.DEGRADED);
    expect(harness.partition('t')).toMatchObject({ isr: [2], leader: 2 });
  });

  it('has an eligible replica take over from the last in-sync one that is unfit, once it is back', () => {
    const harness = twoInSync();
    harness.silence(1);
    assign(harness, 2, DirectoryId.DEGRADED);
    expect(harness.partition('t')).toMatchObject({ isr: [2], elr: [1], leader: 2 });
    harness.heartbeat(1);
    assign(harness, 2, DirectoryId.DEGRADED);
    expect(harness.partition('t')).toMatchObject({ isr: [1], elr: [], leader: 1 });
  });

  it('waits for a replica on a full disk rather than elect the leader that may have lost records', () => {
    const harness = twoInSync();
    assign(harness, 1, DirectoryId.FULL);
    expect(harness.partition('t')).toMatchObject({ isr: [2], elr: [1], leader: 2 });
    assign(harness, 2, DirectoryId.FULL);
    expect(harness.partition('t')).toMatchObject({ isr: [2], leader: 2 });
    harness.silence(2);
    harness.bringUp([2]);
    expect(harness.partition('t')).toMatchObject({ isr: [], elr: [1], leader: -1 });
    assign(harness, 1, harness.state.image.cluster.broker(1)?.logDirs[0] ?? '');
    expect(harness.partition('t')).toMatchObject({ isr: [1], leader: 1 });
  });

  it('takes the eligibility of a replica on a full disk that turns out to be damaged', () => {
    const harness = twoInSync();
    assign(harness, 1, DirectoryId.FULL);
    assign(harness, 1, DirectoryId.DEGRADED);
    expect(harness.partition('t').elr).toEqual([]);
  });

  it('waits no longer for a full replica that turns out to be damaged', () => {
    const harness = twoInSync();
    assign(harness, 1, DirectoryId.FULL);
    harness.silence(2);
    harness.bringUp([2]);
    assign(harness, 1, DirectoryId.DEGRADED);
    expect(harness.partition('t')).toMatchObject({ isr: [2], leader: 2 });
  });

  it('takes the eligibility of a full replica when a directory of its broker fails: it may be that one', () => {
    const harness = twoInSync();
    assign(harness, 1, DirectoryId.FULL);
    harness.heartbeat(1, { offlineLogDirs: [...(harness.state.image.cluster.broker(1)?.logDirs ?? [])] });
    expect(harness.partition('t').elr).toEqual([]);
  });

  it.each([
    { disk: 'made larger', elr: [1] },
    { disk: 'replaced', elr: [] },
  ])('knows who is eligible after a clean stop in which a full disk was $disk', ({ disk, elr }) => {
    const harness = twoInSync();
    assign(harness, 1, DirectoryId.FULL);
    harness.silence(1);
    const { logDirs = [], epoch = -1 } = harness.state.image.cluster.broker(1) ?? {};
    harness.bringUp([1], { logDirs: disk === 'replaced' ? [failed] : [...logDirs], previousBrokerEpoch: epoch });
    expect(harness.partition('t').elr).toEqual(elr);
  });

  it('keeps a replica in a directory that is offline eligible: its data may come back', () => {
    const harness = twoInSync();
    assign(harness, 1, failed);
    expect(harness.partition('t')).toMatchObject({ isr: [2], elr: [1], leader: 2 });
  });

  it('does not elect an eligible replica that was made anew because its directory is gone', () => {
    const harness = twoInSync();
    harness.silence(1);
    harness.silence(2);
    restartWithOtherDirectory(harness);
    expect(harness.partition('t')).toMatchObject({ leader: -1, elr: [2] });
    harness.heartbeat(2);
    expect(harness.partition('t')).toMatchObject({ leader: 2, isr: [2] });
  });

  it('does not let such a replica take over from a leader that dies before it has caught up', () => {
    const harness = twoInSync();
    harness.silence(1);
    restartWithOtherDirectory(harness);
    harness.silence(2);
    expect(harness.partition('t')).toMatchObject({ leader: -1, elr: [2] });
  });

  it('elects such a replica where it is the only one', () => {
    const harness = new CoreHarness();
    harness.bringUp([1]);
    harness.createTopic('t', { assignments: [[1]] });
    harness.silence(1);
    restartWithOtherDirectory(harness);
    expect(harness.partition('t')).toMatchObject({ leader: 1, isr: [1] });
  });

  it('does not elect the last leader when its disk was replaced and another replica has more', () => {
    const harness = lastLeaderWithEmptyDisk([2, 1]);
    expect(harness.partition('t')).toMatchObject({ leader: -1, lastKnownElr: [1, 2] });
    harness.bringUp([1]);
    expect(harness.partition('t').leader).toBe(-1);
    const request = { electionType: 1, topicPartitions: null, timeoutMs: 0 };
    harness.decide((context) => decideElectLeaders(context, request));
    expect(harness.partition('t')).toMatchObject({ leader: 1, isr: [1], lastKnownElr: [] });
  });

  it('does not elect it without eligible leader replicas either, also after another restart', () => {
    const harness = lastInSyncWithEmptyDisk([2, 1]);
    const logDirs = [...(harness.state.image.cluster.broker(2)?.logDirs ?? [])];
    harness.silence(2);
    harness.bringUp([2], { logDirs });
    harness.bringUp([1]);
    expect(harness.partition('t')).toMatchObject({ leader: -1, isr: [], lastKnownElr: [1, 2] });
    const request = { electionType: 1, topicPartitions: null, timeoutMs: 0 };
    harness.decide((context) => decideElectLeaders(context, request));
    expect(harness.partition('t')).toMatchObject({ leader: 1, isr: [1], lastKnownElr: [] });
  });

  it('still elects the last leader when it was a follower whose disk was replaced', () => {
    const harness = new CoreHarness();
    harness.bringUp([1, 2]);
    harness.createTopic('t', { assignments: [[1, 2]] });
    harness.silence(2);
    harness.silence(1);
    const logDirs = [randomUuid(random)];
    harness.bringUp([2], { logDirs });
    assign(harness, 2, logDirs[0] ?? '');
    harness.bringUp([1]);
    expect(harness.partition('t')).toMatchObject({ leader: 1, isr: [1] });
  });

  it('elects the only replica though its disk was replaced: there is nothing better', () => {
    expect(lastLeaderWithEmptyDisk([2]).partition('t')).toMatchObject({ leader: 2, isr: [2] });
    expect(lastInSyncWithEmptyDisk([2]).partition('t')).toMatchObject({ leader: 2, isr: [2] });
  });
});
