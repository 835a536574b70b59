/** A consumer's subscription: explicit topic names, and patterns matched against the cluster metadata. */
import type { Cluster } from '../cluster/cluster.ts';
import { topic, type TypedTopic } from '../serde/topic.ts';
import type { TopicSelector } from './options.ts';

type AnyTopic = TypedTopic<unknown, unknown>;

export class Subscription {
  readonly #typed = new Map<string, AnyTopic>();
  readonly #patterns: readonly RegExp[];

  constructor(choices: readonly TopicSelector[]) {
    this.#patterns = choices.filter((choice) => choice instanceof RegExp);
    for (const choice of choices) {
      if (typeof choice === 'string') this.#typed.set(choice, topic(choice));
      else if (!(choice instanceof RegExp)) this.#typed.set(choice.name, choice);
    }
  }

  /** True if the subscription has patterns, which requires periodically fetching metadata for all topics. */
  get hasPatterns(): boolean {
    return this.#patterns.length > 0;
  }

  /** The topics that were subscribed to by name. */
  get named(): readonly string[] {
    return [...this.#typed.keys()];
  }

  /** Returns the named topics and the existing topics that match a pattern. Patterns skip internal topics. */
  topicsOf({ metadata }: Cluster): string[] {
    const matching = [...metadata.image.topics.values()].filter(({ name, isInternal }) => {
      // Use `search`, because `test` is stateful for patterns with the `g` or `y` flag.
      return !isInternal && this.#patterns.some((pattern) => name.search(pattern) >= 0);
    });
    // Mark the topics as in use. Otherwise the cache would evict them and they would stop matching.
    for (const { name } of matching) metadata.topic(name);
    return [...new Set([...this.named, ...matching.map(({ name }) => name)])].sort();
  }

  /** Returns the topic with its serdes. Topics matched by a pattern use raw bytes. */
  typed(name: string): AnyTopic {
    return this.#typed.get(name) ?? topic(name);
  }
}
