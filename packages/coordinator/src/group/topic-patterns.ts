/**
 * Matches subscription regexes against topic names. Members resend their regex in every full heartbeat and groups
 * re-evaluate it on every topic change, so recently used regexes are kept in an LRU cache with their matches. After a
 * change, only the new topics are matched.
 *
 * One heartbeat may spend up to 20 ms on matching. If that is not enough, the next heartbeat resumes the work.
 */
import type { Clock, Millis } from '@tidelog/base';
import { compilePattern, type Pattern } from '../pattern.ts';
import type { TopicNames, TopicPatterns } from './core/group-host.ts';

interface CachedPattern {
  readonly compiled: Pattern;
  /** The topics that `unchecked` and `matches` refer to. */
  topics: ReadonlySet<string>;
  unchecked: string[];
  matches: string[];
}

/** The maximum number of cached regexes. It is small because each entry can refer to every topic. */
const maxCachedPatterns = 32;
const budgetMs: Millis = 20;
/**
 * The minimum matching work per heartbeat, so that matching makes progress even if the time budget is already used up.
 * The unit is the cost of matching the longest allowed text.
 */
const guaranteedWork = 0.1;

export class Re2TopicPatterns implements TopicPatterns {
  readonly #clock: Pick<Clock, 'monotonic'>;
  readonly #cache = new Map<string, CachedPattern>();
  #source: TopicNames | undefined;
  #names: ReadonlySet<string> = new Set();
  #budget = { step: {}, until: 0, work: 0 };

  constructor(clock: Pick<Clock, 'monotonic'>) {
    this.#clock = clock;
  }

  isValid(pattern: string): boolean {
    return this.#lookUp(pattern) !== undefined;
  }

  match(pattern: string, topics: TopicNames, step: object): readonly string[] | undefined {
    const names = this.#namesOf(topics);
    if (this.#budget.step !== step) this.#budget = { step, until: this.#clock.monotonic() + budgetMs, work: 0 };
    else if (!this.#cache.has(pattern) && this.#clock.monotonic() >= this.#budget.until) return undefined;
    const cached = this.#lookUp(pattern);
    if (cached === undefined) return [];
    if (cached.topics !== names) {
      const added = [...names].filter((name) => !cached.topics.has(name));
      cached.unchecked = [...cached.unchecked.filter((name) => names.has(name)), ...added];
      cached.matches = cached.matches.filter((name) => names.has(name));
      cached.topics = names;
    }
    if (cached.unchecked.length > 0) this.#advance(cached);
    return cached.unchecked.length === 0 ? cached.matches : undefined;
  }

  #advance({ compiled, unchecked, matches }: CachedPattern): void {
    const budget = this.#budget;
    while (budget.work < guaranteedWork || this.#clock.monotonic() < budget.until) {
      const name = unchecked.pop();
      if (name === undefined) break;
      if (compiled.matches(name)) matches.push(name);
      budget.work += name.length / compiled.maxTextLength;
    }
    compiled.trim();
    if (unchecked.length === 0) matches.sort();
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

  /** Returns all topic names, reusing the previous set if they are unchanged. Most changes affect only partitions. */
  #namesOf(topics: TopicNames): ReadonlySet<string> {
    if (topics === this.#source) return this.#names;
    this.#source = topics;
    const names = [...topics.keys()];
    const before = this.#names;
    const isSame = names.length === before.size && names.every((name) => before.has(name));
    return isSame ? before : (this.#names = new Set(names));
  }
}

function newCacheEntry(compiled: Pattern | undefined): CachedPattern | undefined {
  return compiled === undefined ? undefined : { compiled, topics: new Set(), unchecked: [], matches: [] };
}
