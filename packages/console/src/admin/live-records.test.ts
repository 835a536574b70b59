import { expect, test } from 'vitest';
import { decodePositions, encodePositions } from './live-records.ts';

test('stream positions survive encoding as an event ID, and malformed entries are ignored', () => {
  const positions = new Map([
    [0, 12],
    [11, 0],
  ]);
  expect(encodePositions(positions)).toBe('0:12,11:0');
  expect(decodePositions('0:12,11:0')).toEqual(positions);
  expect(decodePositions('x,1:2:3,-1:4,5:6')).toEqual(new Map([[5, 6]]));
  expect(encodePositions(new Map(Array.from({ length: 5000 }, (_, i) => [i, i])))).toBeUndefined();
});
