/**
 * Matches subscription regexes with RE2, which runs in linear time for any pattern. Members resend their regex in every
 * full heartbeat and groups re-evaluate it on every topic change, so recently used regexes are kept in an LRU cache.
 * Their matches stay cached until a topic is created or deleted.
 */
import type { RE2JS } from 're2js';
import { compilePattern } from '../pattern.ts';
import type { TopicNames, TopicPatterns } from './core/group-host.ts';

interface CachedPattern {
  readonly compiled: RE2JS;
  /** The cached result: `names` are the matches among the topics in `of`. Undefined before the first match. */
  found: { readonly of: readonly string[]; readonly names: readonly string[] } | undefined;
}

/** The maximum number of cached regexes. It is small because a compiled regex can take megabytes. */
const maxCachedPatterns = 32;

export class Re2TopicPatterns implements TopicPatterns {
  readonly #cache = new Map<string, CachedPattern>();
  #source: TopicNames | undefined;
  #names: readonly string[] = [];

  isValid(pattern: string): boolean {
    return this.#lookUp(pattern) !== undefined;
  }

  match(pattern: string, topics: TopicNames): readonly string[] {
    const cached = this.#lookUp(pattern);
    if (cached === undefined) return [];
    const of = this.#namesOf(topics);
    if (cached.found?.of !== of) {
      cached.found = { of, names: of.filter((name) => cached.compiled.matches(name)).sort() };
    }
    return cached.found.names;
  }

  #lookUp(pattern: string): CachedPattern | undefined {
    const cached = this.#cache.get(pattern) ?? newCacheEntry(compilePattern(pattern));
    if (cached === undefined) return undefined;
    // Move the entry to the end of the map, so that the least recently used one is evicted first.
    this.#cache.delete(pattern);
    this.#cache.set(pattern, cached);
    const [oldest] = this.#cache.keys();
    if (this.#cache.size > maxCachedPatterns && oldest !== undefined) this.#cache.delete(oldest);
    return cached;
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

function newCacheEntry(compiled: RE2JS | undefined): CachedPattern | undefined {
  return compiled === undefined ? undefined : { compiled, found: undefined };
}
