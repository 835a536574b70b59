/**
 * How far brokers are emptied, from one look at the cluster to the next, and why nothing moves when nothing does. Time
 * is an argument.
 */
import type { Millis } from '@tidelog/core';
import type { DrainPlan, PartitionState } from './drain-plan.ts';
import { whyStuck, type Surroundings } from './stuck.ts';

export interface DrainStand {
  /** Partitions that have left the brokers since the first look. */
  readonly moved: number;
  readonly left: number;
  /** Of those: moves that go on. */
  readonly underWay: number;
  /** To be copied. */
  readonly bytes: number;
  /** For how long nothing has moved. */
  readonly silentMs: Millis;
  /** Empty while all goes well. */
  readonly reasons: readonly string[];
}

export interface DrainLook extends Omit<Surroundings, 'silentSeconds'> {
  /** Bytes that are still to go to a replica that is being added. */
  readonly missingOn: (partition: PartitionState, brokerId: number) => number;
}

/** After so long without a move people are told why. */
export const silenceMs: Millis = 10_000;

export class DrainProgress {
  /** Partitions that were seen on the brokers. */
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
    `${topic}-${partition} has ${count}, and too few other brokers take some: ` +
    `add a broker, or give the topic fewer replicas (tidelog reassign execute)`
  );
}

const sum = <T>(items: readonly T[], value: (item: T) => number): number =>
  items.reduce((total, item) => total + value(item), 0);
