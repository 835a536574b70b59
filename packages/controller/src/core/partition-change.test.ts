import { zeroUuid, type Uuid } from '@tidelog/base';
import { changedPartition, ReassignmentCause, type PartitionImage } from '@tidelog/metadata';
import { describe, expect, it } from 'vitest';
import { planPartitionChange, type PartitionChangeOptions } from './partition-change.ts';

const directory = (id: number): Uuid => `directory-of-broker-00${id}`;

const healthy: PartitionImage = {
  replicas: [1, 2, 3],
  directories: [1, 2, 3].map(directory),
  isr: [1, 2, 3],
  elr: [],
  lastKnownElr: [],
  addingReplicas: [],
  removingReplicas: [],
  leader: 1,
  leaderEpoch: 10,
  partitionEpoch: 20,
  leaderRecoveryState: 0,
};

interface Scenario extends Partial<Omit<PartitionChangeOptions, 'partition' | 'isAcceptableLeader'>> {
  readonly partition?: Partial<PartitionImage>;
  readonly alive: readonly number[];
}

function plan({ partition, alive, ...options }: Scenario): Partial<PartitionImage> | undefined {
  const before = { ...healthy, ...partition };
  const change = planPartitionChange({
    topicId: zeroUuid,
    partitionId: 0,
    partition: before,
    target: {},
    election: 'online',
    isAcceptableLeader: (id) => alive.includes(id),
    rankOf: () => 0,
    minInSyncReplicas: 2,
    elrEnabled: true,
    defaultDirectory: directory,
    ...options,
  });
  return change === undefined ? undefined : changedPartition(before, change);
}

const offline = { isr: [], leader: -1, lastKnownElr: [2] };
/** Replicas 4 and 5 replace 2 and 3, while replica 1 is out of sync. */
const replacing = { replicas: [1, 4, 5, 2, 3], addingReplicas: [4, 5], removingReplicas: [2, 3], isr: [4], leader: 4 };
const caughtUp = { alive: [4, 5], minInSyncReplicas: 3, target: { isr: [4, 5] } };

/** Replica 4 has copied a part of the log, and the last leader is down. */
const copying = { ...offline, replicas: [4, 1, 2], addingReplicas: [4], removingReplicas: [2] };
const rebalancing = { ...copying, cause: ReassignmentCause.REBALANCE };

const cases: [string, Scenario, Partial<PartitionImage> | undefined][] = [
  [
    "does not elect the balancer's partial copy automatically",
    { partition: rebalancing, alive: [4], election: 'automatic-unclean' },
    undefined,
  ],
  [
    "does not elect the balancer's partial copy automatically after the last leader has lost its disk",
    { partition: { ...rebalancing, lastKnownElr: [4, 1, 2] }, alive: [4], election: 'automatic-unclean' },
    undefined,
  ],
  [
    "elects the balancer's partial copy on request",
    { partition: rebalancing, alive: [4], election: 'unclean' },
    { leader: 4 },
  ],
  [
    "elects the balancer's new replica automatically if it was the last leader",
    { partition: { ...rebalancing, elr: [2], lastKnownElr: [4] }, alive: [1, 4], election: 'automatic-unclean' },
    { leader: 4 },
  ],
  [
    "elects a client's partial copy automatically, as Kafka does",
    { partition: copying, alive: [4], election: 'automatic-unclean' },
    { leader: 4 },
  ],
  [
    'prefers an out-of-sync replica to a partial copy',
    { partition: copying, alive: [1, 4], election: 'unclean' },
    { leader: 1 },
  ],
  ['keeps a healthy leader', { alive: [1, 2, 3] }, undefined],
  [
    'keeps a healthy leader that is not the preferred leader',
    { partition: { leader: 2 }, alive: [1, 2, 3] },
    undefined,
  ],
  [
    'restores the preferred leader in a preferred election',
    { partition: { leader: 2 }, alive: [1, 2, 3], election: 'preferred' },
    { leader: 1, leaderEpoch: 11, partitionEpoch: 21, isr: [1, 2, 3] },
  ],
  [
    'does not elect a preferred leader that is out of sync',
    { partition: { leader: 2, isr: [2, 3] }, alive: [1, 2, 3], election: 'preferred' },
    undefined,
  ],
  [
    'elects the first live replica in the ISR',
    { alive: [3], target: { isr: [2, 3] } },
    { leader: 3, leaderEpoch: 11, isr: [2, 3] },
  ],
  [
    'does not bump the leader epoch when the ISR shrinks',
    { alive: [1, 2], target: { isr: [1, 2] } },
    { leader: 1, leaderEpoch: 10, partitionEpoch: 21, isr: [1, 2] },
  ],
  [
    'adds a replica to the ELR if its removal leaves the ISR below min.insync.replicas',
    { partition: { isr: [1, 2] }, alive: [1], target: { isr: [1] } },
    { isr: [1], elr: [2], lastKnownElr: [] },
  ],
  [
    'does not add a replica to the ELR after an unclean shutdown',
    { partition: { isr: [1, 2] }, alive: [1], target: { isr: [1] }, uncleanShutdown: new Set([2]) },
    { isr: [1], elr: [] },
  ],
  [
    'clears the ELR when the ISR reaches min.insync.replicas again',
    { partition: { isr: [1], elr: [2] }, alive: [1, 2, 3], target: { isr: [1, 3] } },
    { isr: [1, 3], elr: [] },
  ],
  [
    'caps min.insync.replicas at the replication factor',
    { partition: { replicas: [1, 2], isr: [1, 2] }, alive: [1, 2], minInSyncReplicas: 5, target: { isr: [1] } },
    { isr: [1], elr: [2] },
  ],
  [
    'records the last known leader and goes offline when the ISR becomes empty',
    { partition: { isr: [1] }, alive: [2, 3], target: { isr: [] } },
    { isr: [], elr: [1], leader: -1, leaderEpoch: 11, lastKnownElr: [1] },
  ],
  [
    'elects an ELR member cleanly when the ISR is empty',
    { partition: { isr: [], elr: [1, 2], leader: -1, lastKnownElr: [1] }, alive: [2] },
    { isr: [2], elr: [1], leader: 2, leaderRecoveryState: 0, lastKnownElr: [] },
  ],
  [
    'does not elect an ELR member while the ISR is not empty',
    { partition: { isr: [3], elr: [2], leader: -1 }, alive: [2] },
    undefined,
  ],
  [
    'elects the last known leader in RECOVERING state when the ISR and ELR are empty',
    { partition: { isr: [], elr: [], leader: -1, lastKnownElr: [2] }, alive: [1, 2, 3] },
    { isr: [2], leader: 2, leaderRecoveryState: 1, lastKnownElr: [] },
  ],
  [
    'stays offline while the last known leader is down',
    { partition: { isr: [], elr: [], leader: -1, lastKnownElr: [2] }, alive: [1, 3] },
    undefined,
  ],
  [
    'elects any live replica in an unclean election',
    { partition: { isr: [1] }, alive: [3], election: 'unclean' },
    { isr: [3], elr: [], leader: 3, leaderRecoveryState: 1 },
  ],
  [
    'prefers an ISR member even in an unclean election',
    { alive: [2, 3], election: 'unclean', target: { isr: [3] } },
    { isr: [3], leader: 3, leaderRecoveryState: 0 },
  ],
  [
    'keeps the last ISR member if ELR is disabled',
    { partition: { isr: [1] }, alive: [2, 3], elrEnabled: false, target: { isr: [] } },
    { isr: [1], leader: -1, elr: [] },
  ],
  [
    'does not complete a reassignment until the new replica is in the ISR',
    {
      partition: { replicas: [1, 2, 4, 3], addingReplicas: [4], removingReplicas: [3] },
      alive: [1, 2, 3, 4],
      target: { isr: [1, 2] },
    },
    { replicas: [1, 2, 4, 3], isr: [1, 2], addingReplicas: [4], leaderEpoch: 10 },
  ],
  [
    'completes a reassignment and bumps the leader epoch when the new replica joins the ISR',
    {
      partition: { replicas: [1, 2, 4, 3], addingReplicas: [4], removingReplicas: [3] },
      alive: [1, 2, 3, 4],
      target: { isr: [1, 2, 3, 4] },
    },
    { replicas: [1, 2, 4], isr: [1, 2, 4], addingReplicas: [], removingReplicas: [], leader: 1, leaderEpoch: 11 },
  ],
  [
    'elects a new leader when a reassignment removes the current one',
    {
      partition: { replicas: [2, 4, 1], isr: [1, 2], addingReplicas: [4], removingReplicas: [1] },
      alive: [1, 2, 4],
      target: { isr: [1, 2, 4] },
    },
    { replicas: [2, 4], isr: [2, 4], leader: 2, leaderEpoch: 11 },
  ],
  [
    'reduces the replication factor only when all remaining replicas are in the ISR',
    {
      partition: { isr: [1, 3] },
      alive: [1, 2, 3],
      target: { replicas: [1, 2, 3], removingReplicas: [3], addingReplicas: [] },
    },
    { replicas: [1, 2, 3], isr: [1, 3], removingReplicas: [3] },
  ],
  [
    'waits for an ELR member instead of electing the last known leader',
    { partition: { ...offline, elr: [1] }, alive: [2] },
    undefined,
  ],
  [
    'waits for an ISR member instead of electing the last known leader',
    { partition: { ...offline, isr: [1] }, alive: [2] },
    undefined,
  ],
  [
    'does not elect the last known leader if ELR is disabled',
    { partition: offline, alive: [2], elrEnabled: false },
    undefined,
  ],
  [
    'does not elect a last known leader that is no longer a replica',
    { partition: { ...offline, lastKnownElr: [4] }, alive: [4] },
    undefined,
  ],
  [
    'records several candidates after a disk loss, and elects none of them',
    { partition: offline, alive: [1, 2, 3], target: { lastKnownElr: [3, 1] } },
    { leader: -1, lastKnownElr: [3, 1] },
  ],
  ['records no candidates for a partition that has a leader', { alive: [1], target: { lastKnownElr: [3] } }, undefined],
  [
    'elects the most complete replica in an unclean election, and clears the ELR',
    { partition: { ...offline, elr: [2], lastKnownElr: [4, 3, 1] }, alive: [1, 3, 4], election: 'unclean' },
    { leader: 3, isr: [3], elr: [], leaderRecoveryState: 1 },
  ],
  [
    'clears the ELR if a leader from it can commit alone',
    { partition: { ...offline, elr: [1, 2] }, alive: [1], minInSyncReplicas: 1 },
    { leader: 1, isr: [1], elr: [] },
  ],
  [
    'removes a replica from the ELR after an unclean shutdown',
    { partition: { isr: [1], elr: [2, 3] }, alive: [1], uncleanShutdown: new Set([2]) },
    { elr: [3] },
  ],
  [
    'removes an unassigned replica from the ELR',
    { partition: { isr: [1], elr: [2, 3] }, alive: [1], target: { replicas: [1, 2] } },
    { elr: [2], leaderEpoch: 11 },
  ],
  [
    'shrinks the ISR without an ELR if ELR is disabled',
    { alive: [1], elrEnabled: false, target: { isr: [1] } },
    { isr: [1], elr: [] },
  ],
  [
    'removes the last ISR member after a disk loss, even if ELR is disabled',
    { partition: { isr: [1], leader: -1 }, alive: [1], elrEnabled: false, target: { isr: [], lastKnownElr: [2, 3] } },
    { isr: [], leader: -1 },
  ],
  [
    'elects only the first replica in a preferred election',
    { partition: { leader: 3 }, alive: [2, 3], election: 'preferred' },
    undefined,
  ],
  [
    'does not hand over to a replica of the same rank',
    { partition: { leader: 3 }, alive: [1, 2, 3], election: 'handover' },
    undefined,
  ],
  [
    'reduces the replication factor at once if the remaining replicas are in sync',
    { alive: [1, 2, 3], target: { removingReplicas: [3] } },
    { replicas: [1, 2], isr: [1, 2], removingReplicas: [] },
  ],
  [
    'does not remove an ELR member while the ISR is below min.insync.replicas',
    { ...caughtUp, partition: { ...replacing, elr: [2] } },
    { removingReplicas: [2, 3], elr: [2] },
  ],
  [
    'removes replicas that may lack records even below min.insync.replicas',
    { ...caughtUp, partition: { ...replacing, elr: [2] }, uncleanShutdown: new Set([2]) },
    { replicas: [1, 4, 5], elr: [] },
  ],
  [
    'records a reported directory',
    { alive: [1], target: { directories: new Map([[2, 'b']]) } },
    { directories: [directory(1), 'b', directory(3)] },
  ],
  [
    'ignores a directory that is already recorded',
    { alive: [1], target: { directories: new Map([[2, directory(2)]]) } },
    undefined,
  ],
  [
    'completes a reassignment that only adds a replica',
    { partition: { isr: [1, 2], addingReplicas: [3] }, alive: [1, 2, 3], target: { isr: [1, 2, 3] } },
    { addingReplicas: [], leaderEpoch: 10 },
  ],
];

describe('a partition change', () => {
  it.each(cases)('%s', (_case, scenario, expected) => {
    const after = plan(scenario);
    if (expected === undefined) expect(after).toBeUndefined();
    else expect(after).toMatchObject(expected);
  });

  it('assigns the default directory to new replicas and keeps the directories of existing ones', () => {
    const after = plan({
      partition: { directories: ['a', 'b', 'c'] },
      alive: [1, 2, 3, 4],
      target: { replicas: [4, 1, 2, 3], addingReplicas: [4] },
    });
    expect(after?.directories).toEqual([directory(4), 'a', 'b', 'c']);
  });
});

it('a reassignment does not remove an in-sync replica until min.insync.replicas others are in sync', () => {
  const replicas = [4, 1, 2, 3];
  const moving = { replicas, directories: replicas.map(directory), addingReplicas: [1], removingReplicas: [3] };
  const scenario = { partition: { ...moving, isr: [3], leader: 3 }, alive: replicas };
  expect(plan({ ...scenario, target: { isr: [3, 1] } })).toMatchObject({ ...moving, leader: 3 });
  expect(plan({ ...scenario, target: { isr: [3, 1, 2] } })).toMatchObject({ replicas: [4, 1, 2], isr: [1, 2] });
  const stopped = { partition: { ...moving, isr: [3, 1], leader: 3 }, alive: [1], target: { isr: [1] } };
  expect(plan(stopped)).toMatchObject({ ...moving, leader: 1, elr: [3] });
});
