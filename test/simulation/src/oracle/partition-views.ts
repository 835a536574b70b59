/**
 * Tracks the newest state of each partition that any node may have acted on. The state comes from the nodes' metadata
 * images and from the AlterPartition responses that leaders received. This module also counts elections of eligible
 * leader replicas (KIP-966).
 */
import type { Replica } from '@tidelog/broker';
import { hasDirectory, type MetadataImage, type PartitionImage } from '@tidelog/metadata';
import type { ClusterState } from '../cluster/cluster-state.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import { Violation } from '../violation.ts';
import { partitionKey } from './partition-key.ts';
import { ReplacedLogs } from './replaced-logs.ts';

export interface PartitionView {
  readonly topicId: string;
  readonly partition: number;
  readonly partitionEpoch: number;
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  /**
   * The eligible leader replicas (ELR). If no ISR member is available, the controller elects one of these, or else one
   * from `lastKnown`.
   */
  readonly elr: readonly number[];
  readonly lastKnown: readonly number[];
  /** The replicas that the leader has proposed to add to the ISR. */
  readonly joining: readonly number[];
}

export class PartitionViews {
  /**
   * The number of leaders that were elected from the ELR, and the number that were elected as the last known leader
   * while the ELR was empty.
   */
  readonly elections = { eligible: 0, lastKnown: 0 };
  readonly replacedLogs: ReplacedLogs = new ReplacedLogs();
  readonly #cluster: ClusterState;
  readonly #views = new Map<string, PartitionView>();
  readonly #brokerEpochs = new Map<number, number>();
  readonly #images = new Map<number, MetadataImage>();
  /** The highest high watermark of any replica so far, by partition. */
  readonly #committedEnds = new Map<string, number>();
  /** The end offset of each replica's log when its process last ended. */
  readonly #lastEnds = new Map<string, number>();
  /** The newest leader epoch in which each node has led, by partition name and node ID. */
  readonly #ledEpochs = new Map<string, number>();
  #newest: MetadataImage | undefined;

  constructor(cluster: ClusterState) {
    this.#cluster = cluster;
  }

  /** Yields the views of all partitions that have not been deleted. */
  *all(): Generator<PartitionView> {
    for (const [key, view] of this.#views) {
      if (this.#newest?.topics.getById(view.topicId) === undefined) this.#views.delete(key);
      else yield view;
    }
  }

  of({ topicId, partition }: Pick<PartitionView, 'topicId' | 'partition'>): PartitionView | undefined {
    return this.#views.get(`${topicId}-${partition}`);
  }

  ofTopic(name: string): PartitionView[] {
    return [...this.all()].filter(({ topicId }) => this.#newest?.topics.getById(topicId)?.name === name);
  }

  /**
   * Returns the partitions that need an unclean election because their last leader lost its disk before any record was
   * committed. This can happen despite the limits on data loss, when a partition is created on brokers that are dead
   * but not fenced yet.
   */
  emptyWithoutLeader(): { readonly topic: string; readonly partitions: number[] }[] {
    return [...this.all()].flatMap(({ topicId, partition, isr, elr, lastKnown }) => {
      const topic = this.#newest?.topics.getById(topicId)?.name;
      const waits = isr.length === 0 && elr.length === 0 && lastKnown.length > 1;
      const isEmpty = this.#committedEndOf(`${topicId}-${partition}`) === 0;
      return topic !== undefined && waits && isEmpty ? [{ topic, partitions: [partition] }] : [];
    });
  }

  /** Returns the broker epoch of the broker's newest registration, or -1 if it has none. */
  brokerEpoch(id: number): number {
    return this.#brokerEpochs.get(id) ?? -1;
  }

  /** Returns the newest leader epoch in which the node has led the named partition, or -1. */
  ledEpoch(partition: string, nodeId: number): number {
    this.poll();
    return this.#ledEpochs.get(`${partition}:${nodeId}`) ?? -1;
  }

  /** Returns true if the node's replica has all committed records of the partition. */
  holdsAll({ id, node }: SimNode, { topicId, partition }: PartitionView): boolean {
    const key = `${topicId}-${partition}`;
    const replica = node?.broker?.broker.replicas.getById(topicId, partition);
    const end = replica?.log === undefined ? -1 : replica.ackableEndOffset;
    // For a node that is down, use the end offset from when it stopped.
    return (node === undefined ? (this.#lastEnds.get(`${key}:${id}`) ?? -1) : end) >= this.#committedEndOf(key);
  }

  onEnd({ id, node }: SimNode): void {
    this.poll();
    for (const { topicId, partition, ackableEndOffset } of node?.broker?.broker.replicas.all() ?? []) {
      this.#lastEnds.set(`${topicId}-${partition}:${id}`, ackableEndOffset);
    }
  }

  poll(): void {
    for (const { id, node } of this.#cluster.nodes) {
      const replicas = node?.broker?.broker.replicas;
      if (replicas === undefined) continue;
      const { image } = replicas;
      if (this.#images.get(id) !== image) this.#onImage(id, image);
      for (const replica of replicas.all()) this.#onReplica(replica);
    }
  }

  #onImage(node: number, image: MetadataImage): void {
    this.#images.set(node, image);
    this.replacedLogs.onImage(image);
    if (this.#newest === undefined || image.offset > this.#newest.offset) this.#newest = image;
    for (const { id, epoch } of image.cluster.brokers.values()) {
      this.#brokerEpochs.set(id, Math.max(epoch, this.brokerEpoch(id)));
    }
    for (const topic of image.topics.byId.values()) {
      for (const [partition, decided] of topic.partitions) {
        this.#onDecided(topic.id, partition, decided);
        const key = `${topic.name}-${partition}:${decided.leader}`;
        this.#ledEpochs.set(key, Math.max(decided.leaderEpoch, this.#ledEpochs.get(key) ?? -1));
        this.#checkDirectories(`${topic.name}-${partition}`, decided, image);
      }
    }
  }

  /** Checks that no ISR member is assigned to a failed log directory (KIP-858). */
  #checkDirectories(name: string, decided: PartitionImage, image: MetadataImage): void {
    for (const id of decided.isr) {
      const broker = image.cluster.broker(id);
      if (broker === undefined || hasDirectory(decided, broker)) continue;
      const directory = decided.directories[decided.replicas.indexOf(id)];
      const detail = `${name}: ISR member ${id} is in directory ${directory}, not in ${broker.logDirs.join(', ')}`;
      this.#cluster.fail(new Violation('ISR member in a failed directory', detail));
    }
  }

  #onDecided(topicId: string, partition: number, decided: PartitionImage): void {
    const key = `${topicId}-${partition}`;
    const before = this.#views.get(key);
    const { partitionEpoch, leader, leaderEpoch, replicas, isr, elr, lastKnownElr: lastKnown } = decided;
    if (before !== undefined && before.partitionEpoch > partitionEpoch) return;
    const joining = before?.partitionEpoch === partitionEpoch ? before.joining : [];
    const view = { topicId, partition, partitionEpoch, leader, leaderEpoch, replicas, isr, elr, lastKnown, joining };
    this.#views.set(key, view);
    if (before !== undefined) this.#count(before, view);
  }

  #count(before: PartitionView, { leader, isr }: PartitionView): void {
    if (leader < 0 || isr.length > 1 || before.isr.includes(leader)) return;
    if (before.elr.includes(leader)) this.elections.eligible++;
    else if (before.lastKnown.includes(leader)) this.elections.lastKnown++;
  }

  #committedEndOf(key: string): number {
    return this.#committedEnds.get(key) ?? 0;
  }

  #onReplica(replica: Replica): void {
    const { highWatermark, core } = replica;
    const key = partitionKey(replica);
    if (highWatermark > this.#committedEndOf(key)) this.#committedEnds.set(key, highWatermark);
    const known = this.#views.get(key);
    const { leader } = core;
    if (leader === undefined || known === undefined || leader.partitionEpoch < known.partitionEpoch) return;
    const { committed: isr, maximal } = leader.inSync;
    const joining = maximal.filter((id) => !isr.includes(id));
    const { partitionEpoch } = leader;
    if (partitionEpoch === known.partitionEpoch) {
      if (joining.length > 0 || known.joining.length > 0) this.#views.set(key, { ...known, joining });
      return;
    }
    // The leader's ISR comes from an AlterPartition response and is newer than any node's metadata image. Derive the
    // ELR from it as the controller does.
    const isEnough = isr.length >= leader.effectiveMinInsyncReplicas;
    const left = [...known.elr, ...known.isr].filter((id) => !isr.includes(id));
    const elr = isEnough ? [] : left;
    this.#views.set(key, { ...known, partitionEpoch, isr, elr, lastKnown: [], joining });
  }
}

/** A cluster's state together with its partition views. */
export interface ObservedCluster extends ClusterState {
  readonly views: PartitionViews;
}
