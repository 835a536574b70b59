/**
 * A log line for people: when, which node, what happened, and its fields.
 *
 *   15:04:05 node 2 warning: the controller rejected a heartbeat (error=NOT_CONTROLLER)
 *
 * What came off the wire is escaped, as in the JSON lines that programs get. The stack of an error is shown only where
 * it helps: for a defect of Tidelog, not for a port that is taken.
 */
import { styleText } from 'node:util';
import { AssertionError, type LogFields, type LogLevel } from '@tidelog/core';

export interface LogLine {
  readonly level: LogLevel;
  /** Milliseconds since 1970. */
  readonly time: number;
  readonly fields: LogFields;
  readonly message: string;
}

const pinoLevels: Readonly<Record<number, LogLevel>> = { 20: 'debug', 30: 'info', 40: 'warn', 50: 'error' };
const titles = { debug: '', info: '', warn: styled('yellow', 'warning: '), error: styled('red', 'error: ') };

export function logText({ level, time, fields, message }: LogLine): string {
  const { node, err, ...others } = fields;
  const at = new Date(time).toTimeString().slice(0, 8);
  const shown = Object.entries(others).map(([key, value]) => `${key}=${valueText(value)}`);
  // A line that was JSON has the error's own causes behind its message.
  const isTold = err instanceof Error && (message.includes(err.message) || err.message.startsWith(message));
  const cause = err instanceof Error && !isTold ? [err.message] : [];
  const details = [...cause, ...shown].join(' ');
  const text = escapeForTerminals(`${message}${details === '' ? '' : ` (${details})`}`);
  const stack = isDefect(err) ? `\n${err.stack ?? ''}` : '';
  return `${at} ${node === undefined ? '' : `node ${valueText(node)} `}${titles[level]}${text}${stack}`;
}

/** The line that a node wrote as JSON; undefined for what is none. */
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

/**
 * JSON leaves some characters as they are by which a terminal is told what to do, or shows text other than it is: C1
 * controls, line separators and marks of direction. They come off the wire, in client ids and names.
 */
export function escapeForTerminals(line: string): string {
  // eslint-disable-next-line no-control-regex
  return line.replaceAll(/[\u0000-\u001f\u007f-\u009f\u200e\u200f\u2028-\u202e\u2066-\u2069]/g, (character) => {
    return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  });
}

/** Whether an error is a mistake in the code and not in the configuration, the disk or the network. */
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
