import { AssertionError } from '@tidelog/base';
import { expect, test } from 'vitest';
import { LogSegments, type ListedSegment } from './log-segments.ts';

type Segments = LogSegments<ListedSegment>;

const segment = (baseOffset: number): ListedSegment => ({ baseOffset });
const baseOffsets = (list: readonly ListedSegment[]): number[] => list.map(({ baseOffset }) => baseOffset);

/** Returns a list with segments at offsets 10, 20 and 30. */
function loaded(): Segments {
  const segments = new LogSegments<ListedSegment>();
  segments.load([segment(10), segment(20), segment(30)]);
  return segments;
}

test('floor returns the segment that covers an offset, or the first segment for a lower offset', () => {
  const segments = loaded();
  const found = [0, 10, 19, 20, 29, 30, 99].map((offset) => segments.floor(offset));
  expect(baseOffsets(found)).toEqual([10, 10, 10, 20, 20, 30, 30]);
});

test('an unloaded list has no active segment', () => {
  expect(() => new LogSegments().active).toThrow('not loaded');
});

test.each<[string, (segments: Segments) => unknown, number[]]>([
  ['roll adds an active segment', (segments) => segments.roll(segment(40), 40), [10, 20, 30, 40]],
  ['resetTo replaces all segments', (segments) => segments.resetTo(segment(5)), [5]],
  ['truncateAndRoll keeps a partial segment', (segments) => segments.truncateAndRoll(segment(25)), [10, 20, 25]],
  ['truncateAndRoll replaces an emptied segment', (segments) => segments.truncateAndRoll(segment(10)), [10]],
  ['removeAfter reactivates an earlier segment', (segments) => segments.removeAfter(segments.floor(20)), [10, 20]],
  ['removeOldest removes leading segments', (segments) => segments.removeOldest(2), [30]],
])('%s, without modifying the previous array', (_, change, expected) => {
  const segments = loaded();
  const before = segments.all;
  change(segments);
  expect(baseOffsets(segments.all)).toEqual(expected);
  expect([segments.first.baseOffset, segments.active.baseOffset]).toEqual([expected[0], expected.at(-1)]);
  expect(baseOffsets(before)).toEqual([10, 20, 30]);
});

test('removeOldest returns only the removed segments, whose files are then deleted', () => {
  expect(baseOffsets(loaded().removeOldest(2))).toEqual([10, 20]);
});

test('a run with one replaced segment is no longer in the list', () => {
  const segments = loaded();
  expect(segments.containsRun([segments.first, segment(20)])).toBe(false);
});

test('removeAfter returns the removed segments', () => {
  const segments = loaded();
  expect(baseOffsets(segments.removeAfter(segments.first))).toEqual([20, 30]);
});

test('replaceCompacted merges segments, and the list no longer contains the originals', () => {
  const segments = loaded();
  const originals = segments.all.slice(0, 2);
  const cleaned = segment(10);
  segments.replaceCompacted(originals, cleaned);
  expect(baseOffsets(segments.all)).toEqual([10, 30]);
  expect([cleaned, ...originals].map((one) => segments.contains(one))).toEqual([true, false, false]);
});

test.each<[string, (segments: Segments) => unknown]>([
  ['loading twice', (segments) => segments.load([segment(0)])],
  ['rolling at the base offset of the active segment', (segments) => segments.roll(segment(30), 30)],
  ['rolling below the next offset', (segments) => segments.roll(segment(35), 40)],
  ['rolling above the next offset', (segments) => segments.roll(segment(50), 40)],
  ['removing after a segment of another log', (segments) => segments.removeAfter(segment(20))],
  ['removing all segments', (segments) => segments.removeOldest(3)],
  ['compacting no segments', (segments) => segments.replaceCompacted([], segment(10))],
  ['compacting a deleted segment', (segments) => segments.replaceCompacted([segment(10)], segment(10))],
  ['compacting the active segment', (segments) => segments.replaceCompacted([segments.active], segment(30))],
  ['a compaction that moves the base offset', (segments) => segments.replaceCompacted([segments.first], segment(11))],
])('LogSegments rejects %s and stays unchanged', (_, change) => {
  const segments = loaded();
  const before = segments.all;
  expect(() => change(segments)).toThrow(AssertionError);
  expect(segments.all).toBe(before);
});
