/**
 * Decides whether a restarted broker is ready, so that a rolling restart that polls `/readyz` may stop the next broker.
 * The broker is not ready while one of its replicas is still catching up and losing another ISR member would take that
 * partition below `min.insync.replicas`.
 *
 *    running again ──▶ catching up ──all required replicas in sync──▶ ready, until the broker stops running
 *                           └────────no progress for a minute───────▶ ready, because waiting does not help
 *
 * Once ready, the broker ignores failures of other brokers, which report their own readiness. It does not wait for a
 * replica that has no leader, has a failed disk, or is being added by a reassignment. Brokers that are started
 * sequentially therefore never wait for later ones.
 */
import type { Millis } from '@tidelog/core';
import type { MetadataImage, PartitionImage } from '@tidelog/metadata';

/** A local replica that must rejoin the ISR before another broker can be stopped safely. */
export interface LateReplica {
  /** The topic and partition, for example `orders-3`. */
  readonly name: string;
  readonly inSync: number;
  readonly minInsyncReplicas: number;
  /** The replica's log end offset, used to detect progress. */
  readonly logEndOffset: number;
}

export type Verdict =
  | { readonly kind: 'back' }
  | { readonly kind: 'coming back'; readonly reason: string }
  | { readonly kind: 'given up'; readonly reason: string };

const patienceMs: Millis = 60_000;
const shown = 3;
const back: Verdict = { kind: 'back' };

export class RestartReadiness {
  #isBack = false;
  #progress = '';
  #movedAt: Millis = -Infinity;

  /** Resets the readiness. Called when the broker is not in the running state. */
  away(): void {
    this.#isBack = false;
    this.#progress = '';
  }

  /** Returns the current readiness. `findLagging` is not called once the broker is ready. */
  look(late: () => readonly LateReplica[], now: Millis): Verdict {
    if (this.#isBack) return back;
    const replicas = late();
    const progress = replicas.map(({ name, logEndOffset }) => `${name} ${logEndOffset}`).join();
    if (progress !== this.#progress) this.#movedAt = now;
    this.#progress = progress;
    const isHopeless = now - this.#movedAt >= patienceMs;
    this.#isBack = replicas.length === 0 || isHopeless;
    if (replicas.length === 0) return back;
    return { kind: isHopeless ? 'given up' : 'coming back', reason: reasonOf(replicas) };
  }
}

function reasonOf(replicas: readonly LateReplica[]): string {
  const named = replicas.slice(0, shown).map(({ name, inSync, minInsyncReplicas }) => {
    return `${name} (${inSync} in sync, min.insync.replicas is ${minInsyncReplicas})`;
  });
  const others = replicas.length > shown ? ` and ${replicas.length - shown} more` : '';
  return `do not stop another broker yet: this broker is still catching up on ${named.join(', ')}${others}`;
}

export interface Holder {
  readonly nodeId: number;
  readonly minInsyncReplicas: (topic: string) => number;
  /** Returns undefined if the replica's log directory has failed. */
  readonly logEndOffset: (topic: string, partition: number) => number | undefined;
}

/** Returns the broker's out-of-sync replicas whose partition cannot afford to lose another ISR member. */
export function lateReplicas({ topics }: MetadataImage, holder: Holder): LateReplica[] {
  const late: LateReplica[] = [];
  for (const topic of topics) {
    let minInsyncReplicas: number | undefined;
    for (const [id, partition] of topic.partitions) {
      if (!isLate(partition, holder.nodeId)) continue;
      const { isr, replicas } = partition;
      minInsyncReplicas ??= holder.minInsyncReplicas(topic.name);
      if (isr.length > Math.min(minInsyncReplicas, replicas.length)) continue;
      const logEndOffset = holder.logEndOffset(topic.name, id);
      if (logEndOffset === undefined) continue;
      late.push({ name: `${topic.name}-${id}`, inSync: isr.length, minInsyncReplicas, logEndOffset });
    }
  }
  return late;
}

function isLate({ replicas, isr, leader, addingReplicas }: PartitionImage, nodeId: number): boolean {
  return leader >= 0 && replicas.includes(nodeId) && !isr.includes(nodeId) && !addingReplicas.includes(nodeId);
}
