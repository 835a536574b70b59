/**
 * Detects hanging transactions. After all faults have healed, no transaction may block the last stable offset for
 * longer than the transaction timeout plus the time needed to abort it.
 */
import type { Replica } from '@tidelog/broker';
import { offsetsTopic, type Millis } from '@tidelog/base';
import type { SimCluster } from '../../cluster/sim-cluster.ts';
import { Violation } from '../../violation.ts';
import { copiesTopic, ledgerTopic, maxBlockedMs, tableTopic, windowTopic } from '../transaction-settings.ts';

const pollIntervalMs: Millis = 500;
const topics = new Set([ledgerTopic, copiesTopic, tableTopic, windowTopic, offsetsTopic]);

export class StableOffsets {
  readonly #cluster: SimCluster;
  /** For each blocked partition, its last stable offset and the time since which it has been blocked. */
  readonly #blocked = new Map<string, { readonly at: number; readonly since: Millis }>();

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
  }

  watch(): void {
    this.#cluster.scheduler.after(pollIntervalMs, undefined, 'poll', () => {
      this.#poll();
      this.watch();
    });
  }

  /** Returns true if the last stable offset equals the log end offset on every leader. */
  areAtLogEnd(): boolean {
    return this.#leaders().every(({ lastStableOffset, logEndOffset }) => lastStableOffset === logEndOffset);
  }

  describe(): string {
    const open = this.#leaders().filter(({ lastStableOffset, logEndOffset }) => lastStableOffset < logEndOffset);
    const partitions = open.map(({ topic, partition, lastStableOffset, logEndOffset }) => {
      return `${topic}-${partition} has last stable offset ${lastStableOffset} and log end offset ${logEndOffset}`;
    });
    return partitions.join(', ') || 'no open transactions';
  }

  #poll(): void {
    const { now } = this.#cluster.scheduler;
    for (const { topic, partition, lastStableOffset: at, highWatermark } of this.#leaders()) {
      const name = `${topic}-${partition}`;
      const before = this.#blocked.get(name);
      if (at >= highWatermark) this.#blocked.delete(name);
      else if (before?.at !== at) this.#blocked.set(name, { at, since: now });
      else if (now - before.since > maxBlockedMs) {
        const seconds = Math.round((now - before.since) / 1000);
        const detail = `${name}: stuck at offset ${at} for ${seconds} s, with high watermark ${highWatermark}`;
        throw new Violation('last stable offset stuck', detail);
      }
    }
  }

  #leaders(): Replica[] {
    const replicas = this.#cluster.upNodes.flatMap(({ node }) => [...(node?.broker?.broker.replicas.all() ?? [])]);
    return replicas.filter(({ topic, role }) => role === 'leader' && topics.has(topic));
  }
}
