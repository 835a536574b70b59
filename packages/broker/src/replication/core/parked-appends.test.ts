import { expect, test } from 'vitest';
import { ParkedAppends } from './parked-appends.ts';
import type { AppendWaiter } from './partition-events.ts';

function park(queue: ParkedAppends, offset: number): { settled: boolean } {
  const waiter = { settled: false, onAcknowledged: () => undefined };
  queue.park(offset, waiter);
  return waiter;
}

function takeAll(queue: ParkedAppends, offset: number): AppendWaiter[] {
  const taken: AppendWaiter[] = [];
  for (let waiter = queue.takeUpTo(offset); waiter !== undefined; waiter = queue.takeUpTo(offset)) taken.push(waiter);
  return taken;
}

test('appends are released in the order of their offsets, and a retry after its original', () => {
  const queue = new ParkedAppends();
  const waiters = [10, 20, 40, 30, 20].map((offset) => park(queue, offset));
  const released = (offset: number): number[] => takeAll(queue, offset).map((waiter) => waiters.indexOf(waiter));
  expect([9, 10].map(released)).toEqual([[], [0]]);
  waiters.push(park(queue, 5));
  expect([5, 30, 40].map(released)).toEqual([[5], [1, 4, 3], [2]]);
});

test('a queue that never drains releases each append once', () => {
  const queue = new ParkedAppends();
  const waiters = Array.from({ length: 1100 }, (_, offset) => park(queue, offset));
  expect(waiters.findIndex((waiter, offset) => queue.takeUpTo(offset) !== waiter)).toBe(-1);
  expect(queue.size).toBe(0);
});

test('appends that have timed out are dropped without a second response', () => {
  const queue = new ParkedAppends();
  for (const offset of [1, 2]) park(queue, offset).settled = true;
  park(queue, 3);
  expect(queue.size).toBe(1);
  for (const offset of [4, 5]) park(queue, offset).settled = true;
  expect(takeAll(queue, 4)).toHaveLength(1);
  expect(queue.size).toBe(1);
  expect(queue.takeAbove(0)).toEqual([]);
});
