import { expect, test } from 'vitest';
import { CommitSearch, progressOf } from './commit-search.ts';
import { encodeTransaction } from './transaction-record-codec.ts';
import { noPartitions, type Transaction } from './transaction.ts';

const ongoing: Transaction = {
  producerId: 7,
  producerEpoch: 3,
  previousProducerId: -1,
  nextProducerId: -1,
  timeoutMs: 1000,
  status: 'Ongoing',
  partitions: new Map([['orders', [0]]]),
  startedAt: 100,
  timeoutAt: Infinity,
  updatedAt: 100,
  clientVersion: 2,
};
const commit = { status: 'PrepareCommit', producerEpoch: 4 } as const;
const abort = { status: 'PrepareAbort', producerEpoch: 4 } as const;
const completeCommit = { status: 'CompleteCommit', partitions: noPartitions } as const;
const emptyAbort = { status: 'PrepareAbort', producerEpoch: 5, partitions: noPartitions } as const;

test.each<[string, Partial<Transaction>[], boolean | undefined, boolean | undefined]>([
  ['a commit', [{}, commit], true, true],
  ['an abort', [{}, abort], false, false],
  ['no decision', [{}], undefined, undefined],
  ['only a later transaction', [{ ...commit, producerEpoch: 5, startedAt: 200 }], undefined, undefined],
  ['a commit and an abort without a transaction', [commit, emptyAbort], true, true],
  ['a commit without KIP-890', [{ ...commit, clientVersion: 0 }], true, undefined],
  ['an earlier commit in the same millisecond', [{ ...commit, producerEpoch: 3 }, {}], undefined, undefined],
])('the search of a log with %s', (_name, states, byStart, byEpoch) => {
  const wanted = [
    { producerId: 7, producerEpoch: -1, startedAt: 100 },
    { producerId: 7, producerEpoch: 3, startedAt: -1 },
  ];
  const search = new CommitSearch(wanted);
  for (const [offset, state] of states.entries()) {
    const { key, value } = encodeTransaction({ transactionalId: 'app', value: { ...ongoing, ...state } });
    search.load({ offset, producerId: -1, key, value });
  }
  expect(wanted.map((one) => search.hasCommitted(one))).toEqual([byStart, byEpoch]);
});

test('a decision does not count for a partition that its transaction did not include', () => {
  const wanted = [0, 1].map((partition) => ({ ...ongoing, producerEpoch: -1, topic: 'orders', partition }));
  const search = new CommitSearch(wanted);
  for (const [offset, state] of [abort, { status: 'CompleteAbort', partitions: noPartitions } as const].entries()) {
    const { key, value } = encodeTransaction({ transactionalId: 'app', value: { ...ongoing, ...state } });
    search.load({ offset, producerId: -1, key, value });
  }
  expect(wanted.map((one) => search.hasCommitted(one))).toEqual([false, undefined]);
});

test('a decision does not count if its transaction was ongoing when the search began', () => {
  const search = new CommitSearch([ongoing]);
  const { key, value } = encodeTransaction({ transactionalId: 'app', value: { ...ongoing, ...commit } });
  search.loadCurrent(ongoing);
  search.load({ offset: 0, producerId: -1, key, value });
  expect(search.hasCommitted(ongoing)).toBeUndefined();
});

test.each<[string, Partial<Transaction>, number, boolean]>([
  ['the same transaction', {}, 100, false],
  ['its decision', commit, -1, false],
  ['a later transaction', { producerEpoch: 4, startedAt: 200 }, -1, true],
  ['a later transaction without KIP-890', { startedAt: 200, clientVersion: 0 }, 100, true],
  ['its completion', { ...completeCommit, producerEpoch: 4 }, 100, false],
  ['a completion without KIP-890 that hides its partitions', { ...completeCommit, clientVersion: 0 }, 100, true],
  ['a transaction that nothing identifies', { clientVersion: 0 }, -1, false],
])('the need for the log if the current state is %s', (_name, state, startedAt, needsLog) => {
  const search = new CommitSearch([{ producerId: 7, producerEpoch: 3, startedAt }]);
  search.loadCurrent({ ...ongoing, ...state });
  expect([search.needsLog(), search.needsLog([8])]).toEqual([needsLog, false]);
});

test.each<[string, Partial<Transaction>, number, string | undefined]>([
  ['the same transaction', {}, 100, 'ongoing'],
  ['the same transaction without KIP-890', { clientVersion: 0 }, 100, undefined],
  ['its decision', commit, 100, undefined],
  ['its timeout without KIP-890', { ...abort, clientVersion: 0 }, -1, undefined],
  ['idle', { status: 'CompleteCommit', partitions: noPartitions }, -1, 'completed'],
  ['an earlier epoch', { producerEpoch: 2 }, 100, undefined],
  ['a later epoch', { producerEpoch: 4 }, -1, 'completed'],
  ['a later start', { startedAt: 200, clientVersion: 0 }, 100, 'completed'],
  ['a transaction in another partition', { partitions: new Map([['orders', [1]]]) }, -1, 'completed'],
])('the progress of an open transaction if the current state is %s', (_name, state, startedAt, expected) => {
  const open = { topic: 'orders', partition: 0, producerId: 7, producerEpoch: 3, startedAt };
  expect(progressOf(open, { ...ongoing, ...state })).toBe(expected);
});

test.each([
  { clientVersion: 2, producerEpoch: 3, startedAt: 100, decision: true },
  { clientVersion: 2, producerEpoch: 4, startedAt: 100, decision: undefined },
  { clientVersion: 2, producerEpoch: 4, startedAt: 200, decision: true },
  { clientVersion: 0, producerEpoch: 4, startedAt: 100, decision: true },
  { clientVersion: 0, producerEpoch: 5, startedAt: 100, decision: undefined },
])(
  'a commit does not count for a start time that a later epoch also has: %j',
  ({ clientVersion, decision, ...other }) => {
    const wanted = { producerId: 7, producerEpoch: -1, startedAt: 100 };
    const search = new CommitSearch([wanted, { ...wanted, ...other }]);
    search.loadCurrent({ ...ongoing, ...commit, clientVersion });
    expect(search.hasCommitted(wanted)).toBe(decision);
  },
);

test("the search finds the commit of a producer's first epoch, even if its transactional ID has expired", () => {
  const wanted = { producerId: 7, producerEpoch: 0, startedAt: -1 };
  const search = new CommitSearch([wanted]);
  for (const [offset, value] of [{ ...ongoing, ...commit, producerEpoch: 1 }, null].entries())
    search.load({ offset, producerId: -1, ...encodeTransaction({ transactionalId: 'app', value }) });
  expect(search.hasCommitted(wanted)).toBe(true);
});
