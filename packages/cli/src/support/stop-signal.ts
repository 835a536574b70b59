/** Lets a command finish its work when the user presses Ctrl-C or a supervisor sends SIGTERM. */
import type { Millis } from '@tidelog/base';

/** Signals within this time count as one, because npx and other wrappers forward a duplicate of the signal. */
export const duplicateSignalMs: Millis = 500;

/** Calls `stop` once on SIGINT or SIGTERM, until the result is disposed. A later signal ends the process. */
export function onStopSignal(stop: () => void): Disposable {
  let timer: NodeJS.Timeout | undefined;
  const removeListeners = (): void => void process.off('SIGINT', onSignal).off('SIGTERM', onSignal);
  const onSignal = (): void => {
    if (timer !== undefined) return;
    timer = setTimeout(removeListeners, duplicateSignalMs).unref();
    stop();
  };
  process.on('SIGINT', onSignal).on('SIGTERM', onSignal);
  return { [Symbol.dispose]: removeListeners };
}
