import { expect, test } from 'vitest';
import { GroupSamples } from './group-samples.ts';

const everything = { canDescribe: () => true };
const group = (groupId: string, ...topics: readonly (readonly [string, number, number])[]) => {
  return { groupId, topics: topics.map(([name, committed, lag]) => ({ name, committed, lag, lagMs: lag * 10 })) };
};

test('consumed records are summed per topic between samples, ignoring offsets that move backward', () => {
  const samples = new GroupSamples(10);
  expect(samples.add(1, [group('a', ['t', 100, 5]), group('b', ['t', 50, 0])])).toEqual(new Map());
  const second = [group('a', ['t', 110, 7], ['u', 9, 1]), group('b', ['t', 20, 30]), group('c', ['t', 3, 0])];
  expect(samples.add(2, second)).toEqual(new Map([['t', 10]]));
  expect(samples.historyOf('a', everything)).toEqual({ times: [1, 2], lag: [5, 8], lagMs: [50, 70] });
  expect(samples.historyOf('a', { canDescribe: (_, name) => name === 'u' })).toMatchObject({ lag: [0, 1] });
  expect(samples.historyOf('c', everything).times).toEqual([2]);
});

test('old offset samples are dropped, and they are dropped sooner when there are many groups', () => {
  const samples = new GroupSamples(3);
  for (let time = 1; time <= 5; time++) samples.add(time, [group('a', ['t', time, 0])]);
  expect(samples.historyOf('a', everything).times).toEqual([3, 4, 5]);
  const many = Array.from({ length: 40_000 }, (_, i) => group(`g${i}`, ['t', 1, 0]));
  samples.add(6, many);
  samples.add(7, many);
  expect(samples.historyOf('g1', everything).times).toEqual([7]);
});
