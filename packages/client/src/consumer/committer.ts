/** Commits offsets to the group coordinator. At most one commit is in flight; later commits queue after it. */
import type { Millis } from '@tidelog/core';
import { ErrorCode, errorName, OffsetCommit } from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo } from '../cluster/target.ts';
import { brokerError, type KafkaError } from '../kafka-error.ts';
import type { PartitionBuffer } from './partition-buffer.ts';

export interface MemberPlace {
  readonly memberId: string;
  readonly epoch: number;
}

export interface CommitterOptions {
  readonly cluster: Cluster;
  readonly groupId: string;
  readonly instanceId: string | null;
  readonly member: () => MemberPlace;
  /** Returns true if the member has owned the partition continuously since this buffer was created. */
  readonly has: (feed: PartitionBuffer) => boolean;
}

export interface Committed {
  readonly feed: PartitionBuffer;
  readonly offset: number;
  readonly metadata?: string | undefined;
}

/**
 * How often a consumer without group membership recommits unchanged offsets. The offsets of an empty group expire
 * offsets.retention.minutes (default 7 days) after their last commit.
 */
const repeatMs: Millis = 600_000;

export class Committer {
  readonly #options: CommitterOptions;
  readonly #toldAt = new WeakMap<PartitionBuffer, Millis>();
  #running: Promise<unknown> = Promise.resolve();

  constructor(options: CommitterOptions) {
    this.#options = options;
  }

  /**
   * Commits the processed offsets that have changed. After a seek, an offset may move backward. A consumer without
   * group membership also recommits unchanged offsets periodically. Resolves with the first partition error, if any;
   * the partition's next owner then reprocesses the uncommitted messages.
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

  /** Commits the given offsets, even if they are lower than the current ones. */
  commitTo(places: readonly Committed[]): Promise<KafkaError | undefined> {
    for (const { feed, offset } of places) feed.named = offset;
    const { member, has } = this.#options;
    const former = member();
    // If a partition was lost while this commit was queued, use the old member epoch. The member may have rejoined, and
    // the coordinator would accept the stale offset under the new epoch.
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
    // Skip topics that were recreated: their old offsets do not apply to the new topic.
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
          cluster.logger.debug(
            { partition: place.feed.name, error: errorName(errorCode) },
            'the coordinator rejected an offset commit',
          );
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
