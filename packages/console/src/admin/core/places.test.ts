import { expect, test } from 'vitest';
import { placesIn, placesText } from './places.ts';

test('positions round-trip through an event ID, and malformed entries are ignored', () => {
  const places = new Map([
    [0, 12],
    [11, 0],
  ]);
  expect(placesText(places)).toBe('0:12,11:0');
  expect(placesIn('0:12,11:0')).toEqual(places);
  expect(placesIn('x,1:2:3,-1:4,5:6')).toEqual(new Map([[5, 6]]));
  expect(placesText(new Map(Array.from({ length: 5000 }, (_, i) => [i, i])))).toBeUndefined();
});
