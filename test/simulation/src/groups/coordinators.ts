/**
 * Determines a group's actual coordinator from the newest leader epoch in any node's metadata. The invariant checks
 * need this to ignore responses from a former coordinator. As in Kafka, a former coordinator behind a network partition
 * still serves heartbeats and offset fetches from its stale state.
 */
import { coordinatorPartition, offsetsTopic } from '@tidelog/base';
import type { SimCluster } from '../cluster/sim-cluster.ts';

export class Coordinators {
  readonly #cluster: SimCluster;
  readonly #newest = new Map<number, { leader: number; leaderEpoch: number }>();

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
  }

  isCurrent(nodeId: number, groupId: string): boolean {
    let partition = 0;
    for (const node of this.#cluster.nodes) {
      const topic = node.node?.broker?.broker.replicas.image.topics.get(offsetsTopic);
      if (topic === undefined) continue;
      partition = coordinatorPartition(groupId, topic.partitions.size);
      const seen = topic.partitions.get(partition);
      const known = this.#newest.get(partition);
      if (seen === undefined || (known !== undefined && known.leaderEpoch >= seen.leaderEpoch)) continue;
      this.#newest.set(partition, { leader: seen.leader, leaderEpoch: seen.leaderEpoch });
    }
    return this.#newest.get(partition)?.leader === nodeId;
  }

  /** Returns the leader epoch in which the broker has loaded the group, or undefined if it has not. */
  loadedIn(nodeId: number, groupId: string): number | undefined {
    const broker = this.#cluster.nodes.find(({ id }) => id === nodeId)?.node?.broker?.broker;
    const count = broker?.replicas.image.topics.get(offsetsTopic)?.partitions.size;
    if (broker === undefined || count === undefined) return undefined;
    const partition = coordinatorPartition(groupId, count);
    return broker.groups.serves(partition) ? broker.replicas.get(offsetsTopic, partition)?.leaderEpoch : undefined;
  }
}
