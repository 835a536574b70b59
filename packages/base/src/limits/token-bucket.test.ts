import { expect, test } from 'vitest';
import { SeededRandom } from '../world/random.ts';
import { TokenBucket } from './token-bucket.ts';
import type { Millis } from '../world/world.ts';

const perSecond = 1000;
const options = { burstMs: 500, initialCreditMs: 0, maxThrottleMs: 20_000 };

/** Simulates a client that sends as fast as its quota allows, with delays. Returns its usage per 100 ms interval. */
function greedy(amount: number, lateMs: () => Millis): number[] {
  const bucket = new TokenBucket(options, 0);
  const usage = Array.from({ length: 600 }, () => 0);
  for (let now = 0; now < 60_000;) {
    usage[Math.floor(now / 100)]! += amount;
    now += bucket.take(amount, perSecond, now) + lateMs();
  }
  return usage;
}

test.each([10, 90, 250])(
  'a client that saturates its quota in steps of %i averages its rate over every 10 seconds',
  (amount) => {
    const random = new SeededRandom(amount);
    const usage = greedy(amount, () => (random.below(5000 / amount) < 1 ? 400 : 0));
    for (let from = 0; from + 100 <= usage.length; from++) {
      const sum = usage.slice(from, from + 100).reduce((total, one) => total + one, 0);
      expect(Math.abs(sum - 10_000), `from ${from / 10} s`).toBeLessThanOrEqual(500 + amount);
    }
  },
);

test('burst credit and throttle time are both capped', () => {
  const bucket = new TokenBucket({ ...options, initialCreditMs: 200 }, 0);
  expect(bucket.take(200, perSecond, 0)).toBe(0);
  expect(bucket.take(300, perSecond, 0)).toBe(300);
  expect(bucket.take(500, perSecond, 10_000)).toBe(0);
  expect(bucket.take(1e9, perSecond, 10_000)).toBe(20_000);
  expect(bucket.throttleMs(29_000)).toBe(1000);
  expect(bucket.take(1, perSecond, 30_000)).toBe(1);
});

test('reset cancels the throttle time and restores the initial credit', () => {
  const bucket = new TokenBucket({ burstMs: 500, initialCreditMs: 100 }, 0);
  expect(bucket.take(5000, perSecond, 0)).toBe(4900);
  bucket.reset(10);
  expect(bucket.take(150, perSecond, 10)).toBe(50);
});
