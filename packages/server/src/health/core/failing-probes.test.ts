import { expect, test } from 'vitest';
import { FailingProbes, type FailedProbe } from './failing-probes.ts';

const sessionMs = 3000;

/** Probes one broker once per second, and returns the seconds that each failure counts as. */
function secondsOf(kinds: readonly FailedProbe['kind'][], epochs: readonly number[] = []): number[] {
  const failing = new FailingProbes();
  return kinds.flatMap((kind, second) => {
    failing.nextRound();
    const probe = { brokerId: 1, kind, leaderEpoch: epochs[second] ?? 1 };
    return kind === 'ok' ? [] : [failing.observe(probe, 1000 * second, sessionMs) / 1000];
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

test.each(['connectionRefused', 'unknownHost', 'failed'] as const)('%s is new again after a session', (kind) => {
  expect(secondsOf([kind, 'timeout', 'timeout', 'timeout', kind, kind])).toEqual([0, 0, 1, 2, 0, 1]);
});

test('the time grows even if the probes are more than a session apart', () => {
  const failing = new FailingProbes();
  const probe = { brokerId: 1, kind: 'timeout', leaderEpoch: 1 } as const;
  const times = [0, 5000, 10_000].map((now) => {
    failing.nextRound();
    return failing.observe(probe, now, sessionMs);
  });
  expect(times).toEqual([0, 5000, 10_000]);
});

test('the time grows while two kinds alternate at the default interval and session', () => {
  const failing = new FailingProbes();
  const times = (['timeout', 'failed', 'timeout', 'failed', 'timeout'] as const).map((kind, round) => {
    failing.nextRound();
    return failing.observe({ brokerId: 1, kind, leaderEpoch: 1 }, 5000 * round, 9000);
  });
  expect(times).toEqual([0, 0, 5000, 10_000, 15_000]);
});

test('a success forgets the time and the kinds', () => {
  expect(secondsOf(['timeout', 'failed', 'ok', 'timeout', 'timeout', 'failed'])).toEqual([0, 0, 0, 1, 0]);
});

test('the time restarts with a new controller', () => {
  expect(secondsOf(['timeout', 'timeout', 'timeout', 'timeout'], [1, 1, 2, 2])).toEqual([0, 1, 0, 1]);
});

test('each broker has its own time', () => {
  const failing = new FailingProbes();
  failing.observe({ brokerId: 1, kind: 'timeout', leaderEpoch: 1 }, 0, sessionMs);
  failing.nextRound();
  expect(failing.observe({ brokerId: 2, kind: 'timeout', leaderEpoch: 1 }, 1000, sessionMs)).toBe(0);
  expect(failing.observe({ brokerId: 1, kind: 'timeout', leaderEpoch: 1 }, 1000, sessionMs)).toBe(1000);
});
