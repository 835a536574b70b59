import { expect, test } from 'vitest';
import { Deadlines } from './deadlines.ts';
import type { Timer, World } from '../world/world.ts';

/** A clock that the test advances manually. It also tracks the pending timers. */
class ManualClock {
  now = 0;
  readonly timers = new Map<Timer, { readonly at: number; readonly callback: () => void }>();
  readonly world = {
    clock: { monotonic: () => this.now },
    timers: {
      after: (delayMs: number, callback: () => void): Timer => {
        const timer = { cancel: () => void this.timers.delete(timer) };
        this.timers.set(timer, { at: this.now + delayMs, callback });
        return timer;
      },
    },
  } as unknown as Pick<World, 'clock' | 'timers'>;

  moveTo(now: number): void {
    this.now = now;
    for (const [timer, { at, callback }] of this.timers) {
      if (at <= now && this.timers.delete(timer)) callback();
    }
  }
}

test('all deadlines share one timer, which is set to the earliest and canceled when none is left', () => {
  const clock = new ManualClock();
  const deadlines = new Deadlines(clock.world);
  const seen: string[] = [];
  const late = deadlines.after(30, () => seen.push('late'));
  const early = deadlines.after(10, () => seen.push('early'));
  deadlines.after(20, () => seen.push('middle'));
  expect([...clock.timers.values()].map(({ at }) => at)).toEqual([10]);

  deadlines.cancel(early);
  clock.moveTo(10);
  expect(seen).toEqual([]);
  clock.moveTo(20);
  expect(seen).toEqual(['middle']);
  expect(clock.timers.size).toBe(1);

  deadlines.cancel(late);
  expect(clock.timers.size).toBe(0);
});

test('with keepTimerUntilClose, the timer is reused for the next deadline', () => {
  const clock = new ManualClock();
  const deadlines = new Deadlines(clock.world, { keepTimerUntilClose: true });
  const seen: string[] = [];
  deadlines.cancel(deadlines.after(30, () => seen.push('cancelled')));
  const [timer] = clock.timers.keys();
  clock.now = 1;
  deadlines.after(30, () => seen.push('next'));
  expect([...clock.timers.keys()]).toEqual([timer]);
  clock.moveTo(30);
  expect(seen).toEqual([]);
  clock.moveTo(31);
  expect(seen).toEqual(['next']);
  deadlines.cancel(deadlines.after(30, () => undefined));
  deadlines.close();
  expect(clock.timers.size).toBe(0);
});

test('no callback runs after close(), even one that is added later', () => {
  const clock = new ManualClock();
  const deadlines = new Deadlines(clock.world);
  const fail = (): never => {
    throw new Error('called');
  };
  deadlines.after(10, fail);
  deadlines.close();
  deadlines.after(5, fail);
  clock.moveTo(100);
  expect(clock.timers.size).toBe(0);
});
