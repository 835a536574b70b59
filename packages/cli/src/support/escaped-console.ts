import { format } from 'node:util';
import { escapeLinesForTerminals } from '@tidelog/core';

/**
 * Wraps `console.log`, `console.warn` and `console.error` so that they print control characters, other than newlines
 * and tabs, as escape sequences. Otherwise a name that a client chose, such as a group ID in a broker's error message,
 * could control the terminal. All output is escaped, because any message can contain such a name.
 */
export function escapeConsoleOutput(): void {
  for (const method of ['log', 'warn', 'error'] as const) {
    const print = console[method].bind(console);
    console[method] = (...values: unknown[]): void => print(escapeLinesForTerminals(format(...values)));
  }
}
