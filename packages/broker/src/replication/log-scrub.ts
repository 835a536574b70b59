/**
 * Verifies in the background the log data that existed at startup, reading it once. This detects corruption in data
 * that is never fetched, while the other replicas are still intact. The scrub reads about 10 MiB/s, so a terabyte takes
 * about a day.
 */
import { PeriodicTask, type Millis, type World } from '@tidelog/base';
import type { PartitionLog } from '@tidelog/log';

/** The pause between two reads of 1 MiB. */
const pauseMs: Millis = 100;

export function startLogScrub(world: Pick<World, 'timers'>, logs: Iterable<PartitionLog>): PeriodicTask {
  const remaining = [...logs];
  const run = async (): Promise<void> => {
    for (let log = remaining.at(-1); log !== undefined && !task.isStopped; log = remaining.at(-1)) {
      if (await log.scrubNext()) return;
      remaining.pop();
    }
    task.stop();
  };
  const task = new PeriodicTask(world, { intervalMs: pauseMs, run });
  task.start(pauseMs);
  return task;
}
