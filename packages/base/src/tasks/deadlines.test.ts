import { expect, test, vi } from 'vitest';
import { VirtualTime } from '../testing/virtual-time.ts';
import { Deadlines } from './deadlines.ts';

test('all deadlines share one timer, which is set to the earliest and canceled when none is left', () => {
  const time = new VirtualTime();
  const deadlines = new Deadlines(time);
  const seen: string[] = [];
  const late = deadlines.after(30, () => seen.push('late'));
  const early = deadlines.after(10, () => seen.push('early'));
  deadlines.after(20, () => seen.push('middle'));
  expect(time.pendingTimers).toBe(1);

  deadlines.cancel(early);
  time.fireNext();
  expect(time.clock.monotonic()).toBe(10);
  expect(seen).toEqual([]);
  time.jump(10);
  expect(seen).toEqual(['middle']);
  expect(time.pendingTimers).toBe(1);

  deadlines.cancel(late);
  expect(time.pendingTimers).toBe(0);
});

test('with keepTimerUntilClose, the timer is reused for the next deadline', () => {
  const time = new VirtualTime();
  const deadlines = new Deadlines(time, { keepTimerUntilClose: true });
  const seen: string[] = [];
  deadlines.cancel(deadlines.after(30, () => seen.push('cancelled')));
  const after = vi.spyOn(time.timers, 'after');
  time.work(1);
  deadlines.after(30, () => seen.push('next'));
  expect(after).not.toHaveBeenCalled();
  expect(time.pendingTimers).toBe(1);
  time.jump(29);
  expect(seen).toEqual([]);
  time.jump(1);
  expect(seen).toEqual(['next']);
  deadlines.cancel(deadlines.after(30, () => undefined));
  deadlines.close();
  expect(time.pendingTimers).toBe(0);
});

test('no callback runs after close(), even one that is added later', () => {
  const time = new VirtualTime();
  const deadlines = new Deadlines(time);
  const fail = (): never => {
    throw new Error('called');
  };
  deadlines.after(10, fail);
  deadlines.close();
  deadlines.after(5, fail);
  time.jump(100);
  expect(time.pendingTimers).toBe(0);
});
