/**
 * Stores the committed offsets of all groups in one `__consumer_offsets` partition, and the pending offsets of open
 * transactions. Offsets are immutable values in nested maps. A million of them take tens of megabytes.
 */
import { sumOf } from '@tidelog/base';
import type { Timeline } from '../../../runtime/core/timeline.ts';
import type { CommittedOffset, OffsetRecord } from '../group-records.ts';

type TopicOffsets = ReadonlyMap<number, CommittedOffset>;
export type GroupOffsets = ReadonlyMap<string, TopicOffsets>;

type Topics<Offset = CommittedOffset> = Map<string, Map<number, Offset>>;

/** An offset written by a transaction that is still open. */
interface PendingOffset {
  readonly value: CommittedOffset;
  /** A sequence number that increases in log order. */
  readonly order: number;
}

/** A commit for one partition. `isPending` is true for a transactional commit. */
interface OffsetUpdate extends Pick<OffsetRecord, 'groupId' | 'topic' | 'partition'> {
  readonly metadata: string;
  readonly isPending: boolean;
}

/** The estimated size of a group's map for one topic. */
const topicBytes = 320;
const offsetOverheadBytes = 96;
const minOffsetBytes = 160;

/** Estimates the size of an offset. Short metadata, such as that of Kafka Streams, can change without growing it. */
function offsetBytes(metadata: string | undefined): number {
  return metadata === undefined ? 0 : Math.max(minOffsetBytes, offsetOverheadBytes + 2 * metadata.length);
}

export class OffsetStore {
  readonly #timeline: Timeline;
  readonly #groups = new Map<string, Topics>();
  /** The pending transactional offsets, by producer ID and then group ID. */
  readonly #pending = new Map<number, Map<string, Topics<PendingOffset>>>();
  #order = 0;
  /** The total number of committed offsets in all groups. */
  size = 0;
  /** The estimated memory of the committed offsets. */
  committedBytes = 0;
  /** Caches the last group lookup, because consecutive records usually belong to the same group. */
  #recent: { groupId: string; topics: Topics } | undefined;

  constructor(timeline: Timeline) {
    this.#timeline = timeline;
  }

  get(groupId: string, topic: string, partition: number): CommittedOffset | undefined {
    return this.#groups.get(groupId)?.get(topic)?.get(partition);
  }

  /** The estimated memory of the committed and pending offsets. */
  get bytes(): number {
    let bytes = this.committedBytes;
    for (const groups of this.#pending.values()) {
      for (const topics of groups.values()) {
        for (const partitions of topics.values()) {
          bytes += topicBytes;
          for (const { value } of partitions.values()) bytes += offsetBytes(value.metadata);
        }
      }
    }
    return bytes;
  }

  /**
   * Returns an upper bound for the bytes that a commit adds. The first pending offset of a partition counts as a
   * replacement of the committed one, so that transactional applications also keep working at the limit.
   */
  growthOf({ groupId, topic, partition, metadata, isPending }: OffsetUpdate): number {
    const partitions = this.#groups.get(groupId)?.get(topic);
    const isAdditional = isPending && this.isUnstable(groupId, topic, partition);
    if (isAdditional || partitions === undefined || partitions.size === 0) return topicBytes + offsetBytes(metadata);
    return offsetBytes(metadata) - offsetBytes(partitions.get(partition)?.metadata);
  }

  /** Returns the estimated memory of the group's committed offsets for one topic. */
  bytesOf(groupId: string, topic: string): number {
    const offsets = this.#groups.get(groupId)?.get(topic)?.values() ?? [];
    return topicBytes + sumOf(offsets, ({ metadata }) => offsetBytes(metadata));
  }

  /** Returns the group's offsets by topic and partition. A topic's map can be empty. */
  ofGroup(groupId: string): GroupOffsets | undefined {
    return this.#groups.get(groupId);
  }

  hasAny(groupId: string): boolean {
    for (const partitions of this.#groups.get(groupId)?.values() ?? []) if (partitions.size > 0) return true;
    return false;
  }

  groups(): Iterable<[string, GroupOffsets]> {
    return this.#groups;
  }

  /** Yields the IDs of groups with committed or pending offsets. An ID can appear more than once. */
  *groupIds(): Generator<string> {
    for (const groupId of this.#groups.keys()) if (this.hasAny(groupId)) yield groupId;
    for (const groups of this.#pending.values()) yield* groups.keys();
  }

  replay(record: OffsetRecord, producerId = -1): void {
    if (producerId >= 0) return this.#replayPending(producerId, record);
    this.#put(record, this.#order);
  }

  /** Returns true if an open transaction has a pending offset for the partition (see UNSTABLE_OFFSET_COMMIT). */
  isUnstable(groupId: string, topic: string, partition: number): boolean {
    for (const groups of this.#pending.values()) {
      if (groups.get(groupId)?.get(topic)?.has(partition) === true) return true;
    }
    return false;
  }

  hasPending(groupId: string): boolean {
    return this.#pending.values().some((groups) => groups.has(groupId));
  }

  /** Returns the group's pending offsets by topic and partition, with one map per open transaction. */
  pendingOf(groupId: string): ReadonlyMap<string, ReadonlyMap<number, unknown>>[] {
    return Array.from(this.#pending.values()).flatMap((groups) => groups.get(groupId) ?? []);
  }

  /** Applies a transaction marker: the producer's pending offsets are committed or discarded. */
  endTransaction(producerId: number, isCommit: boolean): void {
    const groups = this.#pending.get(producerId);
    if (groups === undefined) return;
    this.#timeline.delete(this.#pending, producerId);
    if (!isCommit) return;
    for (const [groupId, topics] of groups) {
      for (const [topic, partitions] of topics) {
        for (const [partition, { value, order }] of partitions) this.#put({ groupId, topic, partition, value }, order);
      }
    }
  }

  /** Frees the group's empty topic maps, and the group's own entry once it has no topics left. */
  forget(groupId: string): void {
    const topics = this.#groups.get(groupId);
    if (topics === undefined) return;
    for (const [topic, partitions] of topics) if (partitions.size === 0) this.#timeline.delete(topics, topic);
    if (topics.size > 0) return;
    this.#timeline.delete(this.#groups, groupId);
    this.#timeline.onRevert(() => (this.#recent = undefined));
    this.#recent = undefined;
  }

  /**
   * Stores or deletes a committed offset. Also drops any pending transactional offsets that were written for the
   * partition earlier in the log. Otherwise they would overwrite this newer offset when their transactions commit.
   */
  #put({ groupId, topic, partition, value }: Omit<OffsetRecord, 'type'>, order: number): void {
    for (const groups of this.#pending.values()) {
      const pending = groups.get(groupId)?.get(topic);
      if (pending === undefined || (pending.get(partition)?.order ?? Infinity) >= order) continue;
      this.#timeline.delete(pending, partition);
    }
    const partitions = this.#partitionsOf(groupId, topic);
    const before = partitions.get(partition);
    const wasEmpty = partitions.size === 0;
    if (value === null) this.#timeline.delete(partitions, partition);
    else this.#timeline.set(partitions, partition, value);
    const change = (value === null ? 0 : 1) - (before === undefined ? 0 : 1);
    if (change !== 0) this.#timeline.assign(this, 'size', this.size + change);
    const topicChange = Number(wasEmpty) - Number(partitions.size === 0);
    const growth = offsetBytes(value?.metadata) - offsetBytes(before?.metadata) + topicChange * topicBytes;
    if (growth !== 0) this.#timeline.assign(this, 'committedBytes', this.committedBytes + growth);
  }

  #partitionsOf(groupId: string, topic: string): Map<number, CommittedOffset> {
    let topics: Topics | undefined;
    if (this.#recent?.groupId === groupId) topics = this.#recent.topics;
    else {
      topics = this.#groups.get(groupId);
      if (topics === undefined) {
        topics = new Map();
        this.#groups.set(groupId, topics);
      }
      this.#recent = { groupId, topics };
    }
    let partitions = topics.get(topic);
    if (partitions === undefined) {
      partitions = new Map();
      topics.set(topic, partitions);
    }
    return partitions;
  }

  #replayPending(producerId: number, { groupId, topic, partition, value }: Omit<OffsetRecord, 'type'>): void {
    if (value === null) return;
    let groups = this.#pending.get(producerId);
    if (groups === undefined) {
      groups = new Map();
      this.#timeline.set(this.#pending, producerId, groups);
    }
    let topics = groups.get(groupId);
    if (topics === undefined) {
      topics = new Map();
      this.#timeline.set(groups, groupId, topics);
    }
    let partitions = topics.get(topic);
    if (partitions === undefined) {
      partitions = new Map();
      this.#timeline.set(topics, topic, partitions);
    }
    this.#timeline.set(partitions, partition, { value, order: this.#order });
    this.#order++;
  }
}
