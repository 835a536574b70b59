import { expect, test } from 'vitest';
import { Deadlines } from './deadlines.ts';
import type { Timer, World } from './world.ts';

/** A clock that the test advances manually. It also tracks the pending timers. */
class Hands {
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

test('deadlines share one timer, which tracks the earliest and is canceled with the last', () => {
  const hands = new Hands();
  const deadlines = new Deadlines(hands.world);
  const seen: string[] = [];
  const late = deadlines.after(30, () => seen.push('late'));
  const early = deadlines.after(10, () => seen.push('early'));
  deadlines.after(20, () => seen.push('middle'));
  expect([...hands.timers.values()].map(({ at }) => at)).toEqual([10]);

  deadlines.cancel(early);
  hands.moveTo(10);
  expect(seen).toEqual([]);
  hands.moveTo(20);
  expect(seen).toEqual(['middle']);
  expect(hands.timers.size).toBe(1);

  deadlines.cancel(late);
  expect(hands.timers.size).toBe(0);
});

test('with keepTimerUntilClose, the timer is reused for the next deadline', () => {
  const hands = new Hands();
  const deadlines = new Deadlines(hands.world, { isClosedInTheEnd: true });
  const seen: string[] = [];
  deadlines.cancel(deadlines.after(30, () => seen.push('cancelled')));
  const [timer] = hands.timers.keys();
  hands.now = 1;
  deadlines.after(30, () => seen.push('next'));
  expect([...hands.timers.keys()]).toEqual([timer]);
  hands.moveTo(30);
  expect(seen).toEqual([]);
  hands.moveTo(31);
  expect(seen).toEqual(['next']);
  deadlines.cancel(deadlines.after(30, () => undefined));
  deadlines.close();
  expect(hands.timers.size).toBe(0);
});

test('no callback runs after close(), even one that is added later', () => {
  const hands = new Hands();
  const deadlines = new Deadlines(hands.world);
  const fail = (): never => {
    throw new Error('called');
  };
  deadlines.after(10, fail);
  deadlines.close();
  deadlines.after(5, fail);
  hands.moveTo(100);
  expect(hands.timers.size).toBe(0);
});
