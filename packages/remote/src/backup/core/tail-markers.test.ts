import { Chunks } from '@tidelog/core';
import { batchesOf, buildEndTxnMarker } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { TailMarkers } from './tail-markers.ts';

function summarize(markers: readonly (readonly [producerId: number, offset: number, committed: boolean])[]) {
  const summarizer = new TailMarkers(10);
  const batches = markers.map(([producerId, baseOffset, committed]) =>
    buildEndTxnMarker({ baseOffset, producerId, producerEpoch: 0, coordinatorEpoch: 0, committed, timestamp: 1 }),
  );
  for (const { header, bytes } of batchesOf(Chunks.from(batches))) summarizer.add(header, bytes);
  return summarizer;
}

test('the last marker represents the equal markers of its producer, unless offsets are missing between them', () => {
  const { summary } = summarize([
    [1, 10, true],
    [2, 11, false],
    [1, 12, true],
    [2, 13, true],
    [1, 20, true],
  ]);
  expect(summary.markers).toEqual([
    { producerId: 1, offset: 12, isCommit: true },
    { producerId: 2, offset: 11, isCommit: false },
    { producerId: 2, offset: 13, isCommit: true },
    { producerId: 1, offset: 20, isCommit: true },
  ]);
});

test('a producer that alternates between commits and aborts fills the summary', () => {
  expect(summarize(Array.from({ length: 4096 }, (_, at) => [1, 10 + at, true] as const)).isFull).toBe(false);
  expect(summarize(Array.from({ length: 4096 }, (_, at) => [1, 10 + at, at % 2 === 0] as const)).isFull).toBe(true);
});
