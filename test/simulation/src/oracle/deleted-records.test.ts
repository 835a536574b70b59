import { expect, test } from 'vitest';
import { retentionBoundary } from './deleted-records.ts';

const segments = [
  { sizeInBytes: 100, endOffset: 10, ageMs: 5000 },
  { sizeInBytes: 100, endOffset: 20, ageMs: 1000 },
  { sizeInBytes: 50, endOffset: 25, ageMs: 9000 },
];

test.each([
  { bytes: -1, ms: -1, boundary: 0 },
  { bytes: 151, ms: -1, boundary: 0 },
  { bytes: 150, ms: -1, boundary: 10 },
  { bytes: 50, ms: -1, boundary: 20 },
  { bytes: -1, ms: 5000, boundary: 0 },
  { bytes: -1, ms: 2000, boundary: 10 },
  { bytes: 50, ms: 6000, boundary: 25 },
])('retention.bytes=$bytes and retention.ms=$ms delete up to offset $boundary', ({ boundary, ...retention }) => {
  expect(retentionBoundary(segments, retention)).toBe(boundary);
});
