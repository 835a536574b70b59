import { expect, test } from 'vitest';
import { GroupLooks } from './group-looks.ts';

const everything = { sees: () => true };
const group = (groupId: string, ...topics: readonly (readonly [string, number, number])[]) => {
  return { groupId, topics: topics.map(([name, committed, lag]) => ({ name, committed, lag, lagMs: lag * 10 })) };
};

test('add sums the records consumed between samples by topic and ignores offsets that move back', () => {
  const looks = new GroupLooks(10);
  expect(looks.add(1, [group('a', ['t', 100, 5]), group('b', ['t', 50, 0])])).toEqual(new Map());
  const second = [group('a', ['t', 110, 7], ['u', 9, 1]), group('b', ['t', 20, 30]), group('c', ['t', 3, 0])];
  expect(looks.add(2, second)).toEqual(new Map([['t', 10]]));
  expect(looks.of('a', everything)).toEqual({ times: [1, 2], lag: [5, 8], lagMs: [50, 70] });
  expect(looks.of('a', { sees: (_, name) => name === 'u' })).toMatchObject({ lag: [0, 1] });
  expect(looks.of('c', everything).times).toEqual([2]);
});

test('old samples are dropped, and sooner when there are many groups', () => {
  const looks = new GroupLooks(3);
  for (let time = 1; time <= 5; time++) looks.add(time, [group('a', ['t', time, 0])]);
  expect(looks.of('a', everything).times).toEqual([3, 4, 5]);
  const many = Array.from({ length: 40_000 }, (_, i) => group(`g${i}`, ['t', 1, 0]));
  looks.add(6, many);
  looks.add(7, many);
  expect(looks.of('g1', everything).times).toEqual([7]);
});
