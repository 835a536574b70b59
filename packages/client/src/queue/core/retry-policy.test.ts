import { SeededRandom } from '@tidelog/base';
import { expect, test } from 'vitest';
import { RetryLater, UnrecoverableError } from './job-errors.ts';
import { decodeBackoff, encodeBackoff, planFailure, type JobBackoff } from './retry-policy.ts';

const plan = (attempt: number, backoff: JobBackoff, error: unknown = new Error('failed')) =>
  planFailure(error, attempt, { attempts: 10_000, backoff }, new SeededRandom(attempt));

test.for([
  [1, 800, 1200],
  [3, 3200, 4800],
  [9999, 8000, 10_000],
] as const)('the backoff after attempt %i is between %i and %i ms', ([attempt, least, most]) => {
  const inRange: unknown = expect.toSatisfy((delayMs: number) => delayMs >= least && delayMs <= most);
  expect(plan(attempt, { baseMs: 1000, maxMs: 10_000 })).toMatchObject({ kind: 'retry', delay: { delayMs: inRange } });
});

test('a fixed backoff has no jitter', () => {
  for (let seed = 1; seed <= 10; seed++) {
    const policy = { attempts: 2, backoff: { baseMs: 500, maxMs: 500 } };
    expect(planFailure('failed', 1, policy, new SeededRandom(seed))).toMatchObject({ delay: { delayMs: 500 } });
  }
});

test('a job is dead if its backoff function throws or returns no delay', () => {
  const throwing = (): never => {
    throw new Error('bug');
  };
  expect(plan(1, throwing)).toEqual({
    kind: 'dead',
    reason: 'failed (the backoff function failed: bug)',
    isBackoffBroken: true,
  });
  expect(plan(1, () => NaN)).toEqual({
    kind: 'dead',
    reason: 'failed (the backoff function returned NaN, not a delay)',
    isBackoffBroken: true,
  });
});

test('describes thrown values that are not errors, and truncates long messages', () => {
  const reasons = [null, Object.create(null), 'x'.repeat(5000)].map((error) => plan(10_000, {}, error));
  expect(reasons).toMatchObject(['null', '{}', 'x'.repeat(1000)].map((reason) => ({ reason })));
});

test.each([
  [new Error('failed'), 4, { kind: 'retry', delay: { delayMs: 40 } }],
  [new Error('failed'), 5, { kind: 'dead' }],
  [new UnrecoverableError('failed'), 1, { kind: 'dead' }],
  [new RetryLater({ delayMs: 7 }), 5, { kind: 'postpone', delay: { delayMs: 7 } }],
])('%s in attempt %i of 5 leads to %j', (error, attempt, outcome) => {
  const policy = { attempts: undefined, backoff: (failed: number) => 10 * failed };
  expect(planFailure(error, attempt, policy, new SeededRandom(1))).toMatchObject(outcome);
});

test.each<[JobBackoff, object | undefined]>([
  [{}, { baseMs: 1000, maxMs: 3_600_000 }],
  [{ baseMs: 5e6 }, { baseMs: 5e6, maxMs: 5e6 }],
  [{ maxMs: NaN }, undefined],
  [() => 1, undefined],
])('a job stores the backoff %o as %o', (backoff, stored) => {
  expect(decodeBackoff(encodeBackoff(backoff))).toEqual(stored);
});
