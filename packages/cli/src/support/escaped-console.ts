import { format } from 'node:util';
import { escapeLinesForTerminals } from '@tidelog/core';

/**
 * Makes `console` output escape control characters. The escaping applies to all output, because any message can contain
 * a name that a client chose, such as a group ID in a broker's error message.
 */
export function escapeConsoleOutput(): void {
  for (const method of ['log', 'warn', 'error'] as const) {
    const print = console[method].bind(console);
    console[method] = (...values: unknown[]): void => print(escapeLinesForTerminals(format(...values)));
  }
}
