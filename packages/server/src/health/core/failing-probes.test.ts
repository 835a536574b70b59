import { describe, expect, test } from 'vitest';
import { FailingProbes, type FailedProbe } from './failing-probes.ts';

interface Epochs {
  readonly leader?: readonly number[];
  readonly broker?: readonly (number | 'fenced')[];
}

/** Probes one broker once per second, and returns the seconds that each failure counts as. */
function secondsOf(kinds: readonly FailedProbe['kind'][], { leader = [], broker = [] }: Epochs = {}): number[] {
  const failing = new FailingProbes();
  return kinds.flatMap((kind, second) => {
    failing.nextRound();
    const epoch = broker[second] ?? 1;
    const brokerEpoch = epoch === 'fenced' ? undefined : epoch;
    const probe = { brokerId: 1, kind, leaderEpoch: leader[second] ?? 1, brokerEpoch };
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

test.each([2, 3, 10, 1000])('the time grows if a second kind of failure returns after %i timeouts', (gap) => {
  const cycle = [...Array.from({ length: gap }, () => 'timeout' as const), 'failed' as const];
  expect(secondsOf([...cycle, ...cycle, ...cycle]).at(-1)).toBe(2 * cycle.length);
});

describe.each(['connectionRefused', 'unknownHost', 'failed'] as const)('%s is new again', (kind) => {
  const kinds = [kind, 'timeout', 'timeout', 'timeout', kind, kind] as const;

  test.each([
    ['if it was seen only before the broker was unfenced', ['fenced', 1, 1, 1, 1, 1]],
    ['after a restart between two probes', [1, 2, 2, 2, 2, 2]],
  ] as const)('%s', (_, broker) => {
    expect(secondsOf(kinds, { broker })).toEqual([0, 0, 1, 2, 0, 1]);
  });

  test('after the broker was fenced', () => {
    expect(secondsOf(kinds, { broker: [1, 'fenced', 1, 1, 1, 1] })).toEqual([0, 0, 0, 1, 0, 1]);
  });
});

test.each(['connectionRefused', 'timeout'] as const)('%s restarts the time in each round of a crash loop', (kind) => {
  const broker = ['fenced', 'fenced', 2, 2, 3, 3] as const;
  expect(secondsOf([kind, kind, kind, kind, kind, kind], { broker })).toEqual([0, 1, 0, 1, 0, 1]);
});

test('a new controller forgets the kinds', () => {
  expect(secondsOf(['failed', 'timeout', 'timeout', 'failed'], { leader: [1, 2, 2, 2] })).toEqual([0, 0, 1, 0]);
});

test('a success forgets the time and the kinds', () => {
  expect(secondsOf(['timeout', 'failed', 'ok', 'timeout', 'timeout', 'failed'])).toEqual([0, 0, 0, 1, 0]);
});

test('the time restarts with a new controller', () => {
  expect(secondsOf(['timeout', 'timeout', 'timeout', 'timeout'], { leader: [1, 1, 2, 2] })).toEqual([0, 1, 0, 1]);
});

test('each broker has its own time', () => {
  const failing = new FailingProbes();
  failing.observe({ brokerId: 1, kind: 'timeout', leaderEpoch: 1, brokerEpoch: 1 }, 0);
  failing.nextRound();
  expect(failing.observe({ brokerId: 2, kind: 'timeout', leaderEpoch: 1, brokerEpoch: 1 }, 1000)).toBe(0);
  expect(failing.observe({ brokerId: 1, kind: 'timeout', leaderEpoch: 1, brokerEpoch: 1 }, 1000)).toBe(1000);
});
