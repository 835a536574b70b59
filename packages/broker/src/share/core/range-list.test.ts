import { SeededRandom } from '@tidelog/base';
import { expect, test } from 'vitest';
import { RangeList, type OffsetRange } from './range-list.ts';

test('ranges stay in order across blocks while they are added and removed in random order', () => {
  const random = new SeededRandom(1);
  const list = new RangeList<OffsetRange>();
  const slots = new Array<OffsetRange | undefined>(2000).fill(undefined);
  for (let step = 0; step < 10_000; step++) {
    const index = random.below(slots.length);
    const range = slots[index];
    if (list.ceiling(3 * index - 1) !== slots.find((slot, at) => at >= index && slot !== undefined))
      expect.fail(`step ${step}`);
    if (range !== undefined) list.remove(range);
    slots[index] =
      range === undefined && step < 5000 ? { firstOffset: 3 * index, lastOffset: 3 * index + 1 } : undefined;
    if (slots[index] !== undefined) list.add(slots[index]);
  }
  const expected = slots.filter((slot) => slot !== undefined);
  expect([list.toArray(), list.offsets]).toEqual([expected, 2 * expected.length]);
});
