/**
 * Handles OffsetCommit, OffsetFetch and OffsetDelete. A commit is validated against the group's membership before it is
 * written. A fetch waits until earlier commits are replicated, so that a client never sees an offset that a failover
 * could lose.
 */
import { zeroUuid } from '@tidelog/base';
import {
  ErrorCode,
  maxStringBytes,
  type OffsetCommit,
  type OffsetDelete,
  type OffsetFetch,
  type ResponseInputOf,
} from '@tidelog/protocol';
import { noCapacity } from '../../../runtime/core/no-capacity.ts';
import { consumerProtocolSince } from '../consumer/consumer-offset-rules.ts';
import type { Group, GroupHost } from '../group-host.ts';
import type { CommitInput, CommitTopic, FetchInput, OffsetDeleteRequest } from '../group-inputs.ts';
import type { CommittedOffset, OffsetRecord } from '../group-records.ts';
import type { GroupContext } from '../group-timers.ts';
import type { OffsetRules, TypeOf } from '../group-type.ts';
import { discardRangesOf } from './finished-ranges.ts';

export type CommitResponse = ResponseInputOf<typeof OffsetCommit>;
type WireGroup = NonNullable<ResponseInputOf<typeof OffsetFetch>['groups']>[number];
type WireTopic = WireGroup['topics'][number];

/** One group's part of an OffsetFetch response, with both the name and the ID of each topic. */
export interface FetchResponseGroup {
  readonly groupId: string;
  readonly errorCode: ErrorCode;
  readonly topics: readonly {
    readonly name: string;
    readonly topicId: string;
    readonly partitions: WireTopic['partitions'];
  }[];
}

export type OffsetDeleteResponse = ResponseInputOf<typeof OffsetDelete>;
type CommitPartition = CommitTopic['partitions'][number];
type FetchedPartition = FetchResponseGroup['topics'][number]['partitions'][number];

/** Builds an OffsetCommit response with the same error code for every partition. */
export function commitFailure(topics: readonly CommitTopic[], errorCode: ErrorCode): CommitResponse {
  return {
    topics: topics.map(({ name, topicId, partitions }) => ({
      name,
      topicId,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
    })),
  };
}

export class OffsetRequests {
  readonly #host: GroupHost;
  readonly #rulesOf: (group: Group) => OffsetRules<Group>;

  constructor(host: GroupHost, typeOf: TypeOf) {
    this.#host = host;
    this.#rulesOf = (group) => typeOf(group).offsetRules;
  }

  commit(group: Group | undefined, input: CommitInput, ctx: GroupContext): void {
    const error = group === undefined ? unknownGroupError(input) : this.#rulesOf(group).commitError(group, input);
    if (error !== ErrorCode.NONE) return ctx.replyNow(input.to, commitFailure(input.topics, error));
    if (group !== undefined) this.#rulesOf(group).committed?.(group, input.memberId, ctx);
    // Keep only the last entry per partition. Otherwise duplicates would amplify the request, because each takes 14
    // bytes in the request but up to 32 KiB as a log record.
    const records = new Map<string, OffsetRecord>();
    const topics = input.topics.map((topic) => ({
      name: topic.name,
      topicId: topic.topicId,
      partitions: topic.partitions.map((partition) => {
        const { partitionIndex } = partition;
        const record = this.#recordOf(group, { input, topic, partition }, ctx);
        if (typeof record === 'number') return { partitionIndex, errorCode: record };
        records.set(`${topic.name}/${partitionIndex}`, record);
        return { partitionIndex, errorCode: ErrorCode.NONE };
      }),
    }));
    if (input.producer !== undefined) {
      // One write cannot have both plain and transactional records, so the request's handler repeats this input.
      const discarded = Array.from(records.values(), (record) => discardRangesOf(this.#host, record, ctx));
      if (discarded.includes(true))
        return ctx.replyNow(input.to, commitFailure(input.topics, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS));
    }
    for (const record of records.values()) {
      this.#host.offsets.replay(record, input.producer?.producerId);
      ctx.append(record, input.producer);
    }
    ctx.reply(input.to, { topics });
  }

  /** Returns the offset commit record for one partition, or the error code if the commit is rejected. */
  #recordOf(
    group: Group | undefined,
    { input, topic, partition }: { input: CommitInput; topic: CommitTopic; partition: CommitPartition },
    ctx: GroupContext,
  ): OffsetRecord | ErrorCode {
    const { partitionIndex, committedOffset, committedLeaderEpoch, committedMetadata } = partition;
    const metadata = committedMetadata ?? '';
    const maxBytes = Math.min(this.#host.settings.current['offset.metadata.max.bytes'], maxStringBytes);
    if (Buffer.byteLength(metadata) > maxBytes) return ErrorCode.OFFSET_METADATA_TOO_LARGE;
    const { name, topicId } = topic;
    const isStale = group && this.#rulesOf(group).isStaleAt?.(group, input, { topicId, partition: partitionIndex });
    if (isStale === true) return ErrorCode.STALE_MEMBER_EPOCH;
    const { offsets, offsetLimit } = this.#host;
    const isPending = input.producer !== undefined;
    const growth = offsets.growthOf({
      groupId: input.groupId,
      topic: name,
      partition: partitionIndex,
      metadata,
      isPending,
    });
    if (!offsetLimit.admit(growth, ctx.now)) return noCapacity;
    const { retentionTimeMs } = input;
    const value: CommittedOffset = {
      offset: committedOffset,
      leaderEpoch: committedLeaderEpoch,
      metadata,
      commitTimestamp: ctx.wall,
      expireTimestamp: retentionTimeMs >= 0 ? Math.min(ctx.wall + retentionTimeMs, Number.MAX_SAFE_INTEGER) : -1,
      topicId,
    };
    return { type: 'offset', groupId: input.groupId, topic: name, partition: partitionIndex, value };
  }

  fetch(group: Group | undefined, input: FetchInput, ctx: GroupContext): void {
    const { groupId, to } = input;
    const errorCode = group === undefined ? ErrorCode.NONE : this.#rulesOf(group).fetchError(group, input);
    if (errorCode !== ErrorCode.NONE) return ctx.replyNow(to, { groupId, topics: [], errorCode });
    const topics = input.topics === null ? this.#fetchAll(input) : this.#fetchNamed(input, input.topics);
    ctx.reply(to, { groupId, topics, errorCode } satisfies FetchResponseGroup);
  }

  #fetchAll(input: FetchInput): FetchResponseGroup['topics'] {
    const topics: FetchResponseGroup['topics'][number][] = [];
    for (const [name, offsets] of this.#host.offsets.ofGroup(input.groupId) ?? []) {
      const topicId = this.#host.image().topics.get(name)?.id ?? zeroUuid;
      const partitions = Array.from(offsets.keys(), (index) => this.#fetchOne(input, { name, topicId, index })).filter(
        ({ committedOffset, errorCode }) => committedOffset >= 0 || errorCode !== ErrorCode.NONE,
      );
      if (partitions.length > 0) topics.push({ name, topicId, partitions });
    }
    return topics;
  }

  #fetchNamed(input: FetchInput, requested: NonNullable<FetchInput['topics']>): FetchResponseGroup['topics'] {
    return requested.map(({ name, topicId, partitions }) => ({
      name,
      topicId,
      partitions: partitions.map((index) => this.#fetchOne(input, { name, topicId, index })),
    }));
  }

  #fetchOne(
    { groupId, requireStable }: FetchInput,
    { name, topicId, index }: { name: string; topicId: string; index: number },
  ): FetchedPartition {
    const { offsets } = this.#host;
    const none = { partitionIndex: index, committedOffset: -1, committedLeaderEpoch: -1, metadata: '' };
    if (requireStable && offsets.isUnstable(groupId, name, index)) {
      return { ...none, errorCode: ErrorCode.UNSTABLE_OFFSET_COMMIT };
    }
    const found = offsets.get(groupId, name, index);
    // Ignore an offset that belongs to a deleted topic with the same name.
    const isOther =
      found !== undefined && found.topicId !== zeroUuid && topicId !== zeroUuid && found.topicId !== topicId;
    if (found === undefined || isOther) return { ...none, errorCode: ErrorCode.NONE };
    return {
      partitionIndex: index,
      committedOffset: found.offset,
      committedLeaderEpoch: found.leaderEpoch,
      metadata: found.metadata,
      errorCode: ErrorCode.NONE,
    };
  }

  delete(group: Group | undefined, request: OffsetDeleteRequest, ctx: GroupContext): OffsetDeleteResponse {
    const { groupId, topics } = request;
    const isKnown = group !== undefined || this.#host.offsets.hasAny(groupId);
    if (!isKnown) return { errorCode: ErrorCode.GROUP_ID_NOT_FOUND, topics: [] };
    const subscribed = group === undefined ? new Set() : this.#rulesOf(group).protectedTopics(group);
    if (typeof subscribed === 'number') return { errorCode: subscribed, topics: [] };
    const results = topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => {
        if (this.#host.image().topics.get(name)?.partitions.has(partitionIndex) !== true) {
          return { partitionIndex, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION };
        }
        if (subscribed.has(name)) return { partitionIndex, errorCode: ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC };
        const partition = partitionIndex;
        const { offsets } = this.#host;
        if (offsets.get(groupId, name, partition) !== undefined || offsets.isUnstable(groupId, name, partition)) {
          this.#host.write({ type: 'offset', groupId, topic: name, partition, value: null }, ctx);
        }
        return { partitionIndex, errorCode: ErrorCode.NONE };
      }),
    }));
    return { errorCode: ErrorCode.NONE, topics: results };
  }

  /** Deletes all offsets of a group, including pending transactional offsets. */
  deleteAll(groupId: string, ctx: GroupContext): void {
    const { offsets } = this.#host;
    for (const topics of [offsets.ofGroup(groupId), ...offsets.pendingOf(groupId)]) {
      for (const [topic, partitions] of topics ?? []) {
        for (const partition of Array.from(partitions.keys())) {
          this.#host.write({ type: 'offset', groupId, topic, partition, value: null }, ctx);
        }
      }
    }
  }

  /** Deletes the offsets of deleted topics. Matches by topic ID, or by name if the offset has no topic ID. */
  deleteTopics(deleted: ReadonlyMap<string, string>, ctx: GroupContext): void {
    const names = new Set(deleted.values());
    for (const [groupId, topics] of this.#host.offsets.groups()) {
      for (const topic of names) {
        for (const [partition, { topicId }] of Array.from(topics.get(topic) ?? [])) {
          if (topicId !== zeroUuid && deleted.get(topicId) !== topic) continue;
          this.#host.write({ type: 'offset', groupId, topic, partition, value: null }, ctx);
        }
      }
    }
  }
}

function unknownGroupError({ generationIdOrMemberEpoch, apiVersion, producer }: CommitInput): ErrorCode {
  // A client that does not use group membership may commit offsets without an existing group.
  if (generationIdOrMemberEpoch < 0) return ErrorCode.NONE;
  // The TxnOffsetCommit handler converts the error for older versions of that API.
  const knowsNotFound = producer !== undefined || apiVersion >= consumerProtocolSince;
  return knowsNotFound ? ErrorCode.GROUP_ID_NOT_FOUND : ErrorCode.ILLEGAL_GENERATION;
}
