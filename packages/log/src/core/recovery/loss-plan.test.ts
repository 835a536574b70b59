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

const intact: LossPlan = { reads: { kind: 'serve' }, uploads: 'continue', election: 'lead', oldFiles: 'delete' };
const hole = { uploads: 'pauseAll', oldFiles: 'keep' } as const;
const tieredHole = { ...hole, reads: { kind: 'leaderOnly', ranges: [range] } } as const;
const skipped = { uploads: 'pauseTails', reads: { kind: 'leaderOnly', ranges: [range] } } as const;

test.each<[Loss['kind'], keyof typeof copies, Partial<LossPlan>]>([
  ['hole', 'no other copy', { ...hole, reads: { kind: 'skipHole' } }],
  ['hole', 'another replica', { ...hole, reads: { kind: 'fail', hole: range } }],
  ['hole', 'another tiered replica', tieredHole],
  ['hole', 'an older backup', { ...tieredHole, election: 'stop' }],
  ['hole', 'a complete backup', { ...tieredHole, election: 'restart' }],
  ['hole', 'a newer backup', { ...tieredHole, election: 'restart' }],
  ['removed', 'another tiered replica', skipped],
  ['removed', 'its start in an older backup', skipped],
  ['removed', 'its start in a complete backup', { ...skipped, election: 'restart' }],
  ['removed', 'a required start in an older backup', { ...skipped, election: 'stop' }],
  ['all', 'no other copy', {}],
  ['all', 'another replica', {}],
  ['all', 'its start in an older backup', { election: 'restart' }],
  ['lastBatch', 'no other copy', {}],
  ['lastBatch', 'another replica', {}],
  ['lastBatch', 'an older backup', {}],
  ['lastBatch', 'a complete backup', { election: 'restart' }],
  ['successors', 'no other copy', { oldFiles: 'keep' }],
  ['successors', 'another replica', { oldFiles: 'keep' }],
  ['successors', 'an empty backup', { oldFiles: 'keep' }],
  ['successors', 'an older backup', { oldFiles: 'keep', election: 'restart' }],
])('the outcome of the loss "%s" with %s', (kind, available, expected) => {
  expect(planLoss([{ kind, ...range }], copies[available])).toMatchObject({ ...intact, ...expected });
});

test.each(['no other copy', 'another replica', 'an older backup', 'a complete backup'] as const)(
  'an intact log with %s has no action',
  (name) => {
    expect(planLoss([], copies[name])).toEqual(intact);
  },
);

test('an intact log does not lead without a required start', () => {
  expect(planLoss([], copies['a required start in an older backup']).election).toBe('stop');
});

test('several losses get the more cautious action in any order', () => {
  const losses: Loss[] = [
    { kind: 'removed', from: 0, to: 1 },
    { kind: 'hole', from: 2, to: 3 },
    { kind: 'hole', from: 5, to: 6 },
    { kind: 'successors', from: 8, to: 9 },
  ];
  for (const order of [losses, losses.toReversed()]) {
    expect(planLoss(order, backedUp(6))).toMatchObject({ uploads: 'pauseAll', election: 'stop' });
    expect(planLoss(order, copies['another replica']).reads).toEqual({ kind: 'fail', hole: { from: 2, to: 6 } });
  }
});
