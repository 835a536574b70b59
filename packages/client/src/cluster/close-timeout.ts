/** The default time limit of every `close`: it stops waiting for brokers after 20 seconds without progress. */
import type { Millis, World } from '@tidelog/base';

/** Kubernetes kills a process 30 seconds after SIGTERM. A fixed deadline would abort a flush on a slow link. */
export const closeStallMs: Millis = 20_000;
/** If earlier steps of a shutdown have used up the limit, a later step can still reach the brokers that respond. */
const minWaitMs: Millis = 2000;

/**
 * Awaits one step of a shutdown. `waitingSince` returns the start of the shutdown or the step's latest progress,
 * whichever is later. The work is not canceled if it stalls.
 */
export async function untilStalled(
  { clock, timers }: World,
  work: Promise<unknown>,
  waitingSince: () => Millis,
): Promise<'finished' | 'stalled'> {
  const stalled = Promise.withResolvers<'stalled'>();
  const check = (): void => {
    const leftMs = waitingSince() + closeStallMs - clock.monotonic();
    if (leftMs >= 1) timer = timers.after(leftMs, check);
    else stalled.resolve('stalled');
  };
  let timer = timers.after(minWaitMs, check);
  try {
    return await Promise.race([work.then(() => 'finished' as const), stalled.promise]);
  } finally {
    timer.cancel();
  }
}
