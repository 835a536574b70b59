import { expect, test } from 'vitest';
import { startIdleShare } from './process-stats.ts';

test('the idle share counts the wait for a disk as idle, and stolen time as busy', () => {
  const stats = ['cpu  100 0 100 100 0 0 0 0 7 0\ncpu0 1 2 3', 'cpu  130 5 120 120 5 5 5 10 37 0\ncpu0 4 5 6'];
  const endIdleShare = startIdleShare(() => stats.shift() ?? '');
  expect(endIdleShare()).toBe(0.25);
});
