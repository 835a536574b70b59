import { expect, test } from 'vitest';
import { layoutOf } from './layout.ts';

test.each([
  ['three brokers by default', undefined, undefined, 3],
  ['the number given by --brokers', 1, undefined, 1],
  ['the number of brokers in the existing data', undefined, 5, 5],
  ['the number on which --brokers and the data agree', 1, 1, 1],
])('the cluster starts with %s', (_, requested, found, brokers) => {
  expect(layoutOf({ requested, found })).toEqual({ kind: 'start', brokers });
});

test('starting one broker on the data of a three-broker cluster is rejected', () => {
  expect(layoutOf({ requested: 1, found: 3 })).toEqual({ kind: 'mismatch', requested: 1, found: 3 });
});
