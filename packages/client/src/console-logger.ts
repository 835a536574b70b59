/**
 * The default logger. It prints each warning as one line on the console. It does not print errors, because the
 * application already receives them as rejected promises.
 */
import { inspect } from 'node:util';
import { escapeForTerminals, silentLogger, type LogFields, type Logger } from '@tidelog/base';
import { errorText } from './queue/core/error-text.ts';

export const consoleLogger: Logger = {
  ...silentLogger,
  warn: (fields, message) => console.warn(escapeForTerminals(lineOf(fields, message))),
};

function lineOf(fields: LogFields, message: string): string {
  const details = Object.entries(fields).map(([name, value]) => `${name}: ${textOf(value)}`);
  return `@tidelog/client: ${message}${details.length === 0 ? '' : ` (${details.join(', ')})`}`;
}

function textOf(value: unknown): string {
  if (value instanceof Error) return errorText(value);
  try {
    return JSON.stringify(value);
  } catch {
    // Fall back to `inspect`, because a handler can throw values that JSON cannot represent, such as a bigint or a
    // circular object.
    return inspect(value, { breakLength: Infinity, compact: true, depth: 1 });
  }
}
