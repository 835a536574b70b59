/** The topics that a consumer wants: names as they are, patterns against what the cluster has. */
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

  /** New topics may match: all there are have to be looked at from time to time. */
  get hasPatterns(): boolean {
    return this.#patterns.length > 0;
  }

  /** The names that were given as such. */
  get named(): readonly string[] {
    return [...this.#typed.keys()];
  }

  /** What is wanted of what there is; internal topics only by name. */
  topicsOf({ metadata }: Cluster): string[] {
    const matching = [...metadata.image.topics.values()].filter(({ name, isInternal }) => {
      // A pattern with the flag `g` or `y` remembers where it stopped.
      return !isInternal && this.#patterns.some((pattern) => name.search(pattern) >= 0);
    });
    // What is not looked at is forgotten, and would match no more.
    for (const { name } of matching) metadata.topic(name);
    return [...new Set([...this.named, ...matching.map(({ name }) => name)])].sort();
  }

  /** The topic with its serdes; one that a pattern found has bytes. */
  typed(name: string): AnyTopic {
    return this.#typed.get(name) ?? topic(name);
  }
}
