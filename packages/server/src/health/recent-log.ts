/**
 * Keeps the node's recent warnings, errors and authorization denials for its health report. Many failures, such as a
 * client with a wrong password, leave no state behind and appear only in the log.
 */
import { getOrCreate, must, type Clock, type LogFields, type Millis } from '@tidelog/base';
import { isRejection, logEntryKey, type LogEntry } from '@tidelog/operations';
import type { ServerLogger } from '../logging/logging.ts';

const keptMs: Millis = 120_000;
/** The limits are separate, so that denied or rejected clients cannot displace errors. */
const maxEntries = { error: 10, warn: 10, info: 10, rejection: 50 };
const maxTextLength = 600;
const keptInfo = /^(access denied$|TLS handshake failed)/;
const keptFields = (
  'principal user host remoteAddress listener listenerName clientId operation resource rule topic partition group ' +
  'queue schedule path error reason'
).split(' ');

type Kept = Omit<LogEntry, 'agoMs'> & { readonly at: Millis };

export class RecentLog {
  readonly #clock: Clock;
  /** Each map is ordered from the oldest entry to the newest. */
  readonly #kinds = new Map<keyof typeof maxEntries, Map<string, Kept>>();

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
    return [...this.#kinds.values()]
      .flatMap((kept) => [...kept.values()].map(({ at, ...entry }) => ({ ...entry, agoMs: now - at })))
      .filter(({ agoMs }) => agoMs < keptMs);
  }

  clear(): void {
    this.#kinds.clear();
  }

  #record(level: LogEntry['level'], all: LogFields, message: string): void {
    const fields: Record<string, string> = {};
    for (const name of keptFields) {
      const value = all[name];
      if (typeof value === 'string' || typeof value === 'number') fields[name] = String(value).slice(0, maxTextLength);
    }
    if (all['err'] instanceof Error) fields['error'] = all['err'].message.slice(0, maxTextLength);
    const entry = { level, fields, message: message.slice(0, maxTextLength), at: this.#clock.monotonic() };
    const kind = isRejection(message) ? 'rejection' : level;
    const key = logEntryKey(entry);
    const kept = getOrCreate(this.#kinds, kind, () => new Map<string, Kept>());
    for (const [other, { at }] of kept) if (entry.at - at >= keptMs) kept.delete(other);
    const { at = entry.at, repeatedMs = 0, count = 0 } = kept.get(key) ?? {};
    kept.delete(key);
    kept.set(key, { ...entry, repeatedMs: repeatedMs + entry.at - at, count: count + 1 });
    if (kept.size <= maxEntries[kind]) return;
    // Drop the oldest entry of the client that has the most, so that it cannot displace another client.
    const byClient = Map.groupBy(kept, ([, one]) => `${one.fields['principal']} ${one.fields['remoteAddress']}`);
    kept.delete(must(byClient.values().reduce((a, b) => (a.length >= b.length ? a : b))[0])[0]);
  }
}
