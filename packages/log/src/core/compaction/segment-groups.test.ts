import { expect, test } from 'vitest';
import { defaultLogConfig } from '../log-config.ts';
import { groupSegments, type GroupedSegment } from './segment-groups.ts';

test('segments are grouped within the segment size, index size and relative offset limits', () => {
  const sizes = [40, 60, 1, 1, 200];
  const segments = [0, 10, 20, 3e9, 3e9 + 5].map((baseOffset, index): GroupedSegment => {
    return { baseOffset, sizeInBytes: sizes[index] ?? 0, indexEntries: 1, timeIndexEntries: 1, newestTime: 0 };
  });
  const limits = { ...defaultLogConfig, segmentBytes: 100, segmentIndexBytes: 1000 };
  const bases = (groups: readonly GroupedSegment[][]): number[][] =>
    groups.map((group) => group.map((one) => one.baseOffset));
  expect(bases(groupSegments(segments, 4e9, limits))).toEqual([[0, 10], [20], [3e9], [3e9 + 5]]);
  const tight = { ...limits, segmentIndexBytes: 16 };
  expect(bases(groupSegments(segments.slice(0, 3), 30, tight))).toEqual([[0], [10], [20]]);
});

test.each([
  { cleanupPolicy: ['compact'], retentionMs: 1000, retentionBytes: 200, sizes: [5] },
  { cleanupPolicy: ['compact', 'delete'], retentionMs: -1, retentionBytes: -1, sizes: [5] },
  { cleanupPolicy: ['compact', 'delete'], retentionMs: 1000, retentionBytes: -1, sizes: [1, 3, 1] },
  { cleanupPolicy: ['compact', 'delete'], retentionMs: 0, retentionBytes: -1, sizes: [1, 1, 1, 1, 1] },
  { cleanupPolicy: ['compact', 'delete'], retentionMs: -1, retentionBytes: 200, sizes: [2, 2, 1] },
] as const)('a group covers at most a tenth of the retention: %j', ({ sizes, ...config }) => {
  const segments = [99, 100, 150, 199, 200].map((newestTime, baseOffset): GroupedSegment => {
    return { baseOffset, sizeInBytes: 10, indexEntries: 1, timeIndexEntries: 1, newestTime };
  });
  const groups = groupSegments(segments, 5, { ...defaultLogConfig, ...config });
  expect(groups.map(({ length }) => length)).toEqual(sizes);
});

test.for([
  { limit: 'offset index', indexEntries: 6, sizes: [2, 1] },
  { limit: 'time index', timeIndexEntries: 1, count: 8, sizes: [7, 1] },
  { limit: 'relative offsets', offsets: 2 ** 30, count: 4, sizes: [2, 2] },
  { limit: 'number of files', count: 65, sizes: [64, 1] },
])(
  'a group ends exactly at the limit of the $limit',
  ({ count = 3, offsets = 1, indexEntries = 0, timeIndexEntries = 0, sizes }) => {
    const segments = Array.from({ length: count }, (_, index): GroupedSegment => {
      return { baseOffset: index * offsets, sizeInBytes: 1, indexEntries, timeIndexEntries, newestTime: 0 };
    });
    const groups = groupSegments(segments, count * offsets, { ...defaultLogConfig, segmentIndexBytes: 96 });
    expect(groups.map(({ length }) => length)).toEqual(sizes);
  },
);
