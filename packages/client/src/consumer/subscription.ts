/** A consumer's subscription: explicit topic names, and patterns matched against the cluster metadata. */
import type { Cluster } from '../cluster/cluster.ts';
import { topic, type TypedTopic } from '../serde/topic.ts';
import type { Assignment } from './core/assignment.ts';
import type { TopicSelector } from './options.ts';

type AnyTopic = TypedTopic<unknown, unknown>;

export class Subscription {
  /** Also keeps the serdes of removed topics, which stay assigned until the next rebalance. */
  readonly #typed = new Map<string, AnyTopic>();
  #named: ReadonlySet<string> = new Set();
  #patterns: readonly RegExp[] = [];

  constructor(choices: readonly TopicSelector[]) {
    this.replace(choices);
  }

  replace(choices: readonly TopicSelector[]): void {
    const named = choices.flatMap((one) => (one instanceof RegExp ? [] : [typeof one === 'string' ? topic(one) : one]));
    for (const one of named) this.#typed.set(one.name, one);
    this.#named = new Set(named.map(({ name }) => name));
    this.#patterns = choices.filter((choice) => choice instanceof RegExp);
  }

  /** Drops the serdes of the removed topics that the metadata no longer has, unless they are still assigned. */
  forgetDeleted({ metadata }: Cluster, assignment: Assignment): void {
    for (const name of this.#typed.keys())
      if (!this.has(name) && !assignment.has(name) && !metadata.image.topics.has(name)) this.#typed.delete(name);
  }

  /** Returns true if the topic is subscribed to by name or matches a pattern. */
  has(name: string): boolean {
    return this.#named.has(name) || this.#matches(name);
  }

  /** True if the subscription has patterns, which requires periodically fetching metadata for all topics. */
  get hasPatterns(): boolean {
    return this.#patterns.length > 0;
  }

  /** The topics that were subscribed to by name. */
  get named(): readonly string[] {
    return [...this.#named];
  }

  /** Returns the named topics and the existing topics that match a pattern. Patterns skip internal topics. */
  topicsOf({ metadata }: Cluster): string[] {
    const matching = [...metadata.image.topics.values()].filter((one) => !one.isInternal && this.#matches(one.name));
    // Mark the topics as in use. Otherwise the cache would evict them and they would stop matching.
    for (const { name } of matching) metadata.topic(name);
    return [...new Set([...this.named, ...matching.map(({ name }) => name)])].sort();
  }

  /** Returns the topic with its serdes. Topics matched by a pattern use raw bytes. */
  typed(name: string): AnyTopic {
    return this.#typed.get(name) ?? topic(name);
  }

  #matches(name: string): boolean {
    // Use `search`, because `test` is stateful for patterns with the `g` or `y` flag.
    return this.#patterns.some((pattern) => name.search(pattern) >= 0);
  }
}
