import { zeroUuid } from '@tidelog/base';
import { defaultLogConfig } from '@tidelog/log';
import { initialRemotePointer } from '@tidelog/metadata';
import { expect, test } from 'vitest';
import { partitionId, tailKey } from '../../format/keys.ts';
import { entryAt, mayBeCompacted, restoredEntry, withTail, type WrittenRange } from './entries.ts';

const partition = { topicId: zeroUuid, partition: 0 };
const pointer = { ...initialRemotePointer, endOffset: 4, lastEpoch: 1, manifestOffset: 50 };
const keyOf = (counter: number, writer = '00000000'): string =>
  tailKey(1, { generation: 1, offset: 0, counter, writer });
const epochs = [{ epoch: 2, startOffset: 4 }];
const tailTo = (nextOffset: number): WrittenRange => ({
  key: keyOf(nextOffset),
  nextOffset,
  segmentOffset: 4,
  lastEpoch: 2,
  epochs,
  mayExtendRun: true,
});
const unidentified = { producerId: 7, producerEpoch: 0, firstOffset: 5, startedAt: -1, isCommitting: false };
const identified = [
  { ...unidentified, startedAt: 0 },
  { ...unidentified, isCommitting: true },
];
const carriedOver = identified.map((one) => ({ ...one, mayHaveEnded: true }));
/** Has segments below offset 4, and a tail up to offset 10. */
const entry = {
  ...withTail({ ...entryAt(partition, pointer), leaderEpoch: 2 }, tailTo(10)),
  startOffset: 2,
  isComplete: true,
  transactions: [unidentified, ...identified],
};

test.for([
  ['is unchanged', {}, { ...entry, leaderEpoch: -1, isComplete: false }],
  ['has a later start', { startOffset: 3 }, { startOffset: 3 }],
  ['ends inside the tails', { endOffset: 9 }, { endOffset: 10, lastEpoch: 2, runs: entry.runs }],
  ['covers the tails', { endOffset: 10, lastEpoch: 3 }, { lastEpoch: 3, runs: [], transactions: entry.transactions }],
  ['passes the tails', { endOffset: 11 }, { endOffset: 11, runs: [], transactions: carriedOver }],
  ['is of a new incarnation', { incarnation: 9 }, { startOffset: 0, endOffset: 4, runs: [], transactions: [] }],
] as const)('the entry for a pointer that %s', ([, changes, expected]) => {
  expect(entryAt(partition, { ...pointer, ...changes }, entry)).toMatchObject(expected);
});

test('a tail extends the last run, and keeps the transactions whose outcome can be found', () => {
  const run = { firstKey: keyOf(10), lastKey: keyOf(12), baseOffset: 4, nextOffset: 12 };
  expect(withTail(entry, tailTo(12))).toMatchObject({ endOffset: 12, runs: [run], epochs, transactions: carriedOver });
});

test.for([
  ['another leader epoch', { leaderEpoch: 3 }, {}],
  ['another segment', {}, { segmentOffset: 10 }],
  ['another writer', {}, { key: keyOf(12, 'ffffffff') }],
  ['a writer whose last tails may be deleted', {}, { mayExtendRun: false }],
] as const)('a tail of %s starts a new run', ([, changes, written]) => {
  expect(withTail({ ...entry, ...changes }, { ...tailTo(12), ...written }).runs).toMatchObject([
    ...entry.runs,
    { baseOffset: 10, nextOffset: 12 },
  ]);
});

test('a tail must add records', () => expect(() => withTail(entry, tailTo(10))).toThrow('must extend'));

test.for([
  { startOffset: 2, endOffset: 4 },
  { startOffset: 6, endOffset: 6 },
])('a restored pointer excludes the records that were deleted below $startOffset', ({ startOffset, endOffset }) => {
  const partitions = new Map([[partitionId(entry), { ...entry, startOffset }]]);
  expect(restoredEntry({ partitions }, partition)).toMatchObject({
    endOffset: 10,
    pointer: { startOffset, endOffset, manifestOffset: 0 },
  });
});

test.for([
  { keepsWholeLog: false, cleanPoint: undefined, expected: false },
  { keepsWholeLog: true, cleanPoint: undefined, expected: true },
  { keepsWholeLog: false, cleanPoint: 5, expected: true },
])('a log counts as compacted even after its policy has changed: %o', ({ keepsWholeLog, cleanPoint, expected }) => {
  expect(mayBeCompacted({ config: { ...defaultLogConfig, keepsWholeLog }, cleanPoint })).toBe(expected);
});
