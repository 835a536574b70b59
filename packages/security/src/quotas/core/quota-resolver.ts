/**
 * Resolves the quota that applies to a client. The most specific entity wins and determines which clients share the
 * quota. The order of precedence is Kafka's:
 *
 *   user and client ID, user and default client ID, user,
 *   default user and client ID, default user and default client ID, default user,
 *   client ID, default client ID
 */

/** A user or client ID in a quota entity. Null means the default entity, and undefined means not specified. */
type EntityName = string | null | undefined;

export interface QuotaClient {
  readonly user: string;
  readonly clientId: string;
}

export interface ClientEntity {
  readonly user: EntityName;
  readonly clientId: EntityName;
}

export interface ResolvedQuota {
  readonly perSecond: number;
  /** The quota is shared by all clients with this user and `clientId`. An undefined field matches any value. */
  readonly user: string | undefined;
  readonly clientId: string | undefined;
}

export class QuotaResolver {
  /** Quotas per second, keyed by user and then by client ID. */
  readonly #byUser = new Map<EntityName, Map<EntityName, number>>();

  get isEmpty(): boolean {
    return this.#byUser.size === 0;
  }

  /** Sets the entity's quota, or removes it if `perSecond` is undefined. Returns whether the quota changed. */
  set({ user, clientId }: ClientEntity, perSecond: number | undefined): boolean {
    const ofUser = this.#byUser.get(user) ?? new Map<EntityName, number>();
    if (ofUser.get(clientId) === perSecond) return false;
    if (perSecond === undefined) ofUser.delete(clientId);
    else ofUser.set(clientId, perSecond);
    if (ofUser.size === 0) this.#byUser.delete(user);
    else this.#byUser.set(user, ofUser);
    return true;
  }

  of({ user, clientId }: QuotaClient): ResolvedQuota | undefined {
    return (
      this.#ofUser(user, user, clientId) ??
      this.#ofUser(null, user, clientId) ??
      this.#ofUser(undefined, undefined, clientId)
    );
  }

  #ofUser(part: EntityName, user: string | undefined, clientId: string): ResolvedQuota | undefined {
    const ofUser = this.#byUser.get(part);
    if (ofUser === undefined) return undefined;
    const ofBoth = ofUser.get(clientId) ?? ofUser.get(null);
    if (ofBoth !== undefined) return { perSecond: ofBoth, user, clientId };
    const perSecond = ofUser.get(undefined);
    return perSecond === undefined ? undefined : { perSecond, user, clientId: undefined };
  }
}
