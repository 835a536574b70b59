import type { Deadlines, Millis, Steps } from '@tidelog/base';
import type { RequestContext } from '@tidelog/net';

/** The longest wait before the quota is checked again, so that a raised quota is noticed. */
const checkIntervalMs: Millis = 1000;

/** Waits until `remainingMs` returns 0. Returns false if the connection closes first. */
export function* waitForQuota(
  deadlines: Deadlines,
  context: RequestContext,
  remainingMs: () => Millis,
): Steps<boolean, Promise<void>> {
  let wake: (() => void) | undefined;
  for (let delayMs = remainingMs(); delayMs > 0; delayMs = remainingMs()) {
    const woken = Promise.withResolvers<void>();
    const isFirstWait = wake === undefined;
    wake = woken.resolve;
    // A closed connection ends the wait immediately, because no budget bounds its request any longer.
    if (isFirstWait) context.onClose(() => wake?.());
    const timer = deadlines.after(Math.min(delayMs, checkIntervalMs), wake);
    yield woken.promise;
    deadlines.cancel(timer);
    if (context.closed) return false;
  }
  return true;
}
