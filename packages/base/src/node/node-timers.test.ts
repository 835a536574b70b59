import { expect, test } from 'vitest';
import { NodeClock, NodeRandom, NodeTimers } from './node-timers.ts';
import { pause } from '../testing/loop-time.ts';

/** Waits for three event loop iterations. A timer would be unreliable: on a busy machine it can fire before them. */
async function nextTurn(): Promise<void> {
  for (let polls = 0; polls < 3; polls++) await new Promise<void>((resolve) => void setImmediate(resolve));
}

test('endOfTurn callbacks run in order, and nested ones run before the next I/O poll', async () => {
  const timers = new NodeTimers();
  const seen: string[] = [];
  timers.endOfTurn(() => {
    seen.push('log written');
    timers.endOfTurn(() => seen.push('response sent'));
  });
  timers.endOfTurn(() => seen.push('other'));
  setImmediate(() => seen.push('next in the phase'));
  expect(seen).toEqual([]);
  await nextTurn();
  expect(seen).toEqual(['log written', 'other', 'response sent', 'next in the phase']);
});

test('an endOfTurn callback added by a promise continuation runs before the next I/O poll', async () => {
  const timers = new NodeTimers();
  const seen: string[] = [];
  timers.endOfTurn(() => {
    seen.push('log written');
    void respond();
  });
  const respond = async (): Promise<void> => {
    for (let hop = 0; hop < 10; hop++) await Promise.resolve();
    timers.endOfTurn(() => seen.push('response sent'));
  };
  setImmediate(() => setImmediate(() => seen.push('after a poll')));
  await nextTurn();
  expect(seen).toEqual(['log written', 'response sent', 'after a poll']);
});

test('an endOfTurn callback that keeps rescheduling itself does not block the event loop', async () => {
  const timers = new NodeTimers();
  let runs = 0;
  let stopped = false;
  const again = (): void => {
    runs++;
    if (!stopped) timers.endOfTurn(again);
  };
  again();
  await nextTurn();
  stopped = true;
  expect(runs).toBeGreaterThan(8);
});

test('an endOfTurn callback that throws does not prevent later callbacks from running', async () => {
  const timers = new NodeTimers();
  const seen: string[] = [];
  const errors: unknown[] = [];
  const listeners = process.listeners('uncaughtException');
  process.removeAllListeners('uncaughtException');
  process.once('uncaughtException', (error) => errors.push(error));
  timers.endOfTurn(() => {
    throw new Error('bug');
  });
  timers.endOfTurn(() => seen.push('next'));
  await nextTurn();
  for (const listener of listeners) process.on('uncaughtException', listener);
  timers.endOfTurn(() => seen.push('later'));
  await nextTurn();
  expect(errors).toMatchObject([{ message: 'bug' }]);
  expect(seen).toEqual(['next', 'later']);
});

test('a timer fires once, and a canceled timer does not fire', async () => {
  const timers = new NodeTimers();
  const seen: string[] = [];
  timers.after(1, () => seen.push('fired'));
  timers.after(1, () => seen.push('cancelled')).cancel();
  await pause(20);
  expect(seen).toEqual(['fired']);
});

test('the clock is monotonic and random numbers stay within their range', () => {
  const clock = new NodeClock();
  expect(clock.monotonic()).toBeLessThanOrEqual(clock.monotonic());
  expect(Date.now()).toBeLessThanOrEqual(clock.wall());
  expect(clock.wall()).toBeLessThanOrEqual(Date.now());
  const random = new NodeRandom();
  const seen = new Set<number>();
  for (let i = 0; i < 5000; i++) {
    const float = random.next();
    expect(float >= 0 && float < 1).toBe(true);
    seen.add(random.below(7));
  }
  expect([...seen].sort((a, b) => a - b)).toEqual([0, 1, 2, 3, 4, 5, 6]);
  expect(random.bytes(16).equals(random.bytes(16))).toBe(false);
});
