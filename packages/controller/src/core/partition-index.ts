/**
 * Incrementally updated indexes that let the controller avoid scanning all partitions. For each broker, they track the
 * topics that it hosts and the number of partitions that it leads. They also track which topics have a partition that
 * is offline, is being reassigned, is not led by its preferred leader, or has an ELR.
 *
 * The indexes store topics rather than partitions, because it is cheap to scan one topic's partitions in the metadata
 * image.
 */
import type { Uuid } from '@tidelog/base';
import type { MetadataChanges, MetadataImage, PartitionImage } from '@tidelog/metadata';
import { noLeader } from './partition-change.ts';

/** Counts, per topic, the partitions that meet some condition. */
export class TopicCounts {
  readonly #byTopic = new Map<Uuid, number>();
  #total = 0;

  /** The number of matching partitions across all topics. */
  get total(): number {
    return this.#total;
  }

  topics(): readonly Uuid[] {
    return [...this.#byTopic.keys()];
  }

  add(topicId: Uuid, change: 1 | -1): void {
    const count = (this.#byTopic.get(topicId) ?? 0) + change;
    if (count === 0) this.#byTopic.delete(topicId);
    else this.#byTopic.set(topicId, count);
    this.#total += change;
  }
}

export class PartitionIndex {
  readonly leaderless = new TopicCounts();
  readonly reassigning = new TopicCounts();
  /** The partitions that are not led by their preferred leader. */
  readonly imbalanced = new TopicCounts();
  /** The partitions with a non-empty ELR. */
  readonly eligible = new TopicCounts();
  readonly #replicas = new Map<number, TopicCounts>();
  readonly #leaders = new Map<number, number>();
  #partitionCount = 0;

  static of(image: MetadataImage): PartitionIndex {
    const index = new PartitionIndex();
    for (const topic of image.topics) {
      for (const partition of topic.partitions.values()) index.#count(topic.id, partition, 1);
    }
    return index;
  }

  get partitionCount(): number {
    return this.#partitionCount;
  }

  /** Returns the IDs of the topics that have a replica on the broker. */
  topicsOn(brokerId: number): readonly Uuid[] {
    return this.#replicas.get(brokerId)?.topics() ?? [];
  }

  /** Returns the number of replicas on the broker. */
  replicasOn(brokerId: number): number {
    return this.#replicas.get(brokerId)?.total ?? 0;
  }

  /** Returns the IDs of all brokers that host replicas, including unregistered ones. */
  holders(): readonly number[] {
    return [...this.#replicas].filter(([, { total }]) => total > 0).map(([id]) => id);
  }

  /** Returns the number of partitions that the broker leads. */
  leaderships(brokerId: number): number {
    return this.#leaders.get(brokerId) ?? 0;
  }

  /** Updates the index with the topic changes of a metadata delta. */
  apply({ topics }: MetadataChanges): void {
    for (const topic of topics.deleted.values()) {
      for (const partition of topic.partitions.values()) this.#count(topic.id, partition, -1);
    }
    for (const topic of topics.changed.values()) {
      for (const [id, partition] of topic.partitionChanges) {
        const previous = topic.base?.partitions.get(id);
        if (previous !== undefined) this.#count(topic.id, previous, -1);
        this.#count(topic.id, partition, 1);
      }
    }
  }

  #count(topicId: Uuid, partition: PartitionImage, change: 1 | -1): void {
    this.#partitionCount += change;
    const { leader, replicas } = partition;
    if (leader === noLeader) this.leaderless.add(topicId, change);
    else this.#leaders.set(leader, this.leaderships(leader) + change);
    if (leader !== replicas[0]) this.imbalanced.add(topicId, change);
    if (partition.addingReplicas.length > 0 || partition.removingReplicas.length > 0) {
      this.reassigning.add(topicId, change);
    }
    if (partition.elr.length > 0) this.eligible.add(topicId, change);
    for (const id of replicas) this.#replicaCounts(id).add(topicId, change);
  }

  #replicaCounts(brokerId: number): TopicCounts {
    let counts = this.#replicas.get(brokerId);
    if (counts === undefined) {
      counts = new TopicCounts();
      this.#replicas.set(brokerId, counts);
    }
    return counts;
  }
}
