/**
 * The authorizer's audit log. Denied operations are logged at info level and allowed ones at debug level.
 *
 * Output is rate limited: identical events are logged once per second, and the number of lines per second is capped.
 * The next line that is written reports how many events were suppressed.
 */
import type { Logger, Millis, World } from '@tidelog/core';

export interface AuditEvent {
  readonly principal: string;
  readonly host: string;
  readonly listener: string;
  readonly operation: string;
  /** The resource type and name, for example `TOPIC:orders`. */
  readonly resource: string;
  readonly isAllowed: boolean;
  /** The ACL or setting that determined the result. */
  readonly rule: string;
}

const windowMs: Millis = 1000;
const linesPerWindow = 50;

export class AuditLog {
  readonly #clock: World['clock'];
  readonly #logger: Logger;
  readonly #written = new Set<string>();
  #windowStart: Millis = -Infinity;
  #suppressed = 0;

  constructor({ clock }: Pick<World, 'clock'>, logger: Logger) {
    this.#clock = clock;
    this.#logger = logger;
  }

  /** True if allowed operations are logged too, which requires the debug level. */
  get logsAllowed(): boolean {
    return this.#logger.level === 'debug';
  }

  write(event: AuditEvent): void {
    const now = this.#clock.monotonic();
    if (now - this.#windowStart >= windowMs) {
      this.#windowStart = now;
      this.#written.clear();
    }
    const { principal, host, operation, resource, isAllowed } = event;
    const key = `${principal} ${host} ${operation} ${resource}`;
    if (this.#written.has(key) || this.#written.size >= linesPerWindow) {
      this.#suppressed++;
      return;
    }
    this.#written.add(key);
    const fields = this.#suppressed === 0 ? event : { ...event, suppressed: this.#suppressed };
    this.#suppressed = 0;
    if (isAllowed) this.#logger.debug({ ...fields }, 'access allowed');
    else this.#logger.info({ ...fields }, 'access denied');
  }
}
