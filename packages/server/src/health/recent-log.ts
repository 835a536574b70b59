/**
 * Keeps the node's recent warnings, errors and authorization denials for its health report. Many failures, such as a
 * client with a wrong password, leave no state behind and appear only in the log.
 */
import type { Clock, LogFields, Millis } from '@tidelog/core';
import { logEntryKey, type LogEntry } from '@tidelog/operations';
import { LRUCache } from 'lru-cache';
import type { ServerLogger } from '../logging.ts';

const keptMs: Millis = 120_000;
/** The limit applies to each level, so that denied clients cannot displace errors. */
const maxEntriesPerLevel = 10;
const maxTextLength = 600;
const keptInfo = /^(access denied$|TLS handshake failed)/;
const keptFields = (
  'principal user host remoteAddress listener listenerName clientId operation resource rule topic partition group ' +
  'queue schedule path error reason'
).split(' ');

type Kept = Omit<LogEntry, 'agoMs'> & { readonly at: Millis };

const newLevel = (): LRUCache<string, Kept> => new LRUCache({ max: maxEntriesPerLevel });

export class RecentLog {
  readonly #clock: Clock;
  readonly #levels = { error: newLevel(), warn: newLevel(), info: newLevel() };

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns a logger that writes to `logger` and records the entries. */
  tap(logger: ServerLogger): ServerLogger {
    const at = (level: LogEntry['level']) => (fields: LogFields, message: string) => {
      if (level !== 'info' || keptInfo.test(message)) this.#record(level, fields, message);
      logger[level](fields, message);
    };
    const methods = { info: at('info'), warn: at('warn'), error: at('error') };
    // Inherit the other members, including the accessors that change the log level at runtime.
    return Object.assign(Object.create(logger) as ServerLogger, methods);
  }

  entries(): LogEntry[] {
    const now = this.#clock.monotonic();
    return Object.values(this.#levels)
      .flatMap((kept) => [...kept.values()].reverse().map(({ at, ...entry }) => ({ ...entry, agoMs: now - at })))
      .filter(({ agoMs }) => agoMs < keptMs);
  }

  clear(): void {
    for (const kept of Object.values(this.#levels)) kept.clear();
  }

  #record(level: LogEntry['level'], all: LogFields, message: string): void {
    const fields: Record<string, string> = {};
    for (const name of keptFields) {
      const value = all[name];
      if (typeof value === 'string' || typeof value === 'number') fields[name] = String(value).slice(0, maxTextLength);
    }
    if (all['err'] instanceof Error) fields['error'] = all['err'].message.slice(0, maxTextLength);
    const entry = { level, fields, message: message.slice(0, maxTextLength), at: this.#clock.monotonic() };
    this.#levels[level].set(logEntryKey(entry), entry);
  }
}
