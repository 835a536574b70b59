import { expect, test } from 'vitest';
import { alternateInSlices } from './rounds.ts';

test('alternates the order, discards the warm-up and adds up the slices of each round', async () => {
  let order = '';
  const systems = [{ name: 'a' }, { name: 'b' }];
  const [a] = await alternateInSlices(systems, { rounds: 2, warmUpRounds: 1, slices: 2 }, ({ name }, slice) => {
    order += name;
    return Promise.resolve({ count: slice, seconds: 1, cpuSeconds: 2 });
  });
  expect(order).toBe('abbaabbaabba');
  expect(a?.samples).toEqual([
    { count: 2 + 3, seconds: 2, cpuSeconds: 4 },
    { count: 4 + 5, seconds: 2, cpuSeconds: 4 },
  ]);
});
