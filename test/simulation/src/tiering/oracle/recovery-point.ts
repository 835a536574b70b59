/**
 * Tracks the recovery points that the nodes report, and what had been committed by then. A restore must return all of
 * that, whenever the disks are lost afterward.
 *
 * A new leader can only estimate how far its predecessor had uploaded. A recovery point therefore counts only if it is
 * later than the election of the leader that reports it.
 */
import type { Replica } from '@tidelog/broker';
import type { Millis } from '@tidelog/core';
import type { SimCluster } from '../../cluster/sim-cluster.ts';
import type { SimNode } from '../../cluster/sim-node.ts';
import { quorumLeader } from '../../cluster/voters.ts';
import { partitionKey } from '../../oracle/partition-key.ts';

/** The offsets of one partition at a moment in virtual time. */
export interface Progress {
  readonly time: Millis;
  readonly highWatermark: number;
  readonly lastStableOffset: number;
}

interface PartitionProgress {
  readonly createdAt: Millis;
  leaderEpoch: number;
  /** The samples of the current leader that are later than its recovery point. */
  samples: Progress[];
  backedUp: Progress | undefined;
}

/** Covers the drift of a node's clock. */
const maxClockRate = 1.002;
/** A quorum leader that has lasted this long is the active controller. */
const activationMs: Millis = 4000;

export class RecoveryPoint {
  readonly #cluster: SimCluster;
  readonly #partitions = new Map<string, PartitionProgress>();
  #controller = { epoch: -1, since: 0 };
  /** The time of the newest metadata that is known to be in the bucket. */
  #metadataTime: Millis = -Infinity;

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
  }

  /** The time before which all metadata and all committed records are in the bucket. */
  get time(): Millis {
    const times = Array.from(this.#cluster.views.all(), ({ topicId, partition }) => {
      return this.#partitions.get(`${topicId}-${partition}`)?.backedUp?.time ?? -Infinity;
    });
    return Math.min(this.#metadataTime, ...times);
  }

  poll(): void {
    const { allNodes, scheduler } = this.#cluster;
    for (const node of allNodes) {
      const time = scheduler.now - (node.node?.backup?.recoveryPointAgeMs() ?? Infinity) * maxClockRate;
      if (node === quorumLeader(this.#cluster)) this.#onController(node, time);
      for (const replica of node.node?.broker?.broker.replicas.all() ?? []) {
        if (replica.role === 'leader') this.#onLeader(replica, time);
      }
    }
  }

  /** Returns what a restore must contain, by partition key, or undefined if there is nothing to restore from yet. */
  promised(): ReadonlyMap<string, Progress | undefined> | undefined {
    if (this.#metadataTime < 0) return undefined;
    const known = [...this.#partitions].filter(([, { createdAt }]) => createdAt <= this.#metadataTime);
    return new Map(known.map(([key, { backedUp }]) => [key, backedUp]));
  }

  #onController({ node }: SimNode, time: Millis): void {
    const epoch = node?.raft.state().leaderEpoch ?? -1;
    if (epoch !== this.#controller.epoch) this.#controller = { epoch, since: this.#cluster.scheduler.now };
    else if (time > this.#controller.since + activationMs) this.#metadataTime = time;
  }

  #onLeader(leader: Replica, recoveryPoint: Millis): void {
    const { now } = this.#cluster.scheduler;
    const { leaderEpoch, highWatermark, lastStableOffset } = leader;
    const key = partitionKey(leader);
    const known = this.#partitions.get(key) ?? { createdAt: now, leaderEpoch, samples: [], backedUp: undefined };
    this.#partitions.set(key, known);
    if (leaderEpoch < known.leaderEpoch) return;
    if (leaderEpoch > known.leaderEpoch) Object.assign(known, { leaderEpoch, samples: [] });
    known.samples.push({ time: now, highWatermark, lastStableOffset });
    const covered = known.samples
      .splice(0, known.samples.findLastIndex(({ time }) => time <= recoveryPoint) + 1)
      .at(-1);
    if (covered !== undefined && covered.highWatermark >= (known.backedUp?.highWatermark ?? 0))
      known.backedUp = covered;
  }
}
