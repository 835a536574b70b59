import { expect, test } from 'vitest';
import { drainMs } from './suspect-isolation.ts';

test('the wait for running jobs starts at lockMs and doubles with each interruption, up to 32 times lockMs', () => {
  const waits = [3, 4, 5, 6, 7, 8, 9, 127].map((interruptions) => drainMs(interruptions, 1000));
  expect(waits).toEqual([1000, 2000, 4000, 8000, 16_000, 32_000, 32_000, 32_000]);
});
