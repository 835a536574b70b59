/**
 * Tracks the newest connection of each follower and rejects fetches that arrive on older ones.
 *
 * A follower opens a new connection only after abandoning the previous one, but a delayed request may still arrive on
 * the old one. That request would move the follower's recorded progress backward, and an incremental fetch does not
 * repeat an unchanged offset (KIP-227). The replica would then stay out of the ISR until the next append, which never
 * comes while the ISR is below min.insync.replicas.
 */
import { RejectedRequestError } from '@tidelog/net';

export class FollowerConnections {
  readonly #newest = new Map<number, number>();

  /**
   * Throws, which closes the connection, if the follower has already fetched on a newer connection. If the follower is
   * in fact still using this one, it reconnects.
   */
  admit({ replicaId, connectionId }: { readonly replicaId: number; readonly connectionId: number }): void {
    const newest = this.#newest.get(replicaId) ?? -1;
    if (connectionId > newest) this.#newest.set(replicaId, connectionId);
    if (connectionId >= newest) return;
    throw new RejectedRequestError(
      'outdated',
      `ignoring a delayed fetch from broker ${replicaId}, which has since opened a newer connection`,
    );
  }
}
