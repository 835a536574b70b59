/**
 * Remembers the topics that got fewer than three replicas by default in a cluster that may still be starting. Such a
 * cluster cannot be told from a small one until its third broker joins. The list is not replicated, so after a
 * controller failover only `tidelog doctor` reports those topics.
 */
import type { Millis, Uuid } from '@tidelog/base';

/** A broker that joins later than this after a topic's creation grows the cluster, which changes no topic. */
export const lateBrokerMs: Millis = 3_600_000;

export interface EarlyTopic {
  readonly topicId: Uuid;
  readonly replicas: number;
  /** True if the controller has given the topic a min.insync.replicas that suits only its few replicas. */
  readonly hasMinIsrOverride: boolean;
  readonly createdAt: Millis;
}

export class EarlyTopics {
  /** In the order of their creation. */
  readonly #topics = new Map<Uuid, EarlyTopic>();

  add(topic: EarlyTopic): void {
    this.#expire(topic.createdAt);
    this.#topics.set(topic.topicId, topic);
  }

  /** Records that an operator has set the topic's min.insync.replicas, which then stays as it is. */
  onMinIsrSet(topicId: Uuid): void {
    const topic = this.#topics.get(topicId);
    if (topic !== undefined) this.#topics.set(topicId, { ...topic, hasMinIsrOverride: false });
  }

  /** Returns the recent topics, and forgets them. */
  take(now: Millis): EarlyTopic[] {
    this.#expire(now);
    const topics = [...this.#topics.values()];
    this.#topics.clear();
    return topics;
  }

  #expire(now: Millis): void {
    for (const topic of this.#topics.values()) {
      if (now - topic.createdAt <= lateBrokerMs) return;
      this.#topics.delete(topic.topicId);
    }
  }
}
