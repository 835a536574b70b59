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

test('a cold round is discarded for all systems and repeated, but only a limited number of times', async () => {
  const systems = [{ name: 'a' }, { name: 'b' }];
  const samplesOf = async (isCold: (sample: string) => boolean) => {
    const series = await alternate(systems, { rounds: 2, isCold }, ({ name }, round) => Promise.resolve(name + round));
    return series.flatMap(({ samples }) => samples);
  };
  expect(await samplesOf((sample) => sample === 'b1')).toEqual(['a0', 'a2', 'b0', 'b2']);
  expect(await samplesOf(() => true)).toEqual(['a2', 'a3', 'b2', 'b3']);
});
