/**
 * Tells the group how far this member has come. One commit is under way at a time; what changed meanwhile goes next.
 */
import type { Millis } from '@tidelog/core';
import { ErrorCode, errorName, OffsetCommit } from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo } from '../cluster/target.ts';
import { brokerError, type KafkaError } from '../kafka-error.ts';
import type { PartitionBuffer } from './partition-buffer.ts';

/** By which the coordinator knows that the commit comes from who has the partitions. */
export interface MemberPlace {
  readonly memberId: string;
  readonly epoch: number;
}

export interface CommitterOptions {
  readonly cluster: Cluster;
  readonly groupId: string;
  readonly instanceId: string | null;
  readonly member: () => MemberPlace;
  /** Whether the partition was this member's all the time since the feed was made. */
  readonly has: (feed: PartitionBuffer) => boolean;
}

export interface Committed {
  readonly feed: PartitionBuffer;
  readonly offset: number;
  readonly metadata?: string | undefined;
}

/** A group without members forgets an offset some time after its last commit: a week, unless its brokers say less. */
const repeatMs: Millis = 600_000;

export class Committer {
  readonly #options: CommitterOptions;
  readonly #toldAt = new WeakMap<PartitionBuffer, Millis>();
  #running: Promise<unknown> = Promise.resolve();

  constructor(options: CommitterOptions) {
    this.#options = options;
  }

  /**
   * Commits what is processed of these partitions, where that is news; it may be less than before, after a seek. Where
   * the group has no members, what is no news too, from time to time. Resolves with the first rejection, if there was
   * one: the partition may be another member's, and what it has not heard of is read again there.
   */
  commit(feeds: readonly PartitionBuffer[]): Promise<KafkaError | undefined> {
    const run = (): Promise<KafkaError | undefined> => {
      const news = feeds.flatMap((feed) => {
        const offset = feed.nextCommit;
        if (offset === undefined) return [];
        if (offset !== feed.committed) return [{ feed, offset }];
        return this.#mayBeForgotten(feed) ? [{ feed, offset, metadata: feed.committedMetadata }] : [];
      });
      return news.length === 0 ? Promise.resolve(undefined) : this.#commit(news, this.#options.member());
    };
    const result = this.#running.then(run, run);
    this.#running = result;
    return result;
  }

  /** Commits exactly these offsets, also ones that go back. */
  commitTo(places: readonly Committed[]): Promise<KafkaError | undefined> {
    for (const { feed, offset } of places) feed.named = offset;
    const { member, has } = this.#options;
    const former = member();
    // A member that has lost a partition while this waited may have joined again, and its word would count.
    const run = (): Promise<KafkaError | undefined> =>
      this.#commit(places, places.every(({ feed }) => has(feed)) ? member() : former);
    const result = this.#running.then(run, run);
    this.#running = result;
    return result;
  }

  #mayBeForgotten(feed: PartitionBuffer): boolean {
    const { cluster, member } = this.#options;
    const toldAt = this.#toldAt.get(feed) ?? -Infinity;
    return member().memberId === '' && cluster.world.clock.monotonic() - toldAt >= repeatMs;
  }

  async #commit(wanted: readonly Committed[], { memberId, epoch }: MemberPlace): Promise<KafkaError | undefined> {
    const { cluster, groupId, instanceId } = this.#options;
    const topicIds = wanted.map(({ feed }) => feed.topicId);
    await cluster.metadata.ensureFresh(new Set(wanted.map(({ feed }) => feed.topic.name)));
    // An offset of a topic that was deleted and made again says nothing about the new one.
    const places = wanted.filter(({ feed }, i) => {
      const current = cluster.metadata.image.topics.get(feed.topic.name)?.topicId ?? feed.topicId;
      return topicIds[i] === undefined || topicIds[i] === current;
    });
    if (places.length === 0) return undefined;
    const byTopic = Map.groupBy(places, ({ feed }) => feed.topic.name);
    const topics = Array.from(byTopic, ([name, of]) => {
      const partitions = of.map(({ feed, offset, metadata = '' }) => ({
        partitionIndex: feed.partition,
        committedOffset: offset,
        committedLeaderEpoch: feed.positionEpoch,
        committedMetadata: metadata,
      }));
      return { name, topicId: cluster.metadata.image.topics.get(name)?.topicId, partitions };
    });
    const request = { groupId, memberId, generationIdOrMemberEpoch: epoch, groupInstanceId: instanceId, topics };
    const answer = await cluster.request(routeTo.groupCoordinator(groupId), OffsetCommit, request);
    let rejection: KafkaError | undefined;
    for (const { name, topicId, partitions } of answer.topics) {
      const topic = name === '' ? cluster.metadata.image.nameOf(topicId) : name;
      for (const { partitionIndex, errorCode } of partitions) {
        const place = places.find(({ feed }) => feed.topic.name === topic && feed.partition === partitionIndex);
        if (place === undefined) continue;
        if (errorCode === ErrorCode.NONE) {
          place.feed.committed = place.offset;
          place.feed.committedMetadata = place.metadata;
          this.#toldAt.set(place.feed, cluster.world.clock.monotonic());
        } else {
          cluster.logger.debug({ partition: place.feed.name, error: errorName(errorCode) }, 'a commit was rejected');
          rejection ??= brokerError(
            `Cannot commit offset ${place.offset} of ${place.feed.name} for group ${groupId}`,
            errorCode,
          );
        }
      }
    }
    return rejection;
  }
}
