import { SeededRandom } from '@tidelog/base';
import { expect, test } from 'vitest';
import { planInterruption } from './interruptions.ts';

test.each([
  [0, 0, false],
  [1, 500, false],
  [3, 3500, false],
  [4, 0, true],
])(
  'after %i interruptions, the next delays a job by %i ms on average, or makes it dead: %s',
  (earlier, delayMs, isDead) => {
    const average = Object.assign(new SeededRandom(1), { next: () => 0.5 });
    expect(planInterruption(earlier, 1000, average)).toEqual({ delayMs, isDead });
  },
);
