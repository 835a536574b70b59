import { AssertionError } from '@tidelog/base';
import { expect, test } from 'vitest';
import { LogMaintenance, type Activity } from './log-maintenance.ts';

const activities: readonly Activity[] = ['clean', 'move', 'upload'];
const neverAborted = new AbortController().signal;

test.each([
  ['clean', []],
  ['move', ['upload']],
  ['upload', ['move', 'upload']],
] as const)('during the activity "%s", only %j can start', (running, allowed) => {
  const maintenance = new LogMaintenance();
  const activity = maintenance.acquire(running);
  expect(activities.filter((one) => maintenance.canStart(one))).toEqual(allowed);
  expect(() => maintenance.acquire('clean')).toThrow(AssertionError);
  activity[Symbol.dispose]();
  expect(activities.filter((one) => maintenance.canStart(one))).toEqual(activities);
});

test('no cleaning starts until the last of two overlapping uploads has ended', () => {
  const maintenance = new LogMaintenance();
  const first = maintenance.acquire('upload');
  using _second = maintenance.acquire('upload');
  first[Symbol.dispose]();
  expect(maintenance.canStart('clean')).toBe(false);
});

test('a move interrupts a cleaning, and starts before another cleaning can', async () => {
  const maintenance = new LogMaintenance();
  const cleaning = maintenance.acquire('clean');
  const move = maintenance.acquireForMove(neverAborted);
  expect(maintenance.isCleaningInterrupted).toBe(true);
  cleaning[Symbol.dispose]();
  expect(maintenance.canStart('clean')).toBe(false);
  (await move)?.[Symbol.dispose]();
  expect(maintenance.canStart('clean')).toBe(true);
  expect(maintenance.isCleaningInterrupted).toBe(false);
});

test('a move that is canceled while it waits lets the cleaning continue', async () => {
  const maintenance = new LogMaintenance();
  const cleaning = maintenance.acquire('clean');
  const stopping = new AbortController();
  const move = maintenance.acquireForMove(stopping.signal);
  stopping.abort();
  expect(await move).toBeUndefined();
  expect(maintenance.isCleaningInterrupted).toBe(false);
  cleaning[Symbol.dispose]();
  expect(maintenance.canStart('clean')).toBe(true);
});
