/**
 * Finds out where to begin in partitions that have no position: at the group's committed offset, or else where `from`
 * says. It goes on until it knows, or the feed is gone.
 */
import { zeroUuid, type Uuid } from '@tidelog/core';
import {
  ErrorCode,
  isRetriable,
  ListOffsets,
  OffsetFetch,
  OffsetForLeaderEpoch,
  type ResponseOf,
} from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { sleep } from '../cluster/retry-deadline.ts';
import { routeTo } from '../cluster/target.ts';
import { isRetriableError, brokerError } from '../kafka-error.ts';
import type { MemberPlace } from './committer.ts';
import type { Feeds } from './feeds.ts';
import type { StartPosition } from './options.ts';
import type { PartitionBuffer } from './partition-buffer.ts';

export interface PositionsOptions {
  readonly cluster: Cluster;
  readonly feeds: Feeds;
  readonly groupId: string | undefined;
  readonly from: StartPosition | ((topic: string) => StartPosition);
  readonly isReadCommitted: boolean;
  /** Whether it matters where a partition ends now. */
  readonly stopAtEnd: boolean;
  readonly member: () => MemberPlace;
  readonly onFound: () => void;
  readonly onFailure: (error: unknown) => void;
}

interface Offset {
  readonly offset: number;
  readonly leaderEpoch: number;
  /** Of one that was committed. */
  readonly metadata?: string;
}

const earliest = -2;
const latest = -1;
const retryMs = 100;

export class Positions {
  readonly #options: PositionsOptions;
  #isRunning = false;
  #isClosed = false;
  readonly #checking = new Set<PartitionBuffer>();
  /** Partitions whose committed offset is no good any more. */
  readonly #reset = new WeakSet<PartitionBuffer>();
  /** Where they were read when it became unknown what the group has committed: maybe nothing, as before. */
  readonly #readAt = new WeakMap<PartitionBuffer, number>();
  /** How far topics were read that gave way to others of their name. */
  readonly #left = new WeakMap<PartitionBuffer, Map<Uuid, number>>();
  /** By name, the topics that reading began in. A group may give their successors as new partitions. */
  readonly #firstIds = new Map<string, Uuid>();
  /** Lost again since the answers were asked for that are awaited now, which mean nothing for them. */
  readonly #lostSince = new Set<PartitionBuffer>();

  constructor(options: PositionsOptions) {
    this.#options = options;
  }

  /** Looks for the position of every feed that has none. */
  find(): void {
    if (this.#isRunning || this.#isClosed) return;
    this.#isRunning = true;
    this.#run().catch((error: unknown) => this.#options.onFailure(error));
  }

  /** Reading goes on where the group says by now, but not before the first message that is not processed. */
  findAgain(feed: PartitionBuffer, unprocessed = feed.committable): void {
    this.#reset.delete(feed);
    if (unprocessed !== undefined) this.#readAt.set(feed, unprocessed);
    feed.lose();
    this.#lostSince.add(feed);
    this.find();
  }

  /** Of these feeds the topic may have been deleted and made again: then it is read anew, wherever the old one was. */
  renew(feeds: readonly PartitionBuffer[]): void {
    const { metadata, logger } = this.#options.cluster;
    for (const feed of feeds) {
      const { topicId: former = zeroUuid, committable } = feed;
      const { topicId = zeroUuid } = metadata.image.topics.get(feed.topic.name) ?? {};
      if (former === zeroUuid || topicId === zeroUuid || former === topicId) continue;
      logger.warn({ partition: feed.name, topicId }, 'the topic was deleted and made again, and is read anew');
      const left = this.#left.get(feed) ?? new Map<Uuid, number>();
      this.#left.set(feed, left);
      if (committable !== undefined) left.set(former, committable);
      feed.renew(topicId);
      this.#reset.delete(feed);
      this.#readAt.delete(feed);
      this.#lostSince.add(feed);
      // A broker that was behind had brought the old one back for a moment.
      const place = left.get(topicId);
      if (place === undefined) this.find();
      else feed.seek(place);
    }
  }

  /** The position is outside of the log: it is where `from` says, whatever was committed. */
  reset(feed: PartitionBuffer): void {
    const { cluster } = this.#options;
    cluster.logger.warn(
      { partition: feed.name, offset: feed.position },
      'the offset is gone; beginning where `from` says',
    );
    this.#reset.add(feed);
    this.#readAt.delete(feed);
    feed.lose();
    this.find();
  }

  /**
   * After an election: whether the new leader has what was fetched. If its log is shorter, reading goes on at its end,
   * or at the first record before that which is not processed.
   */
  check(feed: PartitionBuffer): void {
    if (this.#checking.has(feed)) return;
    this.#checking.add(feed);
    this.#check(feed)
      .catch((error: unknown) => {
        // Asked again with the next fetch, when it is known who leads.
        this.#options.cluster.metadata.invalidate(feed.topic.name);
        if (!this.#isClosed && !isRetriableError(error)) this.#options.onFailure(error);
      })
      .finally(() => {
        this.#checking.delete(feed);
        this.#options.onFound();
      });
  }

  close(): void {
    this.#isClosed = true;
  }

  async #check(feed: PartitionBuffer): Promise<void> {
    const { cluster } = this.#options;
    const { topic, partition, position, positionEpoch: leaderEpoch } = feed;
    let currentLeaderEpoch = -1;
    // Made anew for each attempt: the next leader rejects the epoch of the one that was lost meanwhile.
    const answer = await cluster.request(routeTo.leader(topic.name, partition), OffsetForLeaderEpoch, () => {
      currentLeaderEpoch = cluster.metadata.image.leaderOf(topic.name, partition)?.leaderEpoch ?? -1;
      return { topics: [{ topic: topic.name, partitions: [{ partition, currentLeaderEpoch, leaderEpoch }] }] };
    });
    const found = answer.topics[0]?.partitions[0];
    // Meanwhile it may have been told to read elsewhere.
    if (found === undefined || position === undefined || feed.position !== position) return;
    if (found.errorCode !== ErrorCode.NONE)
      throw brokerError(`Cannot check the position in ${feed.name}`, found.errorCode);
    const isShorter = found.endOffset >= 0 && found.endOffset < position;
    // Where to go on depends on what handlers finish: it is checked again when they have.
    const idle = isShorter ? feed.idle() : undefined;
    if (idle !== undefined) return await idle;
    feed.checkedEpoch = currentLeaderEpoch;
    if (!isShorter) return;
    const lost = { partition: feed.name, offset: position, logEndOffset: found.endOffset };
    cluster.logger.warn(lost, 'the new leader lacks records that were fetched: an election lost them');
    feed.seek(Math.min(found.endOffset, feed.committable ?? Infinity), found.leaderEpoch);
  }

  async #run(): Promise<void> {
    try {
      while (!this.#isClosed) {
        const lost = this.#options.feeds.all.filter((feed) => this.#isLost(feed) && !feed.isRevoked);
        if (lost.length === 0) return;
        await this.#try(lost);
      }
    } finally {
      this.#isRunning = false;
    }
  }

  async #try(lost: readonly PartitionBuffer[]): Promise<void> {
    const { cluster, onFound } = this.#options;
    this.#lostSince.clear();
    try {
      await this.#findAll(lost);
    } catch (error) {
      if (this.#isClosed) return;
      if (!isRetriableError(error)) throw error;
      cluster.logger.debug({ error }, 'where to begin is not known yet');
    }
    onFound();
    if (lost.some((feed) => this.#isLost(feed))) await sleep(cluster.world, retryMs);
  }

  #isLost({ position, firstEnd }: PartitionBuffer): boolean {
    return position === undefined || (this.#options.stopAtEnd && firstEnd === undefined);
  }

  async #findAll(lost: readonly PartitionBuffer[]): Promise<void> {
    const { groupId, stopAtEnd } = this.#options;
    if (stopAtEnd) await allOf(lost.map((feed) => this.#findEnd(feed)));
    const asked = groupId === undefined ? [] : lost.filter((feed) => !this.#reset.has(feed));
    const committed =
      groupId === undefined || asked.length === 0
        ? new Map<PartitionBuffer, Offset>()
        : await this.#committed(groupId, asked);
    const fresh: PartitionBuffer[] = [];
    for (const feed of lost) {
      this.#noteTopic(feed.topic.name);
      const found = committed.get(feed);
      const readAt = this.#readAt.get(feed);
      if (!this.#isAwaited(feed)) continue;
      if (found !== undefined && found.offset >= (readAt ?? 0)) {
        feed.seek(found.offset, found.leaderEpoch);
        feed.committed = found.offset;
        feed.committedMetadata = found.metadata;
      } else if (found !== undefined && readAt !== undefined) feed.seek(readAt);
      else if (found !== undefined || !asked.includes(feed)) fresh.push(feed);
    }
    await allOf(fresh.map((feed) => this.#begin(feed)));
  }

  /** What the group has committed, -1 for nothing; without those for which the coordinator could not say it now. */
  async #committed(groupId: string, feeds: readonly PartitionBuffer[]): Promise<Map<PartitionBuffer, Offset>> {
    const { cluster, member } = this.#options;
    const { memberId, epoch } = member();
    const byTopic = Map.groupBy(feeds, ({ topic }) => topic.name);
    // A group may give partitions of a topic that this client has forgotten, or that the last broker did not know yet.
    const { metadata } = cluster;
    await metadata.ensureFresh(byTopic.keys());
    const topics = Array.from(byTopic, ([name, of]) => {
      const topicId = metadata.image.topics.get(name)?.topicId;
      // Asked without its id, the coordinator would only say that it knows no such topic.
      throwIfFinal(`Cannot find topic ${name}`, metadata.image.errorOf(name));
      return { name, topicId, partitionIndexes: of.map(({ partition }) => partition) };
    });
    const answer = await cluster.request(routeTo.groupCoordinator(groupId), OffsetFetch, (version) =>
      version >= 8
        ? { groups: [{ groupId, memberId: memberId || null, memberEpoch: epoch, topics }], requireStable: true }
        : {
            groupId,
            topics: topics.map(({ name, partitionIndexes }) => ({ name, partitionIndexes })),
            requireStable: version >= 7,
          },
    );
    const group = answer.groups?.[0] ?? answer;
    const found = new Map<PartitionBuffer, Offset>();
    // The member's epoch has moved on meanwhile: asked again in a moment, with the new one. Never a reason to begin
    // anew.
    const isStale = group.errorCode === ErrorCode.STALE_MEMBER_EPOCH || group.errorCode === ErrorCode.UNKNOWN_MEMBER_ID;
    if (isStale) return found;
    if (group.errorCode !== ErrorCode.NONE)
      throw brokerError(`Cannot read the offsets of group ${groupId}`, group.errorCode);
    for (const { name, topicId, partitions } of topicsIn(group)) {
      const topic = name === '' ? metadata.image.nameOf(topicId) : name;
      for (const { partitionIndex, errorCode, committedOffset, committedLeaderEpoch, metadata: note } of partitions) {
        const feed = feeds.find((one) => one.topic.name === topic && one.partition === partitionIndex);
        // The topic was deleted and made again.
        if (feed !== undefined && errorCode === ErrorCode.UNKNOWN_TOPIC_ID) metadata.invalidate(feed.topic.name);
        throwIfFinal(`Cannot read the offset of ${topic}-${partitionIndex} in group ${groupId}`, errorCode);
        if (feed === undefined || errorCode !== ErrorCode.NONE) continue;
        found.set(feed, { offset: committedOffset, leaderEpoch: committedLeaderEpoch, metadata: note ?? '' });
      }
    }
    return found;
  }

  /** False when its consumer has said meanwhile where to read. */
  #isAwaited(feed: PartitionBuffer): boolean {
    return feed.position === undefined && !this.#lostSince.has(feed);
  }

  /** A leader that is new may name an earlier end in its answers to fetches, but rejects to say it when it is asked. */
  async #findEnd(feed: PartitionBuffer): Promise<void> {
    feed.firstEnd ??= (await this.#at(feed, latest))?.offset;
  }

  /** Where `from` says. */
  async #begin(feed: PartitionBuffer): Promise<void> {
    const timestamp = this.#timestamp(feed);
    // For a time that no record has yet. Asked for afterwards, the end would be behind what is written in between.
    const end = timestamp < 0 ? undefined : await this.#at(feed, latest);
    const found = (await this.#at(feed, timestamp)) ?? end;
    if (found === undefined || !this.#isAwaited(feed)) return;
    this.#reset.delete(feed);
    feed.seek(found.offset, found.leaderEpoch);
  }

  #noteTopic(name: string): void {
    const { topicId = zeroUuid } = this.#options.cluster.metadata.image.topics.get(name) ?? {};
    if (topicId !== zeroUuid && !this.#firstIds.has(name)) this.#firstIds.set(name, topicId);
  }

  /** All records of such a topic were written after this consumer began. */
  #isMadeAgain(name: string): boolean {
    const { topicId = zeroUuid } = this.#options.cluster.metadata.image.topics.get(name) ?? {};
    return topicId !== zeroUuid && topicId !== (this.#firstIds.get(name) ?? topicId);
  }

  #timestamp(feed: PartitionBuffer): number {
    const { name: topic } = feed.topic;
    const { from: choice, cluster } = this.#options;
    const from = typeof choice === 'function' ? choice(topic) : choice;
    if (from === 'earliest') return earliest;
    if (from === 'latest') return this.#isMadeAgain(topic) && !this.#reset.has(feed) ? earliest : latest;
    return from instanceof Date ? from.getTime() : cluster.world.clock.wall() - from.lastMs;
  }

  /**
   * The first offset of a time; undefined when no record is as late. One attempt: a partition without a leader must not
   * hold up the others.
   */
  async #at({ topic, partition, name }: PartitionBuffer, timestamp: number): Promise<Offset | undefined> {
    const { cluster, isReadCommitted } = this.#options;
    const topics = [{ name: topic.name, partitions: [{ partitionIndex: partition, timestamp }] }];
    const request = { replicaId: -1, isolationLevel: isReadCommitted ? 1 : 0, topics };
    const leader = routeTo.leader(topic.name, partition);
    try {
      const answer = await cluster.requestOnce(leader, ListOffsets, request);
      const found = answer.topics[0]?.partitions[0];
      if (found === undefined) return undefined;
      if (found.errorCode !== ErrorCode.NONE) throw brokerError(`Cannot find an offset in ${name}`, found.errorCode);
      return found.offset < 0 ? undefined : found;
    } catch (error) {
      cluster.invalidate(leader);
      throw error;
    }
  }
}

function throwIfFinal(what: string, errorCode: number = ErrorCode.NONE): void {
  if (errorCode !== ErrorCode.NONE && !isRetriable(errorCode)) throw brokerError(what, errorCode);
}

/** Waits for all of them, whatever becomes of one. Rejects with a failure, if there is one with what no retry mends. */
async function allOf(tasks: readonly Promise<void>[]): Promise<void> {
  const ends = await Promise.allSettled(tasks);
  const failures = ends.flatMap((end): unknown[] => (end.status === 'rejected' ? [end.reason] : []));
  if (failures.length > 0) throw failures.find((one) => !isRetriableError(one)) ?? failures[0];
}

type Answer = ResponseOf<typeof OffsetFetch>;

/** Of the group, or of a response that is about one group only. */
function topicsIn(answer: Answer | Answer['groups'][number]): readonly Answer['groups'][number]['topics'][number][] {
  return answer.topics.map((topic) => ({ topicId: '', ...topic }));
}
