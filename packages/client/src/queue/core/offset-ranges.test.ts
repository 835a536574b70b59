import { SeededRandom } from '@tidelog/core';
import { expect, test } from 'vitest';
import { OffsetRanges } from './offset-ranges.ts';

test('difference and intersection agree with those of plain sets', () => {
  const random = new SeededRandom(1);
  const someOffsets = (): number[] => Array.from({ length: random.below(30) }, () => random.below(20));
  for (let round = 0; round < 300; round++) {
    const [one, other] = [someOffsets(), someOffsets()];
    const expected = (isInOther: boolean) => OffsetRanges.of(one.filter((n) => other.includes(n) === isInOther));
    expect(OffsetRanges.of(one).size).toBe(new Set(one).size);
    expect(OffsetRanges.of(one).without(OffsetRanges.of(other))).toEqual(expected(false));
    expect(OffsetRanges.of(one).intersection(OffsetRanges.of(other))).toEqual(expected(true));
  }
});
