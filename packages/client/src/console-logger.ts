/**
 * Where warnings go while an application gives no logger: a line each on the console. Errors are not
 * logged there, since the application gets each of them as a rejection.
 */
import { inspect } from 'node:util';
import { silentLogger, type LogFields, type Logger } from '@tidelog/core';

export const consoleLogger: Logger = {
  ...silentLogger,
  warn: (fields, message) => console.warn(lineOf(fields, message)),
};

function lineOf(fields: LogFields, message: string): string {
  const details = Object.entries(fields).map(([name, value]) => `${name}: ${textOf(value)}`);
  return `@tidelog/client: ${message}${details.length === 0 ? '' : ` (${details.join(', ')})`}`;
}

function textOf(value: unknown): string {
  if (value instanceof Error) return value.message;
  try {
    return JSON.stringify(value);
  } catch {
    // A handler may throw anything: a bigint, or an object that contains itself.
    return inspect(value, { breakLength: Infinity, compact: true, depth: 1 });
  }
}
