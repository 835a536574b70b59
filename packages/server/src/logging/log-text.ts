/**
 * Formats a log line as human-readable text: time, node, message and fields.
 *
 *    15:04:05 node 2 warning: the controller rejected a heartbeat (error=NOT_CONTROLLER)
 *
 * Control characters are escaped, as in the JSON output. A stack trace is shown only for a bug in Tidelog, not for an
 * operational error such as a port in use.
 */
import { styleText } from 'node:util';
import { AssertionError, escapeForTerminals, escapeLine, type LogFields, type LogLevel } from '@tidelog/base';

export interface LogLine {
  readonly level: LogLevel;
  /** Milliseconds since the Unix epoch. */
  readonly time: number;
  readonly fields: LogFields;
  readonly message: string;
}

const pinoLevels: Readonly<Record<number, LogLevel>> = { 20: 'debug', 30: 'info', 40: 'warn', 50: 'error' };
const titles = { debug: '', info: '', warn: styled('yellow', 'warning: '), error: styled('red', 'error: ') };

export function logText({ level, time, fields, message }: LogLine): string {
  const { node, err, ...others } = fields;
  const at = new Date(time).toTimeString().slice(0, 8);
  const shown = Object.entries(others)
    .filter(([, value]) => value !== undefined)
    .map(([key, value]) => `${key}=${valueText(value)}`);
  // Check whether the error only repeats the log message. In a line parsed from JSON, the error's message has its
  // causes appended, so compare it by prefix too.
  const isRedundant = err instanceof Error && (message.includes(err.message) || err.message.startsWith(message));
  const cause = err instanceof Error && !isRedundant ? [err.message] : [];
  const details = [...cause, ...shown].join(' ');
  const text = escapeForTerminals(`${message}${details === '' ? '' : ` (${details})`}`);
  const stack = isDefect(err) ? `\n${(err.stack ?? '').split('\n').map(escapeLine).join('\n')}` : '';
  return `${at} ${node === undefined ? '' : `node ${valueText(node)} `}${titles[level]}${text}${stack}`;
}

/** Parses a node's JSON log line. Returns undefined if the text is not such a line. */
export function lineOfJson(json: string): LogLine | undefined {
  try {
    const { level, time, message, err, ...fields } = JSON.parse(json) as Record<string, unknown>;
    const name = pinoLevels[level as number];
    if (name === undefined || typeof time !== 'number' || typeof message !== 'string') return undefined;
    const error = err === undefined ? {} : { err: Object.assign(new Error(), err) };
    return { level: name, time, message, fields: { ...fields, ...error } };
  } catch {
    return undefined;
  }
}

/** Returns true for a programming error, as opposed to a configuration, disk or network error. */
function isDefect(error: unknown): error is Error {
  if (!(error instanceof Error)) return false;
  const kind = 'type' in error ? error.type : error.name;
  return error instanceof AssertionError || ['AssertionError', 'TypeError', 'RangeError'].includes(String(kind));
}

function valueText(value: unknown): string {
  if (typeof value === 'string') return /^[^\s"=]+$/.test(value) ? value : JSON.stringify(value);
  return value instanceof Error ? value.message : (JSON.stringify(value) ?? String(value));
}

function styled(color: 'yellow' | 'red', text: string): string {
  return styleText(color, text, { stream: process.stderr });
}
