import { expect, test } from 'vitest';
import { assignmentOf, type AssignedPartitions } from '../modern/assignment.ts';
import { MemberState } from '../modern/modern-member.ts';
import { newMember } from './consumer-member.ts';
import { reconcile, type ReconcileInput } from './reconciliation.ts';

const { STABLE, UNREVOKED_PARTITIONS, UNRELEASED_PARTITIONS } = MemberState;
const list = (...partitions: number[]) => [{ topicId: 't', partitions }];
const sinceEpochs = (epochs: Record<number, number>): AssignedPartitions =>
  new Map([['t', new Map(Object.entries(epochs).map(([partition, epoch]) => [Number(partition), epoch]))]]);

const stable = { ...newMember('a'), memberEpoch: 1, assigned: sinceEpochs({ 0: 1, 1: 1 }) };
const revoking = {
  ...stable,
  state: UNREVOKED_PARTITIONS,
  assigned: sinceEpochs({ 0: 1 }),
  pendingRevocation: sinceEpochs({ 1: 1 }),
};
const waiting = {
  ...stable,
  state: UNRELEASED_PARTITIONS,
  memberEpoch: 2,
  previousMemberEpoch: 1,
  assigned: sinceEpochs({ 0: 1 }),
};
const done = { ...waiting, state: STABLE, assigned: sinceEpochs({ 0: 1, 2: 2 }) };
const isOwnedByOther = (_: string, partition: number): boolean => partition === 2;
const targetOf = (...partitions: number[]) => ({ target: assignmentOf(list(...partitions)) });

test.each<[string, Partial<ReconcileInput>, object]>([
  ['revokes before it advances', { owned: list(0, 1) }, revoking],
  ['revokes if it does not report its partitions', {}, revoking],
  ['need not revoke a partition that it never took', { owned: list(0) }, done],
  ['stays stable at the target epoch', { targetEpoch: 1 }, stable],
  ['revokes at once when it unsubscribes', { targetEpoch: 1, subscriptionChanged: true }, revoking],
  ['keeps a partition until it reports the revocation', { member: revoking }, revoking],
  [
    'keeps a partition that it still reports',
    { member: revoking, owned: [{ topicId: 'u', partitions: [1] }, ...list(0, 1)] },
    revoking,
  ],
  ['advances after the revocation', { member: revoking, owned: list(0) }, done],
  [
    'revokes more if the target has changed',
    { member: revoking, owned: list(0), ...targetOf(2) },
    { ...revoking, assigned: new Map(), pendingRevocation: sinceEpochs({ 0: 1 }) },
  ],
  ["does not receive another member's partition", { member: revoking, owned: list(0), isOwnedByOther }, waiting],
  ['keeps waiting for it', { member: waiting, isOwnedByOther }, waiting],
  ['receives it after its release', { member: waiting }, { ...done, previousMemberEpoch: 2 }],
  [
    'receives free partitions meanwhile',
    { member: waiting, isOwnedByOther, ...targetOf(0, 2, 3) },
    { ...waiting, previousMemberEpoch: 2, assigned: sinceEpochs({ 0: 1, 3: 2 }) },
  ],
  ['advances with an unchanged assignment', targetOf(0, 1), { ...done, assigned: stable.assigned }],
])('a member that moves from the partitions 0 and 1 to 0 and 2 %s', (_, input, expected) => {
  const defaults = {
    member: stable,
    targetEpoch: 2,
    ...targetOf(0, 2),
    owned: null,
    isOwnedByOther: () => false,
    subscriptionChanged: false,
  };
  expect(reconcile({ ...defaults, ...input })).toEqual(expected);
});
