import type { Millis, World } from '../world/world.ts';
import { onAbort } from './on-abort.ts';

/**
 * Resolves after `ms` milliseconds. If the signal aborts first, cancels the timer and rejects with the signal's reason.
 * A pending sleep keeps the process alive, so pass a signal if the sleep can outlast its owner.
 */
export function sleep({ timers }: Pick<World, 'timers'>, ms: Millis, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const stopListening = onAbort(signal, () => {
      timer.cancel();
      reject(signal?.reason);
    });
    const timer = timers.after(ms, () => {
      stopListening();
      resolve();
    });
  });
}
