/**
 * The server's logger, which writes JSON lines through pino or human-readable text. Loading pino takes 30 ms, so it is
 * deferred. Earlier lines are buffered and written with their original timestamps once pino has loaded.
 */
import { withImpliedSettings, type Properties } from '@tidelog/config';
import { escapeForTerminals, type LogFields, type Logger, type LogLevel, type Metrics } from '@tidelog/base';
import { limitedFields, limitedMessage } from './log-limits.ts';
import { LogOutput } from './log-output.ts';
import { logText, type LogLine } from './log-text.ts';

type Sink = (line: LogLine) => void;

export interface LoggingOptions {
  readonly level: LogLevel;
  /** Fields added to every line, such as the node ID. */
  readonly base: LogFields;
  /** If true, writes text for a terminal instead of JSON. */
  readonly isText?: boolean;
  /** Receives the count of dropped lines. */
  readonly metrics?: Metrics;
}

export interface ServerLogger extends Logger {
  /**
   * Loads pino and waits up to a second for all lines to be written. Call it when the node is ready or about to exit.
   */
  open(): Promise<void>;
}

export interface ProcessLogger extends ServerLogger {
  /**
   * Exits with code 1 after `report` has logged the cause. Those lines are written even if the buffer is full. Once
   * pino has loaded, the event loop does not run again, so a failed node serves no request while its output is slow.
   */
  exit(report: () => void): Promise<never>;
}

const ranks: Readonly<Record<LogLevel, number>> = { debug: 0, info: 1, warn: 2, error: 3 };

const flushTimeoutMs = 1000;

const levels = ['debug', 'info', 'warn', 'error'] as const;

/** Reads `log.level` before the configuration is validated. An invalid value yields `info` and is rejected later. */
export function logLevelOf(texts: Properties): LogLevel {
  const configured = texts.get('log.level');
  return levels.find((level) => level === configured) ?? 'info';
}

/** Reads `node.id` before the configuration is validated. Returns -1 if it is not set. */
export function nodeIdOf(texts: Properties): number {
  return Number(withImpliedSettings(texts).get('node.id') ?? -1);
}

export function createLogger({ level: first, base, isText = false, metrics }: LoggingOptions): ProcessLogger {
  let level = first;
  let waiting: LogLine[] | undefined = [];
  // Creating `process.stdout` makes a pipe non-blocking, so that a stalled reader holds no thread.
  const output = new LogOutput(process.stdout.fd, (dropped) => {
    log('warn')({ dropped }, 'dropped log lines because standard output was full, closed or too slow');
  });
  /** Collects the lines that report a fatal error. */
  let lastLines: string[] | undefined;
  const write = (line: string): void => (lastLines === undefined ? output.writeLine(line) : void lastLines.push(line));
  process.once('uncaughtExceptionMonitor', (err) => {
    lastLines ??= [];
    log('error')({ err }, 'exiting because of an uncaught exception');
  });
  process.once('exit', () => {
    lastLines ??= [];
    // It is too late to load pino.
    for (const line of waiting ?? []) print(line);
    output.flushAtExit(lastLines);
  });
  const help = 'Log lines that were dropped because standard output was full, closed or too slow.';
  metrics?.counterOf({ name: 'tidelog_logger_dropped_lines_total', help }, () => output.droppedLines);
  const print: Sink = (line) => write(logText({ ...line, fields: { ...base, ...line.fields } }));
  let sink: Sink = isText ? print : (line) => waiting?.push(line);
  const log =
    (at: LogLevel) =>
    (fields: LogFields, message: string): void => {
      if (ranks[at] < ranks[level]) return;
      sink({ level: at, time: Date.now(), fields: limitedFields(fields), message: limitedMessage(message) });
    };
  let opened: Promise<void> | undefined;
  const open = async (): Promise<void> => {
    const { pino } = (await import('pino')).default;
    const { err } = pino.stdSerializers;
    // Let pino accept every level, because `log` already filters the lines by a level that can change at runtime.
    const options = { level: 'debug', base, timestamp: false, messageKey: 'message', serializers: { err } };
    const logger = pino(options, { write: (line) => write(escapeForTerminals(line.trimEnd())) });
    sink = ({ level: at, time, fields, message }) => logger[at]({ time, ...fields }, message);
    for (const line of waiting ?? []) sink(line);
    waiting = undefined;
  };
  return {
    get level() {
      return level;
    },
    set level(next) {
      level = next;
    },
    debug: log('debug'),
    info: log('info'),
    warn: log('warn'),
    error: log('error'),
    open: async () => {
      if (!isText) await (opened ??= open());
      await output.flush(flushTimeoutMs);
    },
    exit: async (report) => {
      if (!isText) await (opened ??= open()).catch(() => undefined);
      lastLines ??= [];
      report();
      process.exit(1);
    },
  };
}
