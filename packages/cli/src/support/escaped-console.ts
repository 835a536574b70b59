import { format } from 'node:util';
import { escapeLinesForTerminals } from '@tidelog/core';

/**
 * Makes the console escape control characters. Any message can contain a name that a client chose, such as a group ID
 * in a broker's error message, so this applies to all output instead of to individual values.
 */
export function escapeConsoleOutput(): void {
  for (const method of ['log', 'warn', 'error'] as const) {
    const print = console[method].bind(console);
    console[method] = (...values: unknown[]): void => print(escapeLinesForTerminals(format(...values)));
  }
}
