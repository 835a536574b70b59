import { VirtualTime } from '@tidelog/base/testing';
import { expect, test } from 'vitest';
import { DiskMonitor } from './disk-monitor.ts';

test.each([
  { delayMs: 0, stalledMs: 2000 },
  { delayMs: 300, stalledMs: 0 },
])('five checks that are $delayMs ms late measure a stall of $stalledMs ms', async ({ delayMs, stalledMs }) => {
  const time = new VirtualTime();
  const reported: number[] = [];
  const monitor = new DiskMonitor({
    clock: time.clock,
    timers: { ...time.timers, after: (ms, run) => time.timers.after(ms + delayMs, run) },
    intervalMs: 500,
    offsets: () => ({ syncedOffset: 0, endOffset: 1 }),
    onStalled: (ms) => reported.push(ms),
  });
  monitor.onAppend();
  await time.advance(5 * (500 + delayMs));
  expect(monitor.stalledMs).toBe(stalledMs);
  // A follower must keep fetching in both cases.
  expect(reported.at(-1)).toBe(stalledMs);
});
