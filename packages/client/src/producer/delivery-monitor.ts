/** Reports records that a producer cannot deliver. It polls the buffer, so that a record costs nothing. */
import { errorMessage, type Millis } from '@tidelog/base';
import type { Cluster } from '../cluster/cluster.ts';
import { blockedText, unresponsiveAfterMs, type ProblemList } from '../problem-list.ts';
import type { Accumulator } from './core/accumulator.ts';
import type { PartitionQueue } from './core/partition-queue.ts';

interface DeliveryMonitorOptions {
  readonly cluster: Cluster;
  readonly problems: ProblemList;
  readonly accumulator: Accumulator;
  readonly lingerMs: Millis;
  /** Describes the topics whose records have waited since `time` to enter a batch. */
  readonly blockedAppenders: (time: Millis) => string[];
}

const sendingTo = (name: string): string => `Sending to ${name}`;

export class DeliveryMonitor {
  readonly #options: DeliveryMonitorOptions;
  readonly #deliveredAt = new WeakMap<PartitionQueue, Millis>();
  /** When each broker last acknowledged a batch or accepted a part of an upload. */
  readonly #progressAt = new Map<number, Millis>();
  readonly #describe = (now: Millis): string[] => this.#problemsAt(now);

  constructor(options: DeliveryMonitorOptions) {
    this.#options = options;
  }

  /** Must be called when an idle producer accepts a record. */
  onBusy(): void {
    this.#options.problems.watch(this, this.#describe);
  }

  onProgress(nodeId: number): void {
    this.#progressAt.set(nodeId, this.#options.cluster.world.clock.monotonic());
  }

  onDelivered(queue: PartitionQueue): void {
    this.#deliveredAt.set(queue, this.#options.cluster.world.clock.monotonic());
    this.#options.problems.onSucceeded(sendingTo(queue.topic));
  }

  /** Keeps a topic reported between a record that has failed and the application's next attempt. */
  onFailed(topic: string, error: Error, startedAt: Millis): void {
    this.#options.problems.onCallFailed(sendingTo(topic), error, startedAt);
  }

  #problemsAt(now: Millis): string[] {
    const { accumulator, problems, blockedAppenders } = this.#options;
    if (accumulator.isEmpty && accumulator.waitingBytes === 0) problems.delete(this);
    const time = now - unresponsiveAfterMs;
    const byTopic = new Map<string, string>();
    for (const queue of accumulator.activeQueues) {
      const reason = byTopic.has(queue.topic) ? undefined : this.#whyBlocked(queue, time);
      if (reason !== undefined) byTopic.set(queue.topic, blockedText(sendingTo(queue.topic), reason));
    }
    return [...byTopic.values(), ...blockedAppenders(time)];
  }

  /** A partition that only waits for the others on a slow link is not blocked. */
  #whyBlocked(queue: PartitionQueue, time: Millis): string | undefined {
    const { cluster, lingerMs } = this.#options;
    const { topic, partition, oldest } = queue;
    if (oldest === undefined) return undefined;
    if (Math.max(oldest.createdAt + lingerMs, this.#deliveredAt.get(queue) ?? -Infinity) > time) return undefined;
    if (oldest.failure !== undefined) return errorMessage(oldest.failure);
    const leader = cluster.metadata.image.leaderOf(topic, partition);
    if (leader === undefined) return `no leader was found for ${topic}-${partition}`;
    if ((this.#progressAt.get(leader.nodeId) ?? -Infinity) > time) return undefined;
    return `no acknowledgment from broker ${leader.nodeId}, the leader of ${topic}-${partition}`;
  }
}
