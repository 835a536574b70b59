/** Manages one fetcher for each leader that this broker follows, like Kafka's ReplicaFetcherManager. */
import type { PeerConnections } from '@tidelog/net';
import { BrokerFetcher, type BrokerFetcherDeps } from './broker-fetcher.ts';
import type { Replica } from './replica.ts';

export class ReplicaFetchers {
  readonly #peers: PeerConnections;
  readonly #deps: BrokerFetcherDeps;
  readonly #byLeader = new Map<number, BrokerFetcher>();
  readonly #byReplica = new Map<Replica, BrokerFetcher>();

  constructor(peers: PeerConnections, deps: BrokerFetcherDeps) {
    this.#peers = peers;
    this.#deps = deps;
  }

  all(): Iterable<BrokerFetcher> {
    return this.#byLeader.values();
  }

  follow(replica: Replica, leaderId: number): void {
    this.unfollow(replica);
    let fetcher = this.#byLeader.get(leaderId);
    if (fetcher === undefined) {
      fetcher = new BrokerFetcher(leaderId, this.#peers.to(leaderId, 'replication'), this.#deps);
      this.#byLeader.set(leaderId, fetcher);
    }
    fetcher.submit({ type: 'followed', replica });
    this.#byReplica.set(replica, fetcher);
  }

  unfollow(replica: Replica): void {
    const fetcher = this.#byReplica.get(replica);
    if (fetcher === undefined) return;
    fetcher.submit({ type: 'unfollowed', replica });
    this.#byReplica.delete(replica);
  }

  /** Closes the fetchers that have no partitions left. Called after a metadata delta has been applied. */
  closeIdle(): void {
    for (const [leaderId, fetcher] of this.#byLeader) {
      if (fetcher.size > 0) continue;
      fetcher.close();
      this.#byLeader.delete(leaderId);
    }
  }

  onReplicated(replica: Replica, logEndOffset: number): void {
    this.#byReplica.get(replica)?.submit({ type: 'replicated', replica, logEndOffset });
  }

  onLogFailed(replica: Replica): void {
    this.#byReplica.get(replica)?.submit({ type: 'appendsLost', replica });
  }

  onBrokerChanged(brokerId: number): void {
    this.#byLeader.get(brokerId)?.submit({ type: 'leaderChanged' });
  }

  close(): void {
    for (const fetcher of this.#byLeader.values()) fetcher.close();
    this.#byLeader.clear();
    this.#byReplica.clear();
  }
}
