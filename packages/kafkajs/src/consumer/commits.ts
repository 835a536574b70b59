/**
 * Auto-commits offsets after each batch. Also commits within a batch when `autoCommitInterval` or `autoCommitThreshold`
 * is reached.
 */
import type { Consumer } from '@tidelog/client';
import type { Offsets, TopicOffsets } from '../producer/transaction.ts';
import { withKafkaJSErrors } from '../translate-error.ts';
import type { ConsumerRunConfig } from './consumer-config.ts';

export class Commits {
  readonly #consumer: Consumer;
  readonly #config: ConsumerRunConfig;
  #resolved = 0;
  #lastAt = Date.now();
  #state: 'idle' | 'committing' | 'again' = 'idle';

  constructor(consumer: Consumer, config: ConsumerRunConfig) {
    this.#consumer = consumer;
    this.#config = config;
  }

  /** Counts processed messages and starts a commit if one is due. */
  resolved(count: number): void {
    this.#resolved += count;
    if (this.#config.autoCommit !== false && this.#isDue) this.soon();
  }

  /** Starts a commit in the background. If a commit is already in flight, the new one starts after it. */
  soon(): void {
    if (this.#config.autoCommit === false) return;
    if (this.#state !== 'idle') {
      this.#state = 'again';
      return;
    }
    this.#state = 'committing';
    void this.#commitQuietly();
  }

  async ifNecessary(): Promise<void> {
    if (this.#isDue) await withKafkaJSErrors(() => this.#commit());
  }

  /** Returns the offsets that are processed but not yet committed. */
  uncommitted(): Offsets {
    const topics = new Map<string, TopicOffsets>();
    for (const { topic, partition, offset } of this.#consumer.uncommittedOffsets()) {
      const one = topics.get(topic) ?? { topic, partitions: [] };
      one.partitions.push({ partition, offset: String(offset) });
      topics.set(topic, one);
    }
    return { topics: [...topics.values()] };
  }

  get #isDue(): boolean {
    const { autoCommitInterval: interval, autoCommitThreshold: threshold } = this.#config;
    if (threshold && this.#resolved >= threshold) return true;
    return Boolean(interval) && Date.now() >= this.#lastAt + (interval ?? 0);
  }

  /** Commits and ignores a failure. After a rebalance, the new owner resumes from the last successful commit. */
  async #commitQuietly(): Promise<void> {
    await this.#commit().catch(() => undefined);
    const again = this.#state === 'again';
    this.#state = 'idle';
    if (again) this.soon();
  }

  async #commit(): Promise<void> {
    this.#resolved = 0;
    this.#lastAt = Date.now();
    await this.#consumer.commit();
  }
}
