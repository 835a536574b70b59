import { VirtualTime } from '@tidelog/base/testing';
import { expect, test } from 'vitest';
import { CommitHold } from './commit-hold.ts';

test.each([
  { steps: ['defer', 'defer'], early: 0, total: 2 },
  { steps: ['expire'], early: 0, total: 0 },
  { steps: ['defer', 'expire'], early: 1, total: 1 },
  { steps: ['expire', 'defer'], early: 1, total: 1 },
])('a hold is intact only if no commit ran before its release: $steps', ({ steps, early, total }) => {
  const time = new VirtualTime();
  const hold = new CommitHold(time.timers, 100);
  let commits = 0;
  const commit = (): void => void commits++;
  for (const step of steps) {
    if (step === 'defer') hold.defer(commit);
    else time.jump(100);
  }
  expect(commits).toBe(early);
  expect(hold.release()).toBe(early === 0);
  expect([commits, time.pendingTimers]).toEqual([total, 0]);
});
