import { expect, test } from 'vitest';
import { RetryClock } from './retry-clock.ts';

test.for([
  { hasError: false, since: Infinity },
  { hasError: true, since: 10 },
])('a response resets the clock unless the partition has an error ($hasError)', ({ hasError, since }) => {
  const clock = new RetryClock();
  clock.onRequestEnded(10, undefined);
  clock.onRequestEnded(20, 5);
  clock.onPartitionResponse({ hasError });
  clock.onRequestEnded(30, undefined);
  expect(clock.update(40, true)).toBe(since);
});
