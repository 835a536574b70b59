import type { Logger } from '@tidelog/base';
import { adoptThenable } from './thenable.ts';

/** Calls an application's listener. Logs its exception or rejection, which must not disturb the client. */
export function notify(logger: Logger, listener: string, call: () => unknown): void {
  const report = (err: unknown): void => logger.warn({ listener, err }, 'a listener failed');
  try {
    const result = adoptThenable(call());
    if (result instanceof Promise) result.catch(report);
  } catch (error) {
    report(error);
  }
}
