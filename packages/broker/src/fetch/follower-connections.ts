/**
 * Tracks the newest connection of each follower and rejects fetches that arrive on older connections.
 *
 * A follower opens a new connection only after abandoning the previous one, but a delayed request may still arrive on
 * the old connection. That request would move the follower's recorded offset backward. Later fetches would not correct
 * it, because an incremental fetch omits unchanged offsets (KIP-227). The replica would then stay out of the ISR until
 * the next append, and that append never comes if the ISR is below min.insync.replicas.
 */
import { RejectedRequestError } from '@tidelog/net';

export class FollowerConnections {
  readonly #newest = new Map<number, number>();

  /**
   * Throws if the follower has already fetched on a newer connection. The error closes this connection, so a follower
   * that is in fact still using it will reconnect.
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
