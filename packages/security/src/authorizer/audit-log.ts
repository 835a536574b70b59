/**
 * What was rejected (info) and allowed (debug), for whoever has to answer for it or to find out why a client is rejected.
 * A client that tries again and again is one line a second, which says how often; so many different lines a second are
 * written at most, and the next one says how many were left out.
 */
import type { Logger, Millis, World } from '@tidelog/core';

export interface AuditedAnswer {
  readonly principal: string;
  readonly host: string;
  readonly listener: string;
  readonly operation: string;
  /** `TOPIC:orders` */
  readonly resource: string;
  readonly isAllowed: boolean;
  /** What decided. */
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

  /** Whether anybody reads what was allowed. */
  get hearsAllowed(): boolean {
    return this.#logger.level === 'debug';
  }

  write(answer: AuditedAnswer): void {
    const now = this.#clock.monotonic();
    if (now - this.#windowStart >= windowMs) {
      this.#windowStart = now;
      this.#written.clear();
    }
    const { principal, host, operation, resource, isAllowed } = answer;
    const key = `${principal} ${host} ${operation} ${resource}`;
    if (this.#written.has(key) || this.#written.size >= linesPerWindow) {
      this.#suppressed++;
      return;
    }
    this.#written.add(key);
    const fields = this.#suppressed === 0 ? answer : { ...answer, suppressed: this.#suppressed };
    this.#suppressed = 0;
    if (isAllowed) this.#logger.debug({ ...fields }, 'access allowed');
    else this.#logger.info({ ...fields }, 'access denied');
  }
}
