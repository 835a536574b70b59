/**
 * The structured logger that all packages use: one line per event that matters to an operator. The server supplies a
 * pino logger; tests and the simulator supply their own. The implementation escapes field values received from clients.
 */
export interface Logger {
  /** The minimum level that is logged. If the logger has this property, it can be changed at any time. */
  level?: LogLevel;
  debug(fields: LogFields, message: string): void;
  info(fields: LogFields, message: string): void;
  warn(fields: LogFields, message: string): void;
  error(fields: LogFields, message: string): void;
}

export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

export type LogFields = Readonly<Record<string, unknown>>;

export const silentLogger: Logger = {
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
};
