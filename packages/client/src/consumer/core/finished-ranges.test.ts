import { must, SeededRandom, zeroUuid } from '@tidelog/base';
import { array, assert as holds, integer, oneof, property } from 'fast-check';
import { isFinishedRanges } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { decodeFinishedRanges, encodeFinishedRanges } from './finished-ranges.ts';
import { Progress, type OffsetRange } from './progress.ts';

const commit = { topicId: 'q1Sh-9_ISia_zwGINzRvyQ', offset: 100, leaderEpoch: 3 };
const stored = 'finished:1:q1Sh-9_ISia_zwGINzRvyQ:100:3:rY';

test('version 1 has a fixed form', () => {
  expect(encodeFinishedRanges(commit, [100, 101, 103, 108])).toBe(stored);
  expect(decodeFinishedRanges(commit, stored)).toEqual([100, 101, 103, 108]);
});

test('any offsets survive a round trip', async () => {
  const distances = array(oneof(integer({ min: 1, max: 9 }), integer({ min: 1, max: 2 ** 45 })), { maxLength: 50 });
  const survives = property(distances, (all) => {
    let offset = commit.offset - 1;
    const unfinished = all.map((distance) => (offset += distance));
    expect(decodeFinishedRanges(commit, encodeFinishedRanges(commit, unfinished))).toEqual(unfinished);
  });
  await holds(survives, { seed: 1 });
});

test.each([{ topicId: 'A1Sh-9_ISia_zwGINzRvyQ' }, { offset: 10 }, { leaderEpoch: 4 }, { leaderEpoch: -1 }])(
  'ranges do not count beside a commit with %o',
  (change) => expect(decodeFinishedRanges({ ...commit, ...change }, stored)).toEqual([]),
);

test.each([
  ['a later version', stored.replace(':1:', ':2:')],
  ['an incomplete code', `${stored}B`],
  ['another character', `${stored}=`],
  ['an offset beyond 2^53', `${stored}${'A'.repeat(10)}${'_'.repeat(12)}`],
])('ranges with %s are ignored, and may be replaced', (_, metadata) => {
  expect([decodeFinishedRanges(commit, metadata), isFinishedRanges(metadata)]).toEqual([[], true]);
});

test.each([{ topicId: zeroUuid }, { topicId: undefined }, { leaderEpoch: -1 }])(
  'nothing is stored with %o',
  (change) => {
    expect(encodeFinishedRanges({ ...commit, ...change }, [100, 102])).toBe('');
  },
);

test("an application's metadata is not mistaken for ranges", () => {
  expect(['', 'finished', 'finished:yes', 'finished:1:2:3'].filter((text) => isFinishedRanges(text))).toEqual([]);
});

test('of a list that is too long, the beginning is stored', () => {
  const unfinished = Array.from({ length: 5000 }, (_, index) => 100 + 1000 * index);
  const metadata = encodeFinishedRanges(commit, unfinished);
  const decoded = decodeFinishedRanges(commit, metadata);
  expect(metadata.length).toBeLessThanOrEqual(4096);
  expect(decoded.length).toBeGreaterThan(1000);
  expect(decoded).toEqual(unfinished.slice(0, decoded.length));
});

test.each([
  { every: 1, atLeast: 11_900 },
  { every: 5, atLeast: 5900 },
  { every: 100, atLeast: 1980 },
  { every: 2 ** 33, atLeast: 300 },
])('with one unfinished record in $every, every commit fits up to the read-ahead limit', ({ every, atLeast }) => {
  const random = new SeededRandom(every % 1000);
  const largest = { ...commit, offset: 2 ** 52, leaderEpoch: 2 ** 31 - 1 };
  const progress = new Progress(largest.offset);
  const open: OffsetRange[] = [];
  for (let from = largest.offset; progress.canReadAhead; from += every) {
    open.push({ from, end: from + 1, isActive: true });
    progress.deliver(must(open.at(-1)));
  }
  expect(open.length).toBeGreaterThan(atLeast);
  const last = must(open.pop());
  progress.markProcessed(last);
  for (const finishedShare of [0, 0.1, 0.5, 0.9]) {
    for (const range of open) if (random.next() < finishedShare) progress.markProcessed(range);
    const at = { ...largest, offset: progress.committable };
    const metadata = encodeFinishedRanges(at, progress.unfinished());
    const unfinished = open.filter(({ from, end }) => from < end).map(({ from }) => from);
    expect(metadata.length).toBeLessThanOrEqual(4096);
    expect(decodeFinishedRanges(at, metadata)).toEqual([...unfinished, last.end]);
  }
  expect(progress.canReadAhead).toBe(true);
});
