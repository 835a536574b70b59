import { SeededRandom } from '@tidelog/base';
import { expect, test } from 'vitest';
import { OffsetMap } from './offset-map.ts';

function mapOf(offsets: readonly number[]): OffsetMap {
  const map = new OffsetMap();
  offsets.forEach((offset, number) => map.append(number, offset));
  return map;
}

test('consecutive offsets need one run', () => {
  expect(mapOf([100, 101, 102, 103, 104, 106]).takeChanges()).toEqual([{ index: 0, text: '0,100,5,6' }]);
});

test('a map is the identity only if no record has another offset', () => {
  expect([mapOf([0, 1, 2]).isIdentity, mapOf([0, 1, 3]).isIdentity]).toEqual([true, false]);
});

test('an offset in a gap translates to the next record', () => {
  const map = mapOf([3, 4, 9]);
  expect([0, 3, 4, 5, 8, 9].map((offset) => map.numberOf(offset))).toEqual([0, 0, 1, 2, 2, 2]);
});

test('the inverted map returns the original offsets', () => {
  const offsets = Array.from({ length: 1000 }, (_, number) => 7 + number + Math.floor(number / 3));
  const inverse = mapOf(offsets).inverted();
  expect(offsets.map((_, number) => inverse.numberOf(number))).toEqual(offsets);
});

test.each([1, 2, 3])('the saved pages restore a map that was appended to, truncated and pruned (seed %i)', (seed) => {
  const random = new SeededRandom(seed);
  const map = new OffsetMap();
  const saved = new Map<number, string>();
  const offsets = new Array<number>();
  for (let step = 0, first = 0; step < 60; step++) {
    for (let left = random.below(400); left > 0; left--) {
      const offset = (offsets.at(-1) ?? 0) + 1 + random.below(3);
      map.append(offsets.push(offset) - 1, offset);
    }
    const number = first + random.below(offsets.length - first + 1);
    if (step % 3 === 0) map.truncate((offsets.length = number));
    if (step % 7 === 0) map.prune((first = number));
    for (const { index, text } of map.takeChanges())
      void (text === undefined ? saved.delete(index) : saved.set(index, text));
    const [start, length] = map.extent;
    const restored = new OffsetMap(
      start,
      Array.from({ length }, (_, at) => saved.get(start + at) ?? ''),
    );
    const kept = offsets.slice(first);
    expect(saved.size).toBe(length);
    expect(length).toBeLessThanOrEqual(kept.length / 128 + 2);
    expect(kept.map((_, at) => restored.offsetOf(first + at))).toEqual(kept);
    expect(kept.map((offset) => map.numberOf(offset) - first)).toEqual([...kept.keys()]);
  }
});
