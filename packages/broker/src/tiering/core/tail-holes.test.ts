import { Chunks } from '@tidelog/core';
import { buildBatch } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { splitAtHoles } from './tail-holes.ts';

test('a hole that compaction has left between two lost segments is not a loss', () => {
  const records = [{ key: null, value: null, timestamp: 1 }];
  const content = Chunks.from([0, 4, 7, 12].map((baseOffset) => buildBatch({ baseOffset, records })));
  const holes = splitAtHoles({ from: 0, to: 13, content }, [4, 12]).filter((piece) => piece.content === undefined);
  expect(holes).toEqual([
    { from: 1, to: 4 },
    { from: 8, to: 12 },
  ]);
});
