/**
 * The last stable offset always moves on: once everything has healed, no transaction holds back readers for longer than
 * it may take, and the time that its end takes.
 */
import type { Replica } from '@tidelog/broker';
import type { Millis } from '@tidelog/core';
import type { SimCluster } from '../../cluster/sim-cluster.ts';
import { offsetsTopic } from '../../groups/group-settings.ts';
import { Violation } from '../../violation.ts';
import { copiesTopic, ledgerTopic, mostUnstableMs } from '../transaction-settings.ts';

const lookEveryMs: Millis = 500;
const topics = new Set([ledgerTopic, copiesTopic, offsetsTopic]);

export class StableOffsets {
  readonly #cluster: SimCluster;
  /** Where readers are held back, by partition, and since when. */
  readonly #heldBack = new Map<string, { readonly at: number; readonly since: Millis }>();

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
  }

  watch(): void {
    this.#cluster.scheduler.after(lookEveryMs, undefined, 'look', () => {
      this.#look();
      this.watch();
    });
  }

  /** Nothing holds back a reader anywhere. */
  areAtTheEnd(): boolean {
    return this.#leaders().every(({ lastStableOffset, logEndOffset }) => lastStableOffset === logEndOffset);
  }

  describe(): string {
    const open = this.#leaders().filter(({ lastStableOffset, logEndOffset }) => lastStableOffset < logEndOffset);
    const partitions = open.map(({ topic, partition, lastStableOffset, logEndOffset }) => {
      return `${topic}-${partition} is stable up to ${lastStableOffset} of ${logEndOffset}`;
    });
    return partitions.join(', ') || 'all is stable';
  }

  #look(): void {
    const { now } = this.#cluster.scheduler;
    for (const { topic, partition, lastStableOffset: at, highWatermark } of this.#leaders()) {
      const name = `${topic}-${partition}`;
      const before = this.#heldBack.get(name);
      if (at >= highWatermark) this.#heldBack.delete(name);
      else if (before?.at !== at) this.#heldBack.set(name, { at, since: now });
      else if (now - before.since > mostUnstableMs) {
        const seconds = Math.round((now - before.since) / 1000);
        const detail = `${name} is stable up to ${at} for ${seconds} s, and committed up to ${highWatermark}`;
        throw new Violation('the last stable offset is stuck', detail);
      }
    }
  }

  #leaders(): Replica[] {
    const replicas = this.#cluster.upNodes.flatMap(({ node }) => [...(node?.broker?.broker.replicas.all() ?? [])]);
    return replicas.filter(({ topic, role }) => role === 'leader' && topics.has(topic));
  }
}
