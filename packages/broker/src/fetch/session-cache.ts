/**
 * The broker's fetch session cache (KIP-227), bounded in both sessions and partitions. A client that does not fit
 * fetches without a session.
 *
 * A new session can evict one that has been idle for two minutes, or one that is older than two minutes and has lower
 * priority. Followers have priority over consumers, and larger sessions over smaller ones.
 */
import { sumOf, type Millis, type Random } from '@tidelog/base';
import { FetchSession, type SessionOptions } from './fetch-session.ts';

export const sessionEvictionMs: Millis = 120_000;

/**
 * Limits on the number of cached partitions. Clients can list partitions that do not exist, so without these limits a
 * session could grow without bound.
 */
export interface SessionCacheLimits {
  readonly perSession: number;
  readonly total: number;
}

const defaultLimits: SessionCacheLimits = { perSession: 100_000, total: 500_000 };

export class SessionCache {
  readonly #slots: () => number;
  readonly #limits: SessionCacheLimits;
  readonly #random: Random;
  readonly #sessions = new Map<number, FetchSession>();
  #evictions = 0;

  constructor(slots: () => number, random: Random, limits: SessionCacheLimits = defaultLimits) {
    this.#slots = slots;
    this.#limits = limits;
    this.#random = random;
  }

  get size(): number {
    return this.#sessions.size;
  }

  get evictions(): number {
    return this.#evictions;
  }

  /** The total number of partitions in all sessions. */
  get partitions(): number {
    return sumOf(this.#sessions.values(), (session) => session.size);
  }

  /** Returns the number of sessions in use. An abandoned session stays in the cache until its slot is needed. */
  countActive(now: Millis): number {
    let count = 0;
    for (const { lastUsedMs } of this.#sessions.values()) if (now - lastUsedMs <= sessionEvictionMs) count++;
    return count;
  }

  get(id: number): FetchSession | undefined {
    return this.#sessions.get(id);
  }

  /** Returns true if the session, or the cache as a whole, exceeds its partition limit. */
  isOverfull(session: FetchSession): boolean {
    return session.size > this.#limits.perSession || this.partitions > this.#limits.total;
  }

  /** Creates a session for `size` partitions, evicting others if allowed. Returns undefined if there is no space. */
  create(size: number, options: Omit<SessionOptions, 'id'>): FetchSession | undefined {
    const { perSession, total } = this.#limits;
    if (size > perSession) return undefined;
    while (this.partitions + size > total) if (!this.#evictFor(size, options)) return undefined;
    if (this.#sessions.size >= this.#slots() && !this.#evictFor(size, options)) return undefined;
    let id = 0;
    while (id === 0 || this.#sessions.has(id)) id = this.#random.below(0x7fffffff);
    const session = new FetchSession({ ...options, id });
    this.#sessions.set(id, session);
    return session;
  }

  remove(session: FetchSession): void {
    if (this.#sessions.get(session.id) !== session) return;
    this.#sessions.delete(session.id);
    session.close();
  }

  #evictFor(size: number, { isFollower, now }: Omit<SessionOptions, 'id'>): boolean {
    const newcomer = { isFollower, size };
    let victim: FetchSession | undefined;
    for (const session of this.#sessions.values()) {
      // Do not evict a session that has a waiting fetch, except to replace a consumer's session with a follower's. The
      // exception is needed because idle consumers almost always have a waiting fetch.
      if (session.waiting !== undefined && (session.isFollower || !isFollower)) continue;
      const isStale = now - session.lastUsedMs > sessionEvictionMs;
      const isOutranked = now - session.createdMs > sessionEvictionMs && hasLowerPriority(session, newcomer);
      if (!isStale && !isOutranked) continue;
      if (victim === undefined || hasLowerPriority(session, victim)) victim = session;
    }
    victim?.waiting?.forceComplete();
    // If the fetch is still waiting, it is reading from disk, so do not evict its session. The follower that needs a
    // session tries again with its next fetch.
    if (victim === undefined || victim.waiting !== undefined) return false;
    this.remove(victim);
    this.#evictions++;
    return true;
  }
}

interface Priority {
  readonly isFollower: boolean;
  readonly size: number;
}

function hasLowerPriority(a: Priority, b: Priority): boolean {
  return a.isFollower === b.isFollower ? a.size < b.size : b.isFollower;
}
