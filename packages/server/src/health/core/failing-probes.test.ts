import { expect, test } from 'vitest';
import { FailingProbes, type FailedProbe } from './failing-probes.ts';

/** Probes one broker once per second, and returns the seconds that each failure counts as. */
function secondsOf(kinds: readonly FailedProbe['kind'][], epochs: readonly number[] = []): number[] {
  const failing = new FailingProbes();
  return kinds.flatMap((kind, second) => {
    failing.nextRound();
    const probe = { brokerId: 1, kind, leaderEpoch: epochs[second] ?? 1 };
    return kind === 'ok' ? [] : [failing.observe(probe, 1000 * second) / 1000];
  });
}

test.each([
  ['timeout', 'connectionRefused'],
  ['timeout', 'unknownHost'],
  ['timeout', 'failed'],
  ['failed', 'unknownHost'],
  ['connectionRefused', 'timeout'],
] as const)('the time restarts when %s turns into %s', (first, then) => {
  expect(secondsOf([first, first, first, then, then])).toEqual([0, 1, 2, 0, 1]);
});

test('the time grows while two kinds of failure alternate', () => {
  expect(secondsOf(['timeout', 'failed', 'timeout', 'failed', 'timeout'])).toEqual([0, 0, 1, 2, 3]);
});

test('a success forgets the time and the kinds', () => {
  expect(secondsOf(['timeout', 'failed', 'ok', 'timeout', 'timeout', 'failed'])).toEqual([0, 0, 0, 1, 0]);
});

test('the time restarts with a new controller', () => {
  expect(secondsOf(['timeout', 'timeout', 'timeout', 'timeout'], [1, 1, 2, 2])).toEqual([0, 1, 0, 1]);
});

test('each broker has its own time', () => {
  const failing = new FailingProbes();
  failing.observe({ brokerId: 1, kind: 'timeout', leaderEpoch: 1 }, 0);
  failing.nextRound();
  expect(failing.observe({ brokerId: 2, kind: 'timeout', leaderEpoch: 1 }, 1000)).toBe(0);
  expect(failing.observe({ brokerId: 1, kind: 'timeout', leaderEpoch: 1 }, 1000)).toBe(1000);
});
