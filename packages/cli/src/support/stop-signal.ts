/** Lets a command finish its work when the user presses Ctrl-C or a supervisor sends SIGTERM. */

/** Calls `stop` on SIGINT or SIGTERM, until the result is disposed. Repeating the signal ends the process. */
export function onStopSignal(stop: () => void): Disposable {
  process.once('SIGINT', stop).once('SIGTERM', stop);
  return { [Symbol.dispose]: () => void process.off('SIGINT', stop).off('SIGTERM', stop) };
}
