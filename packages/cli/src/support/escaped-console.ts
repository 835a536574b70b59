/**
 * Keeps the names that clients choose, such as group IDs, from controlling the terminal or forging a line of output.
 * Any message can contain such a name, so each call to the console prints one escaped line. Only `printLines` prints
 * several.
 */
import { format } from 'node:util';
import { errorMessage, escapeLine, MultilineError } from '@tidelog/base';
import { clearStatusLine } from './status-line.ts';

const methods = ['log', 'warn', 'error'] as const;
type Method = (typeof methods)[number];

let unescaped: Pick<Console, Method> = console;

/** Makes `console.log`, `console.warn` and `console.error` print control characters as escape sequences. */
export function escapeConsoleOutput(): void {
  unescaped = { log: console.log, warn: console.warn, error: console.error };
  for (const method of methods) {
    console[method] = (...values: unknown[]): void => printLines([format(...values)], method);
  }
}

/** Prints each item as one line, even if it contains a newline. */
export function printLines(lines: readonly string[], method: Method = 'log'): void {
  clearStatusLine();
  unescaped[method](lines.map(escapeLine).join('\n'));
}

/** Prints an error's message on stderr, after `prefix`. */
export function printError(error: unknown, prefix = ''): void {
  const [first, ...others] = error instanceof MultilineError ? error.lines : [errorMessage(error).trimEnd()];
  printLines([`${prefix}${first}`, ...others], 'error');
}
