import { expect, test } from 'vitest';
import { epochsBetween, LeaderEpochs, type EpochStart } from './leader-epochs.ts';

/** Each entry is written as epoch@startOffset. */
const initial = '2@10 4@20 6@30';
const cache = (): LeaderEpochs => new LeaderEpochs([2, 4, 6].map((epoch) => ({ epoch, startOffset: 5 * epoch })));
const format = (entries: readonly EpochStart[]): string =>
  entries.map(({ epoch, startOffset }) => `${epoch}@${startOffset}`).join(' ');

test.each<[string, (epochs: LeaderEpochs) => boolean, string]>([
  ['a newer epoch is appended', (epochs) => epochs.assign(7, 31), `${initial} 7@31`],
  ['the latest epoch keeps its start', (epochs) => epochs.assign(6, 35) || epochs.assign(6, 30), initial],
  ['the latest epoch can start earlier', (epochs) => epochs.assign(6, 25), '2@10 4@20 6@25'],
  ['a newer epoch replaces one without records', (epochs) => epochs.assign(7, 30), '2@10 4@20 7@30'],
  ['an older epoch replaces the conflicting ones', (epochs) => epochs.assign(4, 35), '2@10 4@35'],
  ['truncation keeps an epoch that still has a record', (epochs) => epochs.truncateFromEnd(31), initial],
  ['truncation removes the epochs from its offset on', (epochs) => epochs.truncateFromEnd(20), '2@10'],
  [
    'deletion before the first epoch changes nothing',
    (epochs) => epochs.truncateFromStart(9) || epochs.truncateFromStart(10),
    initial,
  ],
  ['deletion within an epoch moves its start', (epochs) => epochs.truncateFromStart(19), '2@19 4@20 6@30'],
  ['deletion removes the epochs without records', (epochs) => epochs.truncateFromStart(30), '6@30'],
])('%s', (_, change, expected) => {
  const epochs = cache();
  expect(change(epochs)).toBe(expected !== initial);
  expect(format(epochs.entries)).toBe(expected);
});

test.each([
  [-1, -1, -1],
  [0, 0, 10],
  [2, 2, 20],
  [3, 2, 20],
  [4, 4, 30],
  [5, 4, 30],
  [6, 6, 40],
  [7, -1, -1],
])('a request for the end of epoch %i returns epoch %i and offset %i', (requested, epoch, endOffset) => {
  expect(cache().endOffsetFor(requested, 40)).toEqual({ epoch, endOffset });
});

test('an offset belongs to the last epoch that starts at or before it', () => {
  expect([9, 10, 19, 20, 99].map((offset) => cache().epochAt(offset))).toEqual([-1, 2, 2, 4, 6]);
});

test('a cleared cache has no epochs', () => {
  const epochs = cache();
  expect([epochs.earliest, epochs.latest]).toEqual([2, 6]);
  epochs.clear();
  expect([epochs.earliest, epochs.latest]).toEqual([-1, -1]);
});

test.each([
  [5, 11, '-1@5 2@10'],
  [10, 30, '2@10 4@20'],
  [25, 31, '4@25 6@30'],
  [20, 20, ''],
])('the offsets from %i to %i have the epochs "%s"', (from, to, expected) => {
  expect(format(epochsBetween(cache().entries, from, to))).toBe(expected);
});

test.each<[string, [epoch: number, firstOffset: number, lastOffset: number][], boolean]>([
  [
    'have the cached epochs',
    [
      [2, 10, 19],
      [4, 20, 29],
    ],
    true,
  ],
  ['have no epoch', [[-1, 10, 19]], true],
  [
    'return to an older epoch',
    [
      [4, 20, 24],
      [2, 25, 29],
    ],
    true,
  ],
  [
    'differ only below the log start offset',
    [
      [1, 0, 4],
      [2, 5, 19],
    ],
    true,
  ],
  ['differ at the log start offset', [[0, 0, 10]], false],
  [
    'start an epoch earlier',
    [
      [2, 10, 18],
      [4, 19, 29],
    ],
    false,
  ],
  ['end an epoch later', [[2, 10, 20]], false],
])('the cache is checked against batches that %s', (_, ranges, agrees) => {
  const batches = ranges.map(([epoch, firstOffset, lastOffset]) => ({ epoch, firstOffset, lastOffset }));
  expect(cache().agreesWith(batches, 10)).toBe(agrees);
});
