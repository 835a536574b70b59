/**
 * Tracks the progress of a drain across snapshots of the cluster, and explains stalls. The caller supplies the time.
 */
import type { Millis } from '@tidelog/core';
import type { DrainPlan, PartitionState } from './drain-plan.ts';
import { whyStuck, type Surroundings } from './stuck.ts';

export interface DrainStand {
  /** The number of partitions that have been moved off the brokers since the first snapshot. */
  readonly moved: number;
  readonly left: number;
  /** The number of remaining partitions whose reassignment is in progress. */
  readonly underWay: number;
  /** The number of bytes that remain to be replicated. */
  readonly bytes: number;
  /** The time since the last progress, in milliseconds. */
  readonly silentMs: Millis;
  /** The reasons for a stall. Empty while the drain makes progress. */
  readonly reasons: readonly string[];
}

export interface DrainLook extends Omit<Surroundings, 'silentSeconds'> {
  /** Returns the number of bytes that a new replica still has to replicate. */
  readonly missingOn: (partition: PartitionState, brokerId: number) => number;
}

/** The time without progress after which a drain counts as stalled. */
export const silenceMs: Millis = 10_000;

export class DrainProgress {
  /** The names of all partitions that the drain has had to move. */
  readonly #seen = new Set<string>();
  #movedAt: Millis | undefined;
  #sign = '';

  hasSeen({ topic, partition }: PartitionState): boolean {
    return this.#seen.has(`${topic}-${partition}`);
  }

  observe({ moves, underWay, homeless }: DrainPlan, look: DrainLook, now: Millis): DrainStand {
    const all = [...moves, ...underWay, ...homeless];
    for (const { topic, partition } of all) this.#seen.add(`${topic}-${partition}`);
    const left = all.length;
    const bytes = sum(underWay, (one) => sum(one.adding, (id) => look.missingOn(one, id))) + sum(moves, look.sizeOf);
    const sign = `${left} ${bytes}`;
    if (sign !== this.#sign || this.#movedAt === undefined) this.#movedAt = now;
    this.#sign = sign;
    const silentMs = now - this.#movedAt;
    const silentSeconds = Math.round(silentMs / 1000);
    const reasons =
      silentMs < silenceMs
        ? []
        : [...homeless.slice(0, 1).map(homelessReason), ...whyStuck(underWay, { ...look, silentSeconds })];
    return { moved: this.#seen.size - left, left, underWay: underWay.length, bytes, silentMs, reasons };
  }
}

export function homelessReason({ topic, partition, replicas }: PartitionState): string {
  const count = replicas.length === 1 ? '1 replica' : `${replicas.length} replicas`;
  return (
    `${topic}-${partition} has ${count}, but too few other brokers accept replicas: add a broker, or lower the ` +
    'replication factor with "tidelog reassign execute"'
  );
}

const sum = <T>(items: readonly T[], value: (item: T) => number): number =>
  items.reduce((total, item) => total + value(item), 0);
