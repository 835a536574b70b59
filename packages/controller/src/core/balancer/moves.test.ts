/** The guards of single moves. `balancer.test.ts` runs them in the balancer's loop. */
import { must } from '@tidelog/base';
import { ConfigResourceType } from '@tidelog/config';
import {
  changedPartition,
  DirectoryId,
  noIntentions,
  ReassignmentCause,
  type BalancerIntentions,
  type PartitionChangeRecord,
} from '@tidelog/metadata';
import type { MoveCause } from '@tidelog/protocol';
import { describe, expect, test } from 'vitest';
import { CoreHarness } from '../../testing/core-harness.ts';
import { cancelMoves, changesBrokers, CopyWindows, startMove, type PlannedMove } from './moves.ts';

const { LOST_BROKER, REPLICATION_FACTOR, DRAIN, DISK_USAGE, REBALANCE } = ReassignmentCause;
const first = 'EEEEEEEEEEEEEEEEEEEEEQ';
const second = 'FFFFFFFFFFFFFFFFFFFFFQ';
type Change = Omit<PartitionChangeRecord, 'type' | 'topicId' | 'partitionId'>;

/** Six brokers. Broker 4 has two log directories, and each partition of `t` starts on 1, 2 and 3. */
class Cluster extends CoreHarness {
  constructor(change: Change = {}, partitions = 1) {
    super({ settings: { 'min.insync.replicas': 2 } });
    this.bringUp([1, 2, 3, 5, 6]);
    this.bringUp([4], { logDirs: [first, second] });
    this.createTopic('t', { assignments: Array.from({ length: partitions }, () => [1, 2, 3]) });
    for (let partitionId = 0; partitionId < partitions; partitionId++) this.change(change, partitionId);
  }

  get topicId(): string {
    return must(this.state.image.topics.get('t')).id;
  }

  change(change: Change, partitionId = 0): void {
    this.apply([{ type: 'partitionChange', topicId: this.topicId, partitionId, ...change }]);
  }

  /** Reports the usage of broker 4's directories, which have 100 bytes each. */
  report(...usedBytes: readonly number[]): void {
    const logDirs = [first, second].map((directoryId, at) => {
      return { directoryId, volume: directoryId, totalBytes: 100, usedBytes: usedBytes[at] ?? 0, deletedBytes: 0 };
    });
    this.heartbeat(4, { logDirs });
  }

  /** Plans a move of 10 bytes. */
  plan(replicas: number[], cause: MoveCause = 'rebalance'): PlannedMove {
    const { topicId } = this;
    const image = this.partition('t');
    const current = image.replicas.filter((id) => !image.removingReplicas.includes(id));
    const sizes = { bytes: 10, missingBytes: 0, movingFor: undefined };
    const partition = { ...image, ...sizes, topic: 't', topicId, partition: 0, replicas: current, image };
    const added = replicas.filter((id) => !current.includes(id));
    return { partition, cause, replicas, newReplicas: new Map(added.map((id) => [id, first])) };
  }

  /** Returns the partition after the start of the move, or undefined if the move does not start. */
  start(move: PlannedMove) {
    const record = startMove(this.context, move);
    return record && changedPartition(this.partition('t'), record);
  }

  reasonsToCancel(intentions: Partial<BalancerIntentions> = {}): string[] {
    return [...cancelMoves(this.context, { ...noIntentions, ...intentions }).reasons];
  }
}

/** Broker 4 replaces broker 3. */
const moving = { replicas: [1, 2, 4, 3], addingReplicas: [4], removingReplicas: [3], cause: DISK_USAGE };
/** Brokers 4 and 5 replace 2 and 3, and 4 has caught up. */
const halfDone = { replicas: [1, 4, 5, 2, 3], addingReplicas: [4, 5], removingReplicas: [2, 3], cause: DRAIN };

test.each([
  [[1, 2, 4], true],
  [[1, 2], true],
  [[3, 2, 1], false],
])('a move to %j changes the brokers: %s', (replicas, expected) => {
  const cluster = new Cluster();
  expect(changesBrokers(cluster.plan(replicas))).toBe(expected);
});

describe('a copy window', () => {
  test('admits 250 replicas for each cause and broker', () => {
    const windows = new CopyWindows();
    for (let count = 0; count < 249; count++) windows.add('drain', 1, 0);
    expect(windows.admits('drain', 1, 0)).toBe(true);
    windows.add('drain', 1, 0);
    expect(windows.admits('drain', 1, 0)).toBe(false);
    expect([windows.admits('lost-broker', 1, 0), windows.admits('drain', 2, 0)]).toEqual([true, true]);
  });

  test('admits 1 GiB, or one partition of any size', () => {
    const windows = new CopyWindows();
    expect(windows.admits('drain', 1, 2 ** 40)).toBe(true);
    windows.add('drain', 1, 2 ** 29);
    expect([windows.admits('drain', 1, 2 ** 29), windows.admits('drain', 1, 2 ** 29 + 1)]).toEqual([true, false]);
  });
});

describe('the start of a move', () => {
  const cordon = { type: 'config', resourceType: ConfigResourceType.BROKER, name: 'cordoned.log.dirs' } as const;

  test.each<[string, (cluster: Cluster) => void, boolean]>([
    ['the replica just fits', (cluster) => cluster.report(79), true],
    ['another directory is full', (cluster) => cluster.report(0, 99), true],
    ['the replica no longer fits', (cluster) => cluster.report(80), false],
    ['the target was cordoned', (cluster) => cluster.apply([{ ...cordon, resourceName: '4', value: '*' }]), false],
    ['the partition has changed', (cluster) => cluster.change({ isr: [1, 2] }), false],
    ['the topic was deleted', (cluster) => cluster.apply([{ type: 'removeTopic', topicId: cluster.topicId }]), false],
  ])('is checked again after the plan: %s', (_, change, starts) => {
    const cluster = new Cluster();
    const move = cluster.plan([1, 2, 4]);
    change(cluster);
    expect(startMove(cluster.context, move) !== undefined).toBe(starts);
  });

  test.each([
    ['rebalance', undefined],
    ['drain', true],
  ] as const)('for a %s leaves a manual partition with isManual %s', (cause, isManual) => {
    const cluster = new Cluster({ isManual: true });
    expect(cluster.start(cluster.plan([1, 2, 4], cause))?.isManual).toBe(isManual);
  });

  test.each<[string, Partial<BalancerIntentions>, ReassignmentCause]>([
    ['a lost broker', { lostBrokers: [2] }, LOST_BROKER],
    ['a drained broker', { drainingBrokers: [2] }, DRAIN],
    ['a lost and a drained broker', { lostBrokers: [2], drainingBrokers: [3] }, LOST_BROKER],
    ['a lost broker that is drained', { lostBrokers: [2], drainingBrokers: [2] }, DRAIN],
    ['neither', { lostBrokers: [6] }, DISK_USAGE],
  ])('records the most urgent cause of a redirection that removes %s', (_, intentions, cause) => {
    const cluster = new Cluster(moving);
    cluster.apply([{ type: 'balancer', ...noIntentions, ...intentions }]);
    expect(cluster.start(cluster.plan([1, 5, 4], 'lost-broker'))?.cause).toBe(cause);
  });

  test('keeps the directory of a replica that it no longer removes', () => {
    const cluster = new Cluster({ ...halfDone, isr: [1, 2, 3] });
    const { replicas, directories } = must(cluster.start(cluster.plan([1, 3, 5])));
    expect(directories[replicas.indexOf(3)]).toBe(cluster.state.image.cluster.broker(3)?.logDirs[0]);
  });

  test.each([
    [[1, 2, 4], { isr: [1, 2], removingReplicas: [2, 3] }],
    [[1, 4], { isr: [1, 4], removingReplicas: [4, 2, 3] }],
  ])('drops a superseded replica only if the rest of the ISR %j meets the minimum', (isr, expected) => {
    const cluster = new Cluster({ ...halfDone, isr });
    expect(cluster.start(cluster.plan([1, 6, 5]))).toMatchObject(expected);
  });
});

describe('the cancellation of a move', () => {
  test.each<[ReassignmentCause, (cluster: Cluster) => Partial<BalancerIntentions>, string]>([
    [LOST_BROKER, () => ({ lostBrokers: [3] }), 'no lost replica remains'],
    [DRAIN, () => ({ drainingBrokers: [3] }), 'the drain has ended'],
    [REBALANCE, () => ({ isRebalanceRequested: true }), 'the rebalance has ended'],
    [
      REPLICATION_FACTOR,
      ({ topicId }) => ({ replicationFactors: [{ topicId, replicas: 3 }] }),
      'the replication factor is no longer requested',
    ],
  ])('follows the end of its cause %i', (cause, intentionsOf, reason) => {
    const cluster = new Cluster({ ...halfDone, cause });
    expect(cluster.reasonsToCancel(intentionsOf(cluster))).toEqual([]);
    expect(cluster.reasonsToCancel({ lostBrokers: [1], drainingBrokers: [1] })).toEqual([reason]);
  });

  const full = 'the disk of broker 4 has reached balancer.max.disk.usage.percent';
  const failed = 'a log directory of broker 4 has failed';

  test.each([
    ['has space', first, [89, 99], []],
    ['is full', first, [90, 0], [full]],
    ['is hidden, and the fullest one has space', DirectoryId.FULL, [0, 89], []],
    ['is hidden, and the fullest one is full', DirectoryId.FULL, [0, 90], [full]],
    ['is lost', DirectoryId.LOST, [], [failed]],
    ['is no longer registered', 'GGGGGGGGGGGGGGGGGGGGGQ', [], [failed]],
  ])("depends on the new replica's directory, which %s", (_, directory, usage, reasons) => {
    const cluster = new Cluster(moving);
    cluster.change({ directories: cluster.partition('t').directories.with(2, directory) });
    cluster.report(...usage);
    expect(cluster.reasonsToCancel()).toEqual(reasons);
  });

  test.each<[string, Change, boolean]>([
    ['its new replicas are out of sync', { isr: [1] }, true],
    ['enough other replicas are in sync', { isr: [1, 2, 4] }, true],
    ['min.insync.replicas needs a new replica', { isr: [1, 4] }, false],
    ['a new replica is an eligible leader', { isr: [1], eligibleLeaderReplicas: [4] }, false],
    ['the partition has no leader', { isr: [], leader: -1 }, false],
    ['the only original replica is in sync', { replicas: [4, 5, 1], removingReplicas: [1], isr: [1, 4] }, true],
    ['a client has started it', { cause: ReassignmentCause.CLIENT }, false],
  ])('happens only if that is safe: %s', (_, change, isCanceled) => {
    expect(new Cluster({ ...halfDone, ...change }).reasonsToCancel().length > 0).toBe(isCanceled);
  });

  test('waits for a leader, because a new replica may have the only copy of some records', () => {
    const cluster = new Cluster({ ...halfDone, isr: [], leader: -1, eligibleLeaderReplicas: [1] });
    expect(cancelMoves(cluster.context, noIntentions)).toMatchObject({ records: [], hasMoves: true });
  });

  test('restores the original replicas', () => {
    const cluster = new Cluster({ ...halfDone, isr: [1, 2, 3, 4] });
    cluster.apply(cancelMoves(cluster.context, noIntentions).records);
    const original = { replicas: [1, 2, 3], isr: [1, 2, 3], addingReplicas: [], removingReplicas: [] };
    expect(cluster.partition('t')).toMatchObject(original);
  });

  test('does not take the leadership from a new replica while the others are stopping', () => {
    const cluster = new Cluster({ ...halfDone, isr: [1, 2, 4], leader: 4 });
    for (const brokerId of [1, 2]) {
      const brokerEpoch = cluster.state.image.cluster.brokerEpoch(brokerId);
      cluster.apply([{ type: 'brokerRegistrationChange', brokerId, brokerEpoch, inControlledShutdown: true }]);
    }
    expect(cancelMoves(cluster.context, noIntentions)).toMatchObject({ records: [], hasMoves: true });
  });

  test("does not count a client's reassignment as a move", () => {
    const cluster = new Cluster({ ...moving, cause: ReassignmentCause.CLIENT });
    cluster.report(99, 99);
    expect(cancelMoves(cluster.context, noIntentions)).toMatchObject({ records: [], hasMoves: false });
  });

  test('leaves the moves beyond 2,000 to the next decision', () => {
    const cluster = new Cluster(halfDone, 2001);
    expect(cancelMoves(cluster.context, noIntentions).records).toHaveLength(2000);
  });
});
