/**
 * Rate-limits log lines that a remote client can trigger or that repeat on every retry. It writes at most one line per
 * kind per second and reports the number of dropped lines in the `suppressed` field.
 *
 * A line with a `principal` or `remoteAddress` field is limited separately for each client, so that one client cannot
 * hide the lines of another.
 */
import type { LogFields, Logger } from '../world/logger.ts';
import { PerClientLog } from './per-client-log.ts';
import type { Millis, World } from '../world/world.ts';

const quietMs: Millis = 1000;

export class RateLimitedLog {
  readonly #world: Pick<World, 'clock'>;
  readonly #logger: Logger;
  readonly #clients: PerClientLog;
  readonly #kinds = new Map<string, { lastAt: Millis; suppressed: number }>();

  constructor(world: Pick<World, 'clock'>, logger: Logger) {
    this.#world = world;
    this.#logger = logger;
    this.#clients = new PerClientLog(world, logger);
  }

  /**
   * Logs the line unless a line of the same `kind` was logged in the last second. `kind` must be a constant, never
   * client input.
   */
  write(level: 'info' | 'warn' | 'error', kind: string, fields: LogFields, message: string): void {
    const client = [fields['principal'], fields['remoteAddress']].filter((part) => typeof part === 'string').join(' ');
    if (client !== '') return this.#clients.write({ level, client, key: kind, fields, message });
    const now = this.#world.clock.monotonic();
    const seen = this.#kinds.get(kind);
    if (seen !== undefined && now - seen.lastAt < quietMs) {
      seen.suppressed++;
      return;
    }
    const suppressed = seen?.suppressed ?? 0;
    this.#kinds.set(kind, { lastAt: now, suppressed: 0 });
    this.#logger[level](suppressed > 0 ? { ...fields, suppressed } : fields, message);
  }
}
