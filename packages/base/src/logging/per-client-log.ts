/**
 * Rate-limits security events separately for each client, so that one client cannot hide the events of another by
 * flooding the log. Every suppressed event is counted in a later line about the same client.
 */
import type { LogFields, Logger, LogLevel } from '../world/logger.ts';
import type { Millis, World } from '../world/world.ts';

export interface ClientEvent {
  readonly level: LogLevel;
  /** Identifies the client, for example by its principal and address. */
  readonly client: string;
  /** Events of one client that have the same key are logged once per second. */
  readonly key: string;
  readonly fields: LogFields;
  readonly message: string;
}

interface ClientWindow {
  readonly written: Set<string>;
  suppressed: number;
}

const windowMs: Millis = 1000;
const linesPerClient = 50;
/** After this many lines in one window, only the first event of each client is logged. */
const linesPerWindow = 500;

export class PerClientLog {
  readonly #clock: World['clock'];
  readonly #logger: Logger;
  readonly #clients = new Map<string, ClientWindow>();
  #windowStart: Millis = -Infinity;
  #lines = 0;

  constructor({ clock }: Pick<World, 'clock'>, logger: Logger) {
    this.#clock = clock;
    this.#logger = logger;
  }

  write({ level, client, key, fields, message }: ClientEvent): void {
    const now = this.#clock.monotonic();
    const suppressed = now - this.#windowStart >= windowMs ? this.#startWindow(now, client) : 0;
    const window = this.#clients.get(client) ?? { written: new Set(), suppressed: 0 };
    this.#clients.set(client, window);
    if (window.written.has(key) || window.written.size >= (this.#lines < linesPerWindow ? linesPerClient : 1)) {
      window.suppressed++;
      return;
    }
    window.written.add(key);
    this.#lines++;
    this.#logger[level](suppressed === 0 ? fields : { ...fields, suppressed }, message);
  }

  /** Returns the number of suppressed events of the `current` client, and logs that number for the other clients. */
  #startWindow(now: Millis, current: string): number {
    const own = this.#clients.get(current)?.suppressed ?? 0;
    for (const [client, { suppressed }] of this.#clients) {
      if (client === current || suppressed === 0) continue;
      this.#logger.info({ client, suppressed }, 'suppressed security events of a client that exceeded the log rate');
    }
    this.#clients.clear();
    this.#windowStart = now;
    this.#lines = 0;
    return own;
  }
}
