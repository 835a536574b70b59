import { expect, test } from 'vitest';
import { planLoss, type BackupComparison, type Copies, type LossPlan } from './loss-plan.ts';
import type { Loss } from './loss.ts';

const range = { from: 4, to: 8 };

function backedUp(endOffset: number, rest: Partial<BackupComparison> = {}): Copies {
  return { isTiered: true, backup: { startOffset: 0, endOffset, logEndOffset: 8, isLogShort: endOffset > 8, ...rest } };
}

const copies = {
  'no other copy': { isTiered: false },
  'another replica': { isTiered: false, hasOtherReplica: true },
  'another tiered replica': { isTiered: true, hasOtherReplica: true },
  'an empty backup': backedUp(0),
  'an older backup': backedUp(6),
  'a complete backup': backedUp(8),
  'a newer backup': backedUp(9),
  'its start in an older backup': backedUp(6, { earlierRecords: 'optional' }),
  'its start in a complete backup': backedUp(8, { earlierRecords: 'optional' }),
  'a required start in an older backup': backedUp(6, { earlierRecords: 'required' }),
} satisfies Record<string, Copies>;

const replaced = { replace: range, pausedUploads: 'all', keepsFiles: true } as const;
const skipped = { skip: range, pausedUploads: 'tails', leaderOnly: [range] } as const;

test.each<[Loss['kind'], keyof typeof copies, LossPlan]>([
  ['hole', 'no other copy', { ...replaced, leadsIncomplete: true }],
  ['hole', 'another replica', { ...replaced, leadsIncomplete: true, failReads: range }],
  ['hole', 'another tiered replica', { ...replaced, leaderOnly: [range] }],
  ['hole', 'an older backup', { ...replaced, leaderOnly: [range], download: 'stop' }],
  ['hole', 'a complete backup', { ...replaced, leaderOnly: [range], download: 'restart' }],
  ['hole', 'a newer backup', { ...replaced, leaderOnly: [range], download: 'restart' }],
  ['removed', 'another tiered replica', skipped],
  ['removed', 'its start in an older backup', skipped],
  ['removed', 'its start in a complete backup', { ...skipped, download: 'restart' }],
  ['removed', 'a required start in an older backup', { ...skipped, download: 'stop' }],
  ['all', 'no other copy', { recreates: true }],
  ['all', 'another replica', { recreates: true }],
  ['all', 'its start in an older backup', { recreates: true, download: 'restart' }],
  ['lastBatch', 'no other copy', { refetchFrom: 4 }],
  ['lastBatch', 'another replica', { refetchFrom: 4 }],
  ['lastBatch', 'an older backup', { refetchFrom: 4 }],
  ['lastBatch', 'a complete backup', { refetchFrom: 4, download: 'restart' }],
  ['successors', 'no other copy', { startsOver: true, keepsFiles: true }],
  ['successors', 'another replica', { startsOver: true, keepsFiles: true }],
  ['successors', 'an empty backup', { startsOver: true, keepsFiles: true }],
  ['successors', 'an older backup', { startsOver: true, keepsFiles: true, download: 'restart' }],
])('the outcome of the loss "%s" with %s', (kind, available, expected) => {
  expect(planLoss([{ kind, ...range }], copies[available])).toEqual(expected);
});

test.each(['no other copy', 'another replica', 'an older backup'] as const)(
  'an intact log with %s has no action',
  (name) => {
    expect(planLoss([], copies[name])).toEqual({});
  },
);

test('several losses get the more cautious action in any order', () => {
  const losses: Loss[] = [
    { kind: 'removed', from: 0, to: 1 },
    { kind: 'hole', from: 2, to: 3 },
    { kind: 'hole', from: 5, to: 6 },
    { kind: 'successors', from: 8, to: 9 },
  ];
  const expected = { replace: { from: 2, to: 6 }, pausedUploads: 'all', download: 'stop' };
  for (const order of [losses, losses.toReversed()]) expect(planLoss(order, backedUp(6))).toMatchObject(expected);
});
