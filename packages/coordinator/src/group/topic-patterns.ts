/**
 * Matches subscription regexes with RE2, which runs in linear time for any pattern. Members resend their regex in every
 * full heartbeat and groups re-evaluate it on every topic change, so recently used regexes are kept in an LRU cache.
 * Their matches stay cached until a topic is created or deleted.
 */
import type { RE2JS } from 're2js';
import { compilePattern } from '../pattern.ts';
import type { TopicNames, TopicPatterns } from './core/group-host.ts';

interface Known {
  readonly compiled: RE2JS;
  /** The cached result: `names` are the matches among the topics in `of`. Undefined before the first match. */
  found: { readonly of: readonly string[]; readonly names: readonly string[] } | undefined;
}

/** The maximum number of cached regexes. It is small because a compiled regex can take megabytes. */
const maxKnown = 32;

export class Re2TopicPatterns implements TopicPatterns {
  readonly #known = new Map<string, Known>();
  #source: TopicNames | undefined;
  #names: readonly string[] = [];

  isValid(pattern: string): boolean {
    return this.#knownOf(pattern) !== undefined;
  }

  match(pattern: string, topics: TopicNames): readonly string[] {
    const known = this.#knownOf(pattern);
    if (known === undefined) return [];
    const of = this.#namesOf(topics);
    if (known.found?.of !== of) {
      known.found = { of, names: of.filter((name) => known.compiled.matches(name)).sort() };
    }
    return known.found.names;
  }

  #knownOf(pattern: string): Known | undefined {
    const known = this.#known.get(pattern) ?? knownFrom(compilePattern(pattern));
    if (known === undefined) return undefined;
    // Move the entry to the end of the map, so that the least recently used one is evicted first.
    this.#known.delete(pattern);
    this.#known.set(pattern, known);
    const [oldest] = this.#known.keys();
    if (this.#known.size > maxKnown && oldest !== undefined) this.#known.delete(oldest);
    return known;
  }

  /** Returns all topic names, reusing the previous array if they are unchanged. Most changes affect only partitions. */
  #namesOf(topics: TopicNames): readonly string[] {
    if (topics === this.#source) return this.#names;
    this.#source = topics;
    const names = [...topics.keys()];
    const before = this.#names;
    const isSame = names.length === before.length && names.every((name, i) => name === before[i]);
    return isSame ? before : (this.#names = names);
  }
}

function knownFrom(compiled: RE2JS | undefined): Known | undefined {
  return compiled === undefined ? undefined : { compiled, found: undefined };
}
