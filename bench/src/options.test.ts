import { expect, test } from 'vitest';
import { parseOptions } from './options.ts';

const known = ['produce', 'fetch', 'width', 'soak'];
const defaults = { rounds: '3', scale: '1', minutes: '120', record: false };

test('selects all benchmarks except the unpublished ones unless --only is given', () => {
  expect(parseOptions(defaults, known, [])).toEqual({
    names: ['produce', 'fetch'],
    rounds: 3,
    scale: 1,
    soak: { minutes: 120 },
  });
  expect(parseOptions({ ...defaults, only: 'fetch,soak' }, known, []).names).toEqual(['fetch', 'soak']);
});

test.each([
  [{ only: 'fetch,nothing' }, 'unknown benchmark "nothing"'],
  [{ only: '' }, 'unknown benchmark ""'],
  [{ rounds: '0' }, 'invalid --rounds'],
  [{ rounds: '1.5' }, 'invalid --rounds'],
  [{ rounds: 'many' }, 'invalid --rounds'],
  [{ scale: '0' }, 'invalid --scale'],
  [{ scale: 'half' }, 'invalid --scale'],
  [{ minutes: '0' }, 'invalid --minutes'],
  [{ scale: '0.5', record: true }, '--record needs the standard workloads'],
  [{ only: 'soak', record: true }, 'remove --record'],
])('rejects %o', (flags, message) => {
  expect(() => parseOptions({ ...defaults, ...flags }, known, [])).toThrow(message);
});

test('does not record the results of a broker that is being profiled', () => {
  expect(() => parseOptions({ ...defaults, record: true }, known, ['--cpu-prof'])).toThrow('--record needs');
});
