/**
 * Tracks the progress of a plan across snapshots of the cluster, and explains stalls. The caller supplies the time.
 */
import type { Millis } from '@tidelog/base';
import type { ReassignmentPlan, PartitionState } from './reassignment-plan.ts';
import { stallReasons, type StallContext } from './stall-reasons.ts';

export interface PlanStatus {
  /** The number of partitions that have been reassigned since the first snapshot. */
  readonly moved: number;
  readonly left: number;
  /** The number of remaining partitions whose reassignment is in progress. */
  readonly inProgress: number;
  /** The number of bytes that remain to be replicated. */
  readonly bytes: number;
  /** The time since the last progress, in milliseconds. */
  readonly stalledMs: Millis;
  /** The reasons for a stall. Empty while the plan makes progress. */
  readonly reasons: readonly string[];
}

export interface ReplicationState extends Omit<StallContext, 'stalledSeconds'> {
  /** Returns the number of bytes that a new replica still has to replicate. */
  readonly missingOn: (partition: PartitionState, brokerId: number) => number;
}

/** The time without progress after which a plan counts as stalled. */
export const stallThresholdMs: Millis = 10_000;

export class PlanProgress {
  /** The names of all partitions that the plan has had to move. */
  readonly #seen = new Set<string>();
  #movedAt: Millis | undefined;
  #counts = '';
  /** The last known log size of each new replica. */
  readonly #copied = new Map<string, number>();

  hasSeen({ topic, partition }: PartitionState): boolean {
    return this.#seen.has(`${topic}-${partition}`);
  }

  observe({ moves, inProgress, unplaceable }: ReassignmentPlan, state: ReplicationState, now: Millis): PlanStatus {
    const all = [...moves, ...inProgress, ...unplaceable];
    for (const { topic, partition } of all) this.#seen.add(`${topic}-${partition}`);
    const left = all.length;
    const bytes =
      sum(inProgress, (one) => sum(one.adding, (id) => state.missingOn(one, id))) +
      sum(moves, (one) => one.adding.length * state.sizeOf(one));
    const hasCopied = this.#observeCopies(inProgress, state);
    const counts = `${left} ${inProgress.length}`;
    if (hasCopied || counts !== this.#counts || this.#movedAt === undefined) this.#movedAt = now;
    this.#counts = counts;
    const stalledMs = now - this.#movedAt;
    const stalledSeconds = Math.round(stalledMs / 1000);
    const reasons =
      stalledMs < stallThresholdMs
        ? []
        : [
            ...unplaceable.slice(0, 1).map(unplaceableReason),
            ...stallReasons(inProgress, { ...state, stalledSeconds }),
          ];
    return { moved: this.#seen.size - left, left, inProgress: inProgress.length, bytes, stalledMs, reasons };
  }

  /**
   * Returns true if a lagging new replica has received data. The remaining bytes do not show that, because producers
   * change them too.
   */
  #observeCopies(inProgress: readonly PartitionState[], { sizeOf, missingOn }: ReplicationState): boolean {
    let hasCopied = false;
    for (const one of inProgress) {
      for (const id of one.adding) {
        const key = `${one.topic}-${one.partition}:${id}`;
        const size = sizeOf(one) - missingOn(one, id);
        // The size is also 0 if the broker did not respond.
        if (size === 0 || one.inSyncReplicas.includes(id)) continue;
        hasCopied ||= size !== this.#copied.get(key);
        this.#copied.set(key, size);
      }
    }
    return hasCopied;
  }
}

export function unplaceableReason({ topic, partition, replicas }: PartitionState): string {
  const count = replicas.length === 1 ? '1 replica' : `${replicas.length} replicas`;
  return (
    `${topic}-${partition} has ${count}, but too few other brokers accept replicas: add a broker, or lower the ` +
    `replication factor with "tidelog topics alter ${topic} --replication-factor <n>"`
  );
}

const sum = <T>(items: readonly T[], value: (item: T) => number): number =>
  items.reduce((total, item) => total + value(item), 0);
