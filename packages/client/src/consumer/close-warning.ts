/** Explains a `close()` that seems to hang. The client cannot know whether the handler it waits for is its caller. */
import type { Millis } from '@tidelog/core';
import type { Cluster } from '../cluster/cluster.ts';

const warnAfterMs: Millis = 1000;

/** Awaits `closed`, and logs a warning if a handler is still running after one second. */
export async function awaitClosed(
  { world, logger }: Cluster,
  closed: Promise<void>,
  { group, hasRunningHandler }: { readonly group: string | undefined; readonly hasRunningHandler: () => boolean },
): Promise<void> {
  const timer = world.timers.after(warnAfterMs, () => {
    if (!hasRunningHandler()) return;
    const advice = 'A handler or loop body must call stop() instead of awaiting close()';
    logger.warn({ group }, `close() is waiting for a running handler. ${advice}`);
  });
  try {
    await closed;
  } finally {
    timer.cancel();
  }
}
