import { expect, test } from 'vitest';
import { createOwner, Scheduler } from './scheduler.ts';

test.for(['paused', 'busy'])('an event that became due while its process was %s can be canceled', async (state) => {
  const scheduler = new Scheduler();
  const owner = createOwner(1);
  if (state === 'paused') owner.paused = true;
  else owner.busyUntil = 10;
  const fired: string[] = [];
  scheduler.at(1, owner, 'timer', () => {
    fired.push('first');
    scheduler.cancel(second);
  });
  const second = scheduler.at(2, owner, 'timer', () => fired.push('second'));
  scheduler.at(3, owner, 'timer', () => fired.push('third'));
  scheduler.at(10, undefined, 'nemesis', () => scheduler.resume(owner));
  await scheduler.run({ deadline: 20 });
  expect(fired).toEqual(['first', 'third']);
});
