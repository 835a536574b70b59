import { zeroUuid, type Uuid } from '@tidelog/base';
import { changedPartition, type PartitionImage } from '@tidelog/metadata';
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

const cases: [string, Scenario, Partial<PartitionImage> | undefined][] = [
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
