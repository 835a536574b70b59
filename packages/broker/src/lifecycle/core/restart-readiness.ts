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
export interface LaggingReplica {
  /** The topic and partition, for example `orders-3`. */
  readonly name: string;
  readonly inSync: number;
  readonly minInsyncReplicas: number;
  /** The replica's log end offset, used to detect progress. */
  readonly logEndOffset: number;
}

export type Readiness =
  | { readonly kind: 'ready' }
  | { readonly kind: 'catchingUp'; readonly reason: string }
  | { readonly kind: 'stalled'; readonly reason: string };

const noProgressTimeoutMs: Millis = 60_000;
const maxListedReplicas = 3;
const ready: Readiness = { kind: 'ready' };

export class RestartReadiness {
  #isReady = false;
  #progress = '';
  #lastProgressAt: Millis = -Infinity;

  /** Resets the readiness. Called when the broker is not in the running state. */
  reset(): void {
    this.#isReady = false;
    this.#progress = '';
  }

  /** Returns the current readiness. `findLagging` is not called once the broker is ready. */
  check(findLagging: () => readonly LaggingReplica[], now: Millis): Readiness {
    if (this.#isReady) return ready;
    const replicas = findLagging();
    const progress = replicas.map(({ name, logEndOffset }) => `${name} ${logEndOffset}`).join();
    if (progress !== this.#progress) this.#lastProgressAt = now;
    this.#progress = progress;
    const isStalled = now - this.#lastProgressAt >= noProgressTimeoutMs;
    this.#isReady = replicas.length === 0 || isStalled;
    if (replicas.length === 0) return ready;
    return { kind: isStalled ? 'stalled' : 'catchingUp', reason: reasonOf(replicas) };
  }
}

function reasonOf(replicas: readonly LaggingReplica[]): string {
  const listed = replicas.slice(0, maxListedReplicas).map(({ name, inSync, minInsyncReplicas }) => {
    return `${name} (${inSync} in sync, min.insync.replicas is ${minInsyncReplicas})`;
  });
  const others = replicas.length > maxListedReplicas ? ` and ${replicas.length - maxListedReplicas} more` : '';
  return `do not stop another broker yet: this broker is still catching up on ${listed.join(', ')}${others}`;
}

export interface LocalReplicas {
  readonly nodeId: number;
  readonly minInsyncReplicas: (topic: string) => number;
  /** Returns undefined if the replica's log directory has failed. */
  readonly logEndOffset: (topic: string, partition: number) => number | undefined;
}

/**
 * Returns the broker's out-of-sync replicas whose partition would be below min.insync.replicas if it lost another ISR
 * member.
 */
export function laggingReplicas({ topics }: MetadataImage, local: LocalReplicas): LaggingReplica[] {
  const lagging: LaggingReplica[] = [];
  for (const topic of topics) {
    let minInsyncReplicas: number | undefined;
    for (const [id, partition] of topic.partitions) {
      if (!isLagging(partition, local.nodeId)) continue;
      const { isr, replicas } = partition;
      minInsyncReplicas ??= local.minInsyncReplicas(topic.name);
      if (isr.length > Math.min(minInsyncReplicas, replicas.length)) continue;
      const logEndOffset = local.logEndOffset(topic.name, id);
      if (logEndOffset === undefined) continue;
      lagging.push({ name: `${topic.name}-${id}`, inSync: isr.length, minInsyncReplicas, logEndOffset });
    }
  }
  return lagging;
}

function isLagging({ replicas, isr, leader, addingReplicas }: PartitionImage, nodeId: number): boolean {
  return leader >= 0 && replicas.includes(nodeId) && !isr.includes(nodeId) && !addingReplicas.includes(nodeId);
}
