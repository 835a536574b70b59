/**
 * Over which connection each follower fetches. A follower opens one only when it has given up the last, and a request
 * that was held up in that one may still arrive. It would set the follower's progress back, and in a session a follower
 * does not repeat where it stands (KIP-227): the replica would stay out of the ISR until the next append, and below
 * min.insync.replicas there is none.
 */
import { RejectedRequestError } from '@tidelog/net';

export class FollowerConnections {
  readonly #newest = new Map<number, number>();

  /** Closes a connection that is older than the follower's newest. A follower that does use it opens another. */
  admit({ replicaId, connectionId }: { readonly replicaId: number; readonly connectionId: number }): void {
    const newest = this.#newest.get(replicaId) ?? -1;
    if (connectionId > newest) this.#newest.set(replicaId, connectionId);
    if (connectionId >= newest) return;
    throw new RejectedRequestError('outdated', `broker ${replicaId} fetches over a newer connection by now`);
  }
}
