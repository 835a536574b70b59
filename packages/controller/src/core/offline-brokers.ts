/**
 * Tracks how long each broker with replicas has been offline, and which of its replicas are being replaced. This state
 * is not persisted. A new active controller measures the offline time from zero again, and treats its predecessor's
 * replacements as ordinary reassignments.
 */
import type { Millis } from '@tidelog/base';

/** A reassignment that replaces a partition's replica on the offline broker `lost`. */
export interface Replacement {
  readonly topic: string;
  readonly partitionId: number;
  readonly lost: number;
}

export class OfflineBrokers {
  readonly #since = new Map<number, Millis>();
  #replacements: readonly Replacement[] = [];

  /** The replacements that this controller has started and that are still in progress. */
  get replacements(): readonly Replacement[] {
    return this.#replacements;
  }

  /** Updates the set of offline brokers, recording `now` for those that are newly offline. */
  update(offline: readonly number[], now: Millis): void {
    for (const id of this.#since.keys()) if (!offline.includes(id)) this.#since.delete(id);
    for (const id of offline) if (!this.#since.has(id)) this.#since.set(id, now);
  }

  /** Returns the brokers that have been offline for at least `durationMs`. */
  longerThan(durationMs: Millis, now: Millis): number[] {
    return [...this.#since].filter(([, since]) => now - since >= durationMs).map(([id]) => id);
  }

  began(replacements: readonly Replacement[]): void {
    this.#replacements = [...this.#replacements, ...replacements];
  }

  forget(isOver: (replacement: Replacement) => boolean): void {
    this.#replacements = this.#replacements.filter((one) => !isOver(one));
  }

  clear(): void {
    this.#since.clear();
    this.#replacements = [];
  }
}
