/**
 * Caches authorization decisions by principal, host, action and resource name. It uses nested maps because four lookups
 * are faster than building one string key.
 */
import type { AclImage } from '@tidelog/metadata';

/**
 * The maximum number of cached decisions. It limits the cache to a few megabytes, even if a client keeps sending new
 * resource names.
 */
const maxDecisions = 10_000;
/**
 * Decisions for longer resource names are not cached, to bound the cache's memory. The limit covers all topic names,
 * but group and transactional IDs can reach 32 KiB.
 */
const nameMaxLength = 249;

export class DecisionCache<Decision> {
  readonly #byPrincipal = new Map<string, Map<string, Map<number, Map<string, Decision>>>>();
  #size = 0;

  /** Returns the cached decision, if any. `action` encodes the operation and the resource type. */
  get({ principal, host }: Requester, action: number, name: string): Decision | undefined {
    return this.#byPrincipal.get(principal)?.get(host)?.get(action)?.get(name);
  }

  set({ principal, host }: Requester, action: number, name: string, decision: Decision): void {
    if (name.length > nameMaxLength) return;
    if (this.#size >= maxDecisions) this.clear();
    this.#size++;
    const byHost = childOf(this.#byPrincipal, principal);
    const byAction = childOf(byHost, host);
    childOf(byAction, action).set(name, decision);
  }

  clear(): void {
    if (this.#size === 0) return;
    this.#size = 0;
    this.#byPrincipal.clear();
  }
}

function childOf<K, L, V>(parent: Map<K, Map<L, V>>, key: K): Map<L, V> {
  const known = parent.get(key);
  if (known !== undefined) return known;
  const created = new Map<L, V>();
  parent.set(key, created);
  return created;
}

/** The principal and client address of a request. */
export interface Requester {
  /** For example `User:alice`. */
  readonly principal: string;
  /** The client address, normalized by `canonicalHost`. */
  readonly host: string;
}

export interface Decision {
  readonly isAllowed: boolean;
  /** The ACL that determined the result, or undefined if none matched. */
  readonly acl: AclImage | undefined;
}
