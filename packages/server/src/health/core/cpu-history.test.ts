import type { CpuReport } from '@tidelog/operations';
import { expect, test } from 'vitest';
import { CpuHistory } from './cpu-history.ts';

/** A load that lasts for some seconds. The other values are in cores. */
interface Phase {
  readonly seconds: number;
  readonly eventLoop: number;
  readonly otherThreads?: number;
  readonly waiting?: number;
  readonly quota?: number;
  /** The part of the time in which the quota is exhausted. */
  readonly throttled?: number;
}

/** Observes the phases twice a second, with a window of 30 seconds, and returns the last report. */
function reportAfter(...phases: readonly Phase[]): CpuReport | undefined {
  const history = new CpuHistory(30_000);
  // The startup has used a full core.
  const totals = { processMs: 2000, eventLoopMs: 2000, waitedMs: 0, throttledMs: 0 };
  let now = 2000;
  let report: CpuReport | undefined;
  for (const { seconds, eventLoop, otherThreads = 0, waiting = 0, quota = Infinity, throttled = 0 } of phases) {
    for (let step = 0; step < 2 * seconds; step++) {
      now += 500;
      totals.processMs += 500 * (eventLoop + otherThreads);
      totals.eventLoopMs += 500 * eventLoop;
      totals.waitedMs += 500 * waiting;
      totals.throttledMs += 500 * throttled;
      report = history.observe({ ...totals, quotaCores: quota }, now);
    }
  }
  return report;
}

const about = (share: number): unknown => expect.closeTo(share, 1);

test.each<[string, Omit<Phase, 'seconds'>, object]>([
  [
    'all threads with a quota',
    { eventLoop: 0.06, otherThreads: 0.03, quota: 0.1 },
    { share: about(0.9), quotaCores: 0.1 },
  ],
  ['all processes with a quota', { eventLoop: 0.05, quota: 0.1, throttled: 1 }, { share: about(1), quotaCores: 0.1 }],
  ['one process with a quota', { eventLoop: 0.05, quota: 0.1, throttled: NaN }, { share: about(0.5), quotaCores: 0.1 }],
  ['the event loop with one core', { eventLoop: 0.6, otherThreads: 2 }, { share: about(0.6) }],
  ['the event loop with one core, below a large quota', { eventLoop: 1, quota: 4 }, { share: about(1) }],
])('compares %s', (_, load, usage) => {
  expect(reportAfter({ seconds: 90, ...load })).toEqual({ sustained: usage, recent: usage, waitingShare: 0 });
});

test('the sustained use is unknown until the window has passed', () => {
  expect(reportAfter({ seconds: 2, eventLoop: 1 })).toBeUndefined();
  expect(reportAfter({ seconds: 29, eventLoop: 1 })).toMatchObject({ sustained: undefined, recent: { share: 1 } });
});

test('a short peak changes the recent use and waits, but only a part of the sustained use', () => {
  const report = reportAfter({ seconds: 60, eventLoop: 0 }, { seconds: 6, eventLoop: 1, waiting: 0.5 });
  expect(report).toEqual({ sustained: { share: about(0.2) }, recent: { share: about(1) }, waitingShare: about(0.5) });
});

test('the earlier use is not compared with a lowered quota', () => {
  const report = reportAfter({ seconds: 60, eventLoop: 0.5, quota: 2 }, { seconds: 10, eventLoop: 0.01, quota: 0.1 });
  expect(report?.sustained?.share).toBeLessThan(0.5);
});
