import { SeededRandom } from '@tidelog/base';
import { expect, test } from 'vitest';
import { HashIndex } from './hash-index.ts';

test.each<[string, (hash: number) => number]>([
  ['uniform hashes', (hash) => hash],
  ['many equal hashes', (hash) => hash & 0xff00_000f],
  ['probes that wrap around the end of a page', (hash) => hash | 0xf000_0000],
  ['pages of different depths', (hash) => (hash % 5 === 0 ? hash : hash & ~0xf)],
])('finds exactly the remaining rows after splits and removals, with %s', (_, skew) => {
  const random = new SeededRandom(1);
  const index = new HashIndex();
  const entries = Array.from({ length: 12_000 }, (__, at) => {
    return { row: at + 1, hash: skew(random.below(2 ** 32) | 0), isRemoved: false };
  });
  for (const { hash, row } of entries) {
    index.add(hash, row);
    const earlier = entries[random.below(2 * row)];
    if (earlier === undefined || earlier.row > row || earlier.isRemoved) continue;
    index.remove(earlier.hash, earlier.row);
    earlier.isRemoved = true;
  }
  const found = entries.map(({ hash, row }) => index.find(hash, (candidate) => candidate === row));
  expect(found).toEqual(entries.map(({ row, isRemoved }) => (isRemoved ? 0 : row)));
});
