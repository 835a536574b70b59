import { must } from '@tidelog/core';
import type { RemotePointer } from '@tidelog/metadata';
import { expect, test } from 'vitest';
import type { Stamp } from '../../format/stamp.ts';
import type { TailEntry } from '../../format/tail.ts';
import { testPartition } from '../../testing/segments.ts';
import { entryOf, imageWith, pointerWith, stampAt } from '../../testing/tails.ts';
import { pointerOf } from './partitions.ts';
import { TailIndex, type TailChain } from './tail-index.ts';
import { planTailReads } from './tail-reads.ts';

/** The tails are named a, b, c and so on. Unless `stamps` says otherwise, they are older than the image. */
function chainOf(entries: TailEntry[], pointer: Partial<RemotePointer> = {}, stamps: Stamp[] = []): TailChain {
  const image = imageWith(pointer);
  const index = new TailIndex(image, stampAt(image.offset));
  for (const [at, entry] of [...entries.entries()].reverse()) {
    const tail = { key: 'abcdef'.charAt(at), stamp: stamps[at] ?? stampAt(at) };
    index.add(tail, { capturedAt: 0, isConsistent: false, entries: [entry] });
  }
  return index.chainOf(testPartition, must(pointerOf(image, testPartition)));
}

const piecesOf = ({ pieces }: TailChain): string[] => pieces.map(({ key, from, to }) => `${key} ${from}-${to}`);
const neededOf = ({ neededKeys }: TailChain): string => [...new Set(neededKeys)].sort().join('');

test('the chain starts at the remote end and stops at the first hole', () => {
  const chain = chainOf([entryOf(0, 10), entryOf(10, 20), entryOf(20, 30), entryOf(40, 50)], { endOffset: 15 });
  expect(piecesOf(chain)).toEqual(['b 15-20', 'c 20-30']);
  expect(chain).toMatchObject({ endOffset: 30, highestOffset: 50 });
  expect(neededOf(chain)).toBe('bcd');
});

test('an upload that landed after its timeout overlaps its retry without harm', () => {
  expect(piecesOf(chainOf([entryOf(0, 10), entryOf(0, 15), entryOf(15, 20)]))).toEqual(['b 0-15', 'c 15-20']);
});

test('an unclean election discards the records of earlier leaders, even if the new leader has written none', () => {
  const elected = entryOf(12, 12, { leaderEpoch: 1, epochStartOffset: 12 });
  const chain = chainOf([entryOf(0, 10), entryOf(10, 20), entryOf(20, 30), elected]);
  expect(piecesOf(chain)).toEqual(['a 0-10', 'b 10-12']);
  expect(chain.highestOffset).toBe(12);
  expect(neededOf(chain)).toBe('abd');
});

test('the later leader wins an overlap, and the earlier one fills the rest up to the election', () => {
  const chain = chainOf([entryOf(0, 30), entryOf(10, 20, { leaderEpoch: 1, epochStartOffset: 30 })]);
  expect(piecesOf(chain)).toEqual(['a 0-10', 'b 10-20', 'a 20-30']);
  expect(planTailReads([chain.pieces]).map(({ key }) => key)).toEqual(['a', 'b', 'a']);
});

test('a cluster that keeps running after a restore cannot extend the restored partition', () => {
  const entries = [
    entryOf(0, 10),
    entryOf(10, 50, { leaderEpoch: 9, epochStartOffset: 10 }),
    entryOf(10, 12, { epochStartOffset: 10 }),
  ];
  const chain = chainOf(entries, {}, [stampAt(1), stampAt(2), stampAt(1, 2)]);
  expect(piecesOf(chain)).toEqual(['a 0-10', 'c 10-12']);
});

test('a tail that is newer than the image supplies the segments that it has skipped', () => {
  const pointer = pointerWith({ manifest: 'newer', endOffset: 500 });
  const chain = chainOf([entryOf(0, 10), entryOf(500, 510, { pointer })], {}, [stampAt(1), stampAt(101)]);
  expect(chain).toMatchObject({ pointer, startOffset: 0, endOffset: 510 });
});

test("records that an earlier leader deleted leave no hole before its successor's log start", () => {
  const chain = chainOf([
    entryOf(8, 10, { logStartOffset: 8 }),
    entryOf(10, 20, { leaderEpoch: 1, epochStartOffset: 10 }),
  ]);
  expect(chain).toMatchObject({ startOffset: 8, endOffset: 20 });
});

test('the tails of a remote log that was discarded are neither used nor needed', () => {
  expect(chainOf([entryOf(0, 10)], { incarnation: 1 })).toMatchObject({ endOffset: 0, neededKeys: [] });
});

test('a tail is needed for its log start offset only if that is beyond the remote end', () => {
  const entries = [entryOf(8, 8, { logStartOffset: 8 })];
  expect(chainOf(entries, { endOffset: 5 }).neededKeys).toEqual(['a']);
  expect(chainOf(entries, { endOffset: 8 }).neededKeys).toEqual([]);
});
