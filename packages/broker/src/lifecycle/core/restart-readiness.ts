/**
 * A broker that has come back, and whether the next one may go: who restarts brokers one after the other asks `/readyz`
 * for that. Not while a partition would be left with fewer replicas in sync than `min.insync.replicas` although this
 * broker's replica is only late.
 *
 *   serves again ──▶ coming back ──all that count are in sync──▶ back, until it has been away again
 *                         └────────nothing moves for a minute────▶ back: waiting helps nobody
 *
 * Once it is back, what happens to other brokers does not matter: they answer for themselves. Where waiting could not
 * help it never begins (no leader to catch up with, a disk that has failed, a replica that is only being added), so
 * that brokers which are started one after the other do not wait for those that come later.
 */
import type { Millis } from '@tidelog/core';
import type { MetadataImage, PartitionImage } from '@tidelog/metadata';

/** A replica of this broker that others need in sync. */
export interface LateReplica {
  /** `orders-3` */
  readonly name: string;
  readonly inSync: number;
  readonly minInsyncReplicas: number;
  /** How far its log is. */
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

  /** The broker does not serve (yet, or any more). */
  away(): void {
    this.#isBack = false;
    this.#progress = '';
  }

  /** `late` is asked for only while it matters. */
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
  return `no other broker should stop now: this one is still catching up with ${named.join(', ')}${others}`;
}

export interface Holder {
  readonly nodeId: number;
  readonly minInsyncReplicas: (topic: string) => number;
  /** Undefined where the disk of the replica has failed. */
  readonly logEndOffset: (topic: string, partition: number) => number | undefined;
}

/** Replicas of the broker without which a partition cannot spare another one. */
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
