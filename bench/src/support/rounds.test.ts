import { expect, test } from 'vitest';
import { alternate } from './rounds.ts';

test('alternates the order and discards the warm-up', async () => {
  let order = '';
  const [a] = await alternate([{ name: 'a' }, { name: 'b' }], { rounds: 2, warmUpRounds: 1 }, ({ name }, round) => {
    order += name;
    return Promise.resolve(round);
  });
  expect(order).toBe('abbaab');
  expect(a?.samples).toEqual([1, 2]);
});
