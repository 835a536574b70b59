import { expect, test } from 'vitest';
import { murmur2 } from './murmur2.ts';
import { choosePartition, StickyPartition } from './partitioning.ts';

test.each([
  ['21', -973932308],
  ['foobar', -790332482],
  ['a-little-bit-long-string', -985981536],
  ['a-little-bit-longer-string', -1486304829],
  ['lkjh234lh9fiuh90y23oiuhsafujhadof229phr9h19h89h8', -58897971],
  ['abc', 479470107],
])('hashes %s like the Java client', (key, hash) => {
  expect(murmur2(Buffer.from(key))).toBe(hash);
  expect(choosePartition(key, 1000)).toBe((hash & 0x7fffffff) % 1000);
  expect(choosePartition(Buffer.from(key), 1000)).toBe((hash & 0x7fffffff) % 1000);
});

test('long and non-ASCII string keys map to the same partition as their UTF-8 bytes', () => {
  for (const key of ['grün', '猫'.repeat(300), 'x'.repeat(2000)]) {
    expect(choosePartition(key, 97)).toBe(choosePartition(Buffer.from(key), 97));
  }
});

test('keyless records stick to one partition until a batch is full, then switch', () => {
  let draws = 0;
  const sticky = new StickyPartition(100, () => (draws++ % 10) / 10);
  const went = Array.from({ length: 12 }, () => sticky.next([0, 1, 2], 25));
  const runs = [0, 4, 8].map((at) => new Set(went.slice(at, at + 4)));
  expect(runs.map((run) => run.size)).toEqual([1, 1, 1]);
  expect([...(runs[0] as Set<number>)]).not.toEqual([...(runs[1] as Set<number>)]);
  expect(sticky.next([1], 25)).toBe(1);
});

test('every byte of a long non-ASCII key counts', () => {
  const key = '猫'.repeat(400);
  expect(choosePartition(key, 1000)).toBe(choosePartition(Buffer.from(key), 1000));
});

test('a keyless record goes to a random candidate, which must still have a leader', () => {
  const sticky = new StickyPartition(100, () => 0.9);
  expect([sticky.next([1, 2, 3], 1), sticky.next([1, 2], 100), sticky.next([2], 1)]).toEqual([3, 2, 2]);
});
