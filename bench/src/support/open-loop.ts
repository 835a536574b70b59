import { setTimeout as sleep } from 'node:timers/promises';

/**
 * Calls `send` at a fixed rate with the time at which each record was due, on the clock of `performance.now()`. If
 * `send` blocks, the schedule does not shift, so the delay counts toward the latency of every record that was due in
 * the meantime. Resolves with the number of records when all those due before `endsAt()` have been sent.
 */
export async function sendOnSchedule(
  perSecond: number,
  endsAt: () => number,
  send: (index: number, dueAt: number) => Promise<void> | undefined,
  clock = { now: () => performance.now(), sleep: (ms: number): Promise<void> => sleep(Math.ceil(ms)) },
): Promise<number> {
  const startedAt = clock.now();
  let now = startedAt;
  for (let index = 0; ; index++) {
    const dueAt = startedAt + (1000 * index) / perSecond;
    // Reading the clock only after a sleep makes a loop that lags yield to the consumers after each burst.
    while (dueAt > now) {
      await clock.sleep(Math.max(0, dueAt - clock.now()));
      now = clock.now();
    }
    if (dueAt >= endsAt()) return index;
    const backpressure = send(index, dueAt);
    if (backpressure !== undefined) await backpressure;
  }
}
