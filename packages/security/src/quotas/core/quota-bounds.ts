/**
 * Which bound applies to a client, of those for users, for client ids and for both together. The most specific one
 * wins, in Kafka's order, and says whose use counts together ("other": who has none of his own):
 *
 *   user and client id, user and other client id, user,
 *   other user and client id, other user and other client id, other user,
 *   client id, other client id
 */

/** Null is any other, undefined that it does not matter. */
type Part = string | null | undefined;

export interface QuotaClient {
  readonly user: string;
  readonly clientId: string;
}

export interface BoundedEntity {
  readonly user: Part;
  readonly clientId: Part;
}

export interface Bound {
  readonly perSecond: number;
  /** Whose use counts together: all of the user's, all of the client id's, or what has both. */
  readonly user: string | undefined;
  readonly clientId: string | undefined;
}

export class QuotaBounds {
  /** By user, then by client id. */
  readonly #byUser = new Map<Part, Map<Part, number>>();

  get isEmpty(): boolean {
    return this.#byUser.size === 0;
  }

  /** Whether that is another bound than before. */
  set({ user, clientId }: BoundedEntity, perSecond: number | undefined): boolean {
    const ofUser = this.#byUser.get(user) ?? new Map<Part, number>();
    if (ofUser.get(clientId) === perSecond) return false;
    if (perSecond === undefined) ofUser.delete(clientId);
    else ofUser.set(clientId, perSecond);
    if (ofUser.size === 0) this.#byUser.delete(user);
    else this.#byUser.set(user, ofUser);
    return true;
  }

  of({ user, clientId }: QuotaClient): Bound | undefined {
    return (
      this.#ofUser(user, user, clientId) ??
      this.#ofUser(null, user, clientId) ??
      this.#ofUser(undefined, undefined, clientId)
    );
  }

  #ofUser(part: Part, user: string | undefined, clientId: string): Bound | undefined {
    const ofUser = this.#byUser.get(part);
    if (ofUser === undefined) return undefined;
    const ofBoth = ofUser.get(clientId) ?? ofUser.get(null);
    if (ofBoth !== undefined) return { perSecond: ofBoth, user, clientId };
    const perSecond = ofUser.get(undefined);
    return perSecond === undefined ? undefined : { perSecond, user, clientId: undefined };
  }
}
