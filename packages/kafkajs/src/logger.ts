/** kafkajs-compatible logging. The KAFKAJS_LOG_LEVEL environment variable overrides the `logLevel` option. */
import { AsyncResource } from 'node:async_hooks';
import { escapeForTerminals } from '@tidelog/base/terminal-escapes';
import type { KafkaOptions } from '@tidelog/client';
import { logLevel } from './enums.ts';

/** The content of a log entry. Extra fields appear as additional properties. */
export interface LoggerEntryContent {
  /** The time of the entry in ISO 8601 format. */
  readonly timestamp: string;
  /** The log message. */
  readonly message: string;
  // oxlint-disable-next-line typescript/no-explicit-any
  [key: string]: any;
}

/** The entry passed to a custom log function. */
export interface LogEntry {
  /** The component that logged the entry, such as `Consumer`. */
  namespace: string;
  /** The numeric log level. */
  level: logLevel;
  /** The name of the log level, such as `ERROR`. */
  label: string;
  /** The message and its fields. */
  log: LoggerEntryContent;
}

/** Creates the function that writes log entries. It is called once, with the configured level. */
export type logCreator = (logLevel: logLevel) => (entry: LogEntry) => void;

type Write = (message: string, extra?: object) => void;

/** A kafkajs logger. Each level method takes a message and optional extra fields. */
export type Logger = {
  /** Logs at INFO level. */
  info: Write;
  /** Logs at ERROR level. */
  error: Write;
  /** Logs at WARN level. */
  warn: Write;
  /** Logs at DEBUG level. */
  debug: Write;
  /** Returns a logger for a namespace, optionally with its own level. */
  namespace: (namespace: string, logLevel?: logLevel) => Logger;
  /** Changes the level of this client's loggers, except those created with their own level. */
  setLogLevel: (logLevel: logLevel) => void;
};

/** The default log function, which writes each entry to the console as one line of JSON. */
export const consoleLogCreator: logCreator =
  () =>
  ({ namespace, level, label, log }) => {
    const message = namespace ? `[${namespace}] ${log.message}` : log.message;
    const line = escapeForTerminals(JSON.stringify({ level: label, ...log, message }));
    if (level === logLevel.ERROR) console.error(line);
    else if (level === logLevel.WARN) console.warn(line);
    else if (level === logLevel.INFO) console.info(line);
    else console.log(line);
  };

export interface LoggerOptions {
  /**
   * The log level. The KAFKAJS_LOG_LEVEL environment variable overrides it.
   * @defaultValue `logLevel.INFO`
   */
  readonly logLevel?: logLevel | undefined;
  /** Creates a custom log function. By default, entries are written to the console as JSON lines. */
  readonly logCreator?: logCreator | undefined;
}

export function createLogger({
  logLevel: level = logLevel.INFO,
  logCreator = consoleLogCreator,
}: LoggerOptions): Logger {
  let common = fromEnvironment() ?? level;
  const write = logCreator(common);
  const context = new AsyncResource('tidelog.logger');
  const named = (namespace: string, own?: logLevel): Logger => {
    const at =
      (entryLevel: logLevel, label: string): Write =>
      (message, extra = {}) => {
        if (entryLevel > (own ?? common)) return;
        const log = { timestamp: new Date().toISOString(), logger: 'kafkajs', message, ...extra };
        context.runInAsyncScope(() => write({ namespace, level: entryLevel, label, log }));
      };
    return {
      info: at(logLevel.INFO, 'INFO'),
      error: at(logLevel.ERROR, 'ERROR'),
      warn: at(logLevel.WARN, 'WARN'),
      debug: at(logLevel.DEBUG, 'DEBUG'),
      namespace: (name, ownLevel) => named(name, fromEnvironment() ?? ownLevel),
      setLogLevel: (next) => void (common = next),
    };
  };
  return named('');
}

/** @internal Adapts a kafkajs logger to the client's logger interface. */
export function clientLogger(logger: Logger): NonNullable<KafkaOptions['logger']> {
  const at =
    (write: Write) =>
    (fields: object, message: string): void =>
      write(message, Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, readable(value)])));
  return { debug: at(logger.debug), info: at(logger.info), warn: at(logger.warn), error: at(logger.error) };
}

/** Replaces an Error with its message, because JSON.stringify would omit the message. */
function readable(value: unknown): unknown {
  return value instanceof Error ? value.message : value;
}

function fromEnvironment(): logLevel | undefined {
  const name = process.env['KAFKAJS_LOG_LEVEL']?.toUpperCase();
  return Object.entries(logLevel).find(([known]) => known === name)?.[1];
}
