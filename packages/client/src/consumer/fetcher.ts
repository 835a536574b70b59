/**
 * Fills the partition buffers. Keeps one Fetch request in flight per broker, using incremental fetch sessions. A
 * broker's fetch loop runs only while one of its partitions has buffer space, so a paused consumer sends no fetches.
 */
import type { Millis } from '@tidelog/core';
import { ErrorCode, errorName, Fetch, type RequestInputOf, type ResponseOf } from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { within } from '../cluster/retry-deadline.ts';
import { routeTo } from '../cluster/target.ts';
import { isRetriableError, KafkaError, brokerError } from '../kafka-error.ts';
import { FetchSession, type SessionRequest } from './core/fetch-session.ts';
import type { Feeds } from './feeds.ts';
import type { FetchedPartition, PartitionBuffer } from './partition-buffer.ts';

export interface FetcherOptions {
  readonly cluster: Cluster;
  readonly feeds: Feeds;
  /** The name of this consumer's dedicated fetch connections. A long poll would block other requests. */
  readonly purpose: string;
  readonly isReadCommitted: boolean;
  readonly rackId: string;
  readonly maxBufferedBytes: number;
  readonly minFetchBytes?: number | undefined;
  readonly maxFetchWaitMs?: Millis | undefined;
  readonly partitionFetchBytes?: number | undefined;
  /** Called after OFFSET_OUT_OF_RANGE from the leader. The position must be reset. */
  readonly onLost: (feed: PartitionBuffer) => void;
  /** Called after a leader change. Fetching stops until the position is validated against the new leader's log. */
  readonly onMoved: (feed: PartitionBuffer) => void;
  /** Called with a non-retriable error. */
  readonly onFailure: (error: unknown) => void;
}

type Request = RequestInputOf<typeof Fetch>;

const fetchMaxBytes = 16 * 1024 * 1024;
/**
 * The maximum fetch wait while a partition's buffer is full. That partition will need data again soon and must not wait
 * for a long poll on idle partitions.
 */
const shortWaitMs: Millis = 50;
const restMs: Millis = 100;
const corruptTries = 3;
/** The time limit for closing a fetch session. Brokers can evict an unused session after two minutes anyway. */
const goodbyeMs: Millis = 1000;

export class Fetcher {
  readonly #options: FetcherOptions;
  readonly #busy = new Set<number>();
  /** The fetch sessions by node ID. */
  readonly #sessions = new Map<number, FetchSession<PartitionBuffer>>();
  readonly #corrupt = new Map<PartitionBuffer, number>();
  readonly #partitionMaxBytes: number;
  readonly #maxWaitMs: Millis;
  #fetches = 0;
  #fetchedBytes = 0;
  /** The sum of `maxBytes` over all in-flight fetches. */
  #askedBytes = 0;
  #isRefreshing = false;
  #isClosed = false;

  constructor(options: FetcherOptions) {
    this.#options = options;
    this.#partitionMaxBytes = options.partitionFetchBytes ?? 1024 * 1024;
    this.#maxWaitMs = options.maxFetchWaitMs ?? 500;
    options.feeds.onHungry = () => this.kick();
  }

  /** Starts a fetch loop for every idle broker that has fetchable partitions. */
  kick(): void {
    if (this.#isClosed) return;
    for (const [nodeId] of this.#hungry()) {
      if (this.#busy.has(nodeId)) continue;
      this.#busy.add(nodeId);
      this.#serve(nodeId).catch((error: unknown) => this.#options.onFailure(error));
    }
    if (this.#sessions.size > this.#busy.size) this.#leaveOthers();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#options.cluster.closeConnections(this.#options.purpose);
    await Promise.all([...this.#sessions.keys()].map((nodeId) => this.#leave(nodeId)));
  }

  /** Returns the partitions that are ready to fetch and have buffer space, grouped by broker. */
  #hungry(): Map<number, PartitionBuffer[]> {
    const { feeds, maxBufferedBytes, cluster } = this.#options;
    const byBroker = new Map<number, PartitionBuffer[]>();
    const now = cluster.world.clock.monotonic();
    const isFull = feeds.bufferedBytes >= maxBufferedBytes;
    let isHomeless = false;
    for (const feed of feeds.all) {
      const { position, bufferedBytes, isReadable, restsUntil, topic, partition } = feed;
      if (position === undefined || !isReadable || restsUntil > now) continue;
      if (bufferedBytes >= this.#partitionMaxBytes || (isFull && bufferedBytes > 0)) continue;
      const { image } = cluster.metadata;
      const leader = cluster.metadata.isStale(topic.name) ? undefined : image.leaderOf(topic.name, partition);
      if (leader === undefined || feed.isAheadOf(leader, image.topics.get(topic.name)?.topicId)) {
        isHomeless = true;
        continue;
      }
      if (feed.positionEpoch >= 0 && leader.leaderEpoch > feed.checkedEpoch) {
        this.#options.onMoved(feed);
        continue;
      }
      const nodeId = feed.preferredReplica ?? leader.nodeId;
      const others = byBroker.get(nodeId);
      if (others === undefined) byBroker.set(nodeId, [feed]);
      else others.push(feed);
    }
    if (isHomeless) this.#refresh();
    return byBroker;
  }

  async #serve(nodeId: number): Promise<void> {
    try {
      for (;;) {
        const feeds = this.#hungry().get(nodeId);
        if (this.#isClosed || feeds === undefined) return;
        await this.#fetch(nodeId, feeds);
      }
    } finally {
      this.#busy.delete(nodeId);
      if (!this.#isClosed) this.#leaveOthers();
    }
  }

  /** Closes the fetch sessions on brokers that no longer serve this consumer, to free their session cache slots. */
  #leaveOthers(): void {
    const { cluster, feeds } = this.#options;
    for (const nodeId of this.#sessions.keys()) {
      const isRead = ({ topic, partition, preferredReplica }: PartitionBuffer): boolean => {
        return (preferredReplica ?? cluster.metadata.image.leaderOf(topic.name, partition)?.nodeId) === nodeId;
      };
      if (!this.#busy.has(nodeId) && !feeds.all.some(isRead)) void this.#leave(nodeId);
    }
  }

  async #leave(nodeId: number): Promise<void> {
    const { cluster } = this.#options;
    const last = this.#sessions.get(nodeId)?.end();
    this.#sessions.delete(nodeId);
    if (last === undefined || !cluster.metadata.image.brokers.has(nodeId)) return;
    try {
      const request = { ...last, maxWaitMs: 0, minBytes: 0, topics: [], forgottenTopicsData: [] };
      await within(cluster.world, goodbyeMs, cluster.requestOnce(routeTo.broker(nodeId), Fetch, request));
    } catch (error) {
      cluster.logger.debug({ nodeId, error }, 'cannot close the fetch session; the broker will evict it');
    }
  }

  async #fetch(nodeId: number, feeds: readonly PartitionBuffer[]): Promise<void> {
    const { cluster, purpose } = this.#options;
    const session = this.#sessions.get(nodeId) ?? new FetchSession<PartitionBuffer>();
    this.#sessions.set(nodeId, session);
    const request = this.#requestFor(feeds, session.next(feeds));
    this.#askedBytes += request.maxBytes;
    let response: ResponseOf<typeof Fetch>;
    try {
      const requestTimeoutMs = cluster.requestTimeoutMs + this.#maxWaitMs;
      response = await cluster.requestOnce(routeTo.broker(nodeId), Fetch, request, { purpose, requestTimeoutMs });
      if (!session.answered(response)) return;
      if (response.errorCode !== ErrorCode.NONE) throw brokerError('Fetch request failed', response.errorCode);
    } catch (error) {
      if (this.#isClosed) return;
      if (!isRetriableError(error)) throw error;
      session.failed();
      cluster.logger.debug({ nodeId, error }, 'fetch request failed; retrying');
      for (const feed of feeds) this.#doubt(feed);
      return;
    } finally {
      this.#askedBytes -= request.maxBytes;
    }
    this.#learn(response);
    this.#fetches++;
    for (const { topic, topicId, partitions } of response.responses) {
      const name = topic === '' ? cluster.metadata.image.nameOf(topicId) : topic;
      // The topic was evicted from the metadata cache. The session would not resend this data, so reset it.
      if (name === undefined) {
        session.failed();
        continue;
      }
      for (const fetched of partitions) {
        // The partition may have been revoked or repositioned meanwhile. After a seek, the end offset is still valid.
        const feed = this.#options.feeds.get(name, fetched.partitionIndex);
        if (feed === undefined) continue;
        if (fetched.errorCode === ErrorCode.NONE) this.#hearEnd(feed, fetched);
        if (session.isAt(feed)) this.#take(feed, fetched);
      }
    }
    const now = cluster.world.clock.monotonic();
    // A partition omitted from the response is up to date. Partitions with an error are backing off.
    for (const feed of feeds) if (feed.end !== undefined && feed.restsUntil <= now) feed.heardAt = now;
    // Wake handlers only after the next fetch is sent. Handlers that never await I/O would otherwise delay it.
    cluster.world.timers.endOfTurn(() => this.#options.feeds.filled.wake());
  }

  #requestFor(
    feeds: readonly PartitionBuffer[],
    { named, forgotten, ...session }: SessionRequest<PartitionBuffer>,
  ): Request & { readonly maxBytes: number } {
    const { isReadCommitted, rackId, feeds: all, maxBufferedBytes } = this.#options;
    // The broker fills the response in request order. Put the least recently served partitions first for fairness.
    const inTurn = named.toSorted((one, other) => one.lastFetch - other.lastFetch);
    const topics = byTopic(inTurn, ({ partition, leaderEpoch: currentLeaderEpoch, position: fetchOffset = 0 }) => {
      return { partition, currentLeaderEpoch, fetchOffset, partitionMaxBytes: this.#partitionMaxBytes };
    });
    const isBehind = all.all.some((feed) => feed.isReadable && feed.bufferedBytes >= this.#partitionMaxBytes);
    // The first fetch of a partition returns immediately, so that its end offset is known even if it has no records.
    const isNew = feeds.some(({ end }) => end === undefined);
    // Leave half of the free memory for other brokers. A broker returns at least one batch regardless of the limit.
    const room = (maxBufferedBytes - all.bufferedBytes - this.#askedBytes) / 2;
    return {
      ...session,
      maxWaitMs: isNew ? 0 : isBehind ? Math.min(shortWaitMs, this.#maxWaitMs) : this.#maxWaitMs,
      minBytes: this.#options.minFetchBytes ?? 1,
      maxBytes: Math.max(1, Math.min(fetchMaxBytes, Math.floor(room))),
      isolationLevel: isReadCommitted ? 1 : 0,
      topics,
      forgottenTopicsData: byTopic(forgotten, ({ partition }) => partition),
      rackId,
    };
  }

  /** Stores the addresses of new leaders from a Fetch response (KIP-951). */
  #learn({ nodeEndpoints }: ResponseOf<typeof Fetch>): void {
    this.#options.cluster.metadata.image.addBrokers(nodeEndpoints);
  }

  #hearEnd(feed: PartitionBuffer, { highWatermark, lastStableOffset }: FetchedPartition): void {
    feed.end = this.#options.isReadCommitted && lastStableOffset >= 0 ? lastStableOffset : highWatermark;
  }

  #take(feed: PartitionBuffer, fetched: FetchedPartition): void {
    const { onFailure, onLost, cluster } = this.#options;
    const { errorCode, preferredReadReplica, currentLeader } = fetched;
    switch (errorCode) {
      case ErrorCode.NONE:
        if ((fetched.records?.byteLength ?? 0) > 0) feed.lastFetch = this.#fetches;
        if (preferredReadReplica >= 0) feed.preferredReplica = preferredReadReplica;
        return this.#accept(feed, fetched);
      case ErrorCode.OFFSET_OUT_OF_RANGE:
        // A follower may be lagging, so retry on the leader before resetting the position.
        if (feed.preferredReplica === undefined) return onLost(feed);
        feed.preferredReplica = undefined;
        return;
      case ErrorCode.TOPIC_AUTHORIZATION_FAILED:
        return onFailure(brokerError(`Cannot fetch from ${feed.name}`, errorCode));
      default:
        cluster.logger.debug(
          { partition: feed.name, error: errorName(errorCode) },
          'fetch returned a partition error; retrying',
        );
        if (currentLeader.leaderId >= 0) {
          cluster.metadata.image.updateLeader(feed.topic.name, feed.partition, currentLeader);
        }
        this.#doubt(feed);
    }
  }

  #accept(feed: PartitionBuffer, fetched: FetchedPartition): void {
    try {
      const { isReadCommitted, maxBufferedBytes } = this.#options;
      this.#fetchedBytes += fetched.records?.byteLength ?? 0;
      feed.accept(fetched, { isReadCommitted, maxBufferedBytes, fetchedBytes: this.#fetchedBytes });
      this.#corrupt.delete(feed);
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error;
      const tries = (this.#corrupt.get(feed) ?? 0) + 1;
      this.#corrupt.set(feed, tries);
      this.#options.cluster.logger.warn({ partition: feed.name, error }, 'fetched a corrupt batch; retrying');
      // Repeated failures mean that the log itself is corrupt.
      if (tries >= corruptTries) this.#options.onFailure(error);
      else this.#doubt(feed);
    }
  }

  /** Backs off the partition after a fetch error and refreshes its leader. */
  #doubt(feed: PartitionBuffer): void {
    const { cluster } = this.#options;
    feed.preferredReplica = undefined;
    feed.restsUntil = cluster.world.clock.monotonic() + restMs;
    cluster.metadata.invalidate(feed.topic.name);
    this.#refresh();
  }

  /** Refreshes metadata for the assigned topics, then resumes fetching after a backoff even if the refresh failed. */
  #refresh(): void {
    if (this.#isRefreshing || this.#isClosed) return;
    this.#isRefreshing = true;
    const { cluster, feeds } = this.#options;
    const topics = new Set(feeds.all.map(({ topic }) => topic.name));
    const goOn = (): void => {
      cluster.world.timers.after(restMs, () => {
        this.#isRefreshing = false;
        this.kick();
      });
    };
    cluster.metadata.refresh(topics).then(goOn, goOn);
  }
}

function byTopic<T>(feeds: readonly PartitionBuffer[], of: (feed: PartitionBuffer) => T) {
  return Array.from(
    Map.groupBy(feeds, ({ topic }) => topic.name),
    ([topic, ofTopic]) => ({ topic, topicId: ofTopic[0]?.topicId, partitions: ofTopic.map(of) }),
  );
}
