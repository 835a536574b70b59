/** Routes a share group member's assigned partitions to their leaders, and keeps a share session with each leader. */
import { RateLimitedLog, type Millis, type Timer } from '@tidelog/base';
import { emptyAssignment, pairsOf, type Assignment } from '../consumer/core/assignment.ts';
import { RetryBackoff } from '../cluster/core/backoff.ts';
import { KafkaError } from '../kafka-error.ts';
import { unresponsiveAfterMs } from '../problem-list.ts';
import { planFetches } from './core/fetch-quotas.ts';
import type { TopicIdPartition } from './core/partition-locks.ts';
import { ShareChannel, type ShareChannelHost } from './share-channel.ts';

export interface ShareFetcherOptions extends Omit<ShareChannelHost, 'wake' | 'onFetchFailed'> {
  /** Returns how many more records the application can take, given how many the member holds. */
  readonly demand: (heldCount: number) => number;
  /** Called for an error that retrying cannot fix. */
  readonly onFailure: (error: KafkaError) => void;
}

/** The errors that stop the consumer, besides those that are fatal to any client. All others are retried. */
const permanentErrors: ReadonlySet<string> = new Set([
  'TOPIC_AUTHORIZATION_FAILED',
  'GROUP_AUTHORIZATION_FAILED',
  'INVALID_ARGUMENT',
  // Fetching again would use up the deliveries of valid records that other members can read.
  'UNSUPPORTED_COMPRESSION_TYPE',
]);

export class ShareFetcher {
  readonly #options: ShareFetcherOptions;
  readonly #host: ShareChannelHost;
  readonly #log: RateLimitedLog;
  readonly #channels = new Map<number, ShareChannel>();
  readonly #refreshBackoff: RetryBackoff;
  #assignment = emptyAssignment;
  /** When to refresh the metadata next. It is finite while an assigned partition has no known leader. */
  #refreshAt: Millis = Infinity;
  #leaderlessSince: Millis = Infinity;
  #timer: Timer | undefined;
  #timerAt: Millis = Infinity;
  #isScheduled = false;
  #isStopped = false;
  #closed: PromiseWithResolvers<void> | undefined;

  constructor(options: ShareFetcherOptions) {
    const { world, logger } = options.cluster;
    this.#options = options;
    this.#host = { ...options, wake: () => this.wake(), onFetchFailed: (error) => this.#onFetchFailed(error) };
    this.#log = new RateLimitedLog(world, logger);
    this.#refreshBackoff = new RetryBackoff(world.random, options.cluster.backoff);
  }

  get assignment(): Assignment {
    return this.#assignment;
  }

  /** Describes the leaders from which the member has been unable to fetch for a while. */
  problems(now: Millis): string[] {
    const problems = [...this.#channels.values()].flatMap((channel) => channel.problem(now) ?? []);
    const leaderlessMs = now - this.#leaderlessSince;
    if (leaderlessMs <= unresponsiveAfterMs) return problems;
    return [...problems, `An assigned partition has had no leader for ${Math.round(leaderlessMs / 1000)} s`];
  }

  /** Sets the assignment. Call it without an argument after a metadata update. */
  route(assignment: Assignment = this.#assignment): void {
    const { metadata, world } = this.#options.cluster;
    this.#assignment = assignment;
    const routes = Array.from(pairsOf(assignment), ([topic, partition]) => {
      const topicId = metadata.topic(topic)?.topicId;
      const leader = metadata.image.leaderOf(topic, partition);
      return topicId === undefined || leader === undefined ? undefined : { topic, topicId, partition, leader };
    });
    const known = routes.filter((route) => route !== undefined);
    const byLeader: Map<number, TopicIdPartition[]> = Map.groupBy(known, ({ leader }) => leader.nodeId);
    for (const nodeId of byLeader.keys()) {
      if (!this.#channels.has(nodeId)) this.#channels.set(nodeId, new ShareChannel(this.#host, nodeId));
    }
    for (const [nodeId, { session }] of this.#channels) session.assign(byLeader.get(nodeId) ?? []);
    if (known.length === routes.length) {
      this.#refreshAt = Infinity;
      this.#leaderlessSince = Infinity;
      this.#refreshBackoff.reset();
    } else if (this.#refreshAt === Infinity) {
      this.#leaderlessSince = world.clock.monotonic();
      this.#refreshAt = this.#leaderlessSince;
    }
    this.wake();
  }

  /** Sends the due requests at the end of this event loop iteration, so that its acknowledgements travel together. */
  wake(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#options.cluster.world.timers.endOfTurn(() => {
      this.#isScheduled = false;
      if (!this.#isStopped) this.#sendRequests();
    });
  }

  /** Abandons all locks, sends the remaining acknowledgements and closes the sessions. */
  close(): Promise<void> {
    this.#closed ??= Promise.withResolvers();
    for (const channel of this.#channels.values()) channel.update((out) => channel.session.close(out));
    this.wake();
    return this.#closed.promise;
  }

  /** Closes the connections. Acknowledgements that are not confirmed yet fail. */
  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
    const error = new KafkaError('CLOSED', 'The share consumer was closed before the acknowledgement was confirmed');
    for (const channel of this.#channels.values()) channel.update((out) => channel.session.abort(error, out));
  }

  #sendRequests(): void {
    const now = this.#options.cluster.world.clock.monotonic();
    const channels = [...this.#channels.values()];
    let heldCount = 0;
    for (const channel of channels) {
      channel.update((out) => channel.session.checkLocks(now, out));
      heldCount += channel.session.heldCount;
    }
    const candidates = channels.map(({ session }) => session.candidate(now));
    const leaders = candidates.filter((candidate) => candidate !== undefined);
    const quotas = planFetches(this.#closed === undefined ? this.#options.demand(heldCount) : 0, leaders);
    for (const [index, channel] of channels.entries()) channel.sendNext(candidates[index] && quotas.shift());
    if (channels.every(({ session }) => !session.isOpen)) this.#closed?.resolve();
    if (now >= this.#refreshAt) {
      this.#refreshAt = now + this.#refreshBackoff.next();
      this.#refreshMetadata();
    }
    this.#wakeAt(Math.min(this.#refreshAt, ...channels.map(({ session }) => session.nextDeadline(now))), now);
  }

  #wakeAt(time: Millis, now: Millis): void {
    if (time >= this.#timerAt) return;
    this.#timer?.cancel();
    this.#timerAt = time;
    this.#timer = this.#options.cluster.world.timers.after(Math.ceil(time - now), () => {
      this.#timerAt = Infinity;
      this.wake();
    });
  }

  #onFetchFailed(error: KafkaError): void {
    const { cluster, groupId: group, onFailure } = this.#options;
    if (error.fatal || permanentErrors.has(error.code)) return onFailure(error);
    const isExpected =
      error.retriable && error.code !== 'CORRUPT_MESSAGE' && error.code !== 'SHARE_SESSION_LIMIT_REACHED';
    const isBrief = this.problems(cluster.world.clock.monotonic()).length === 0;
    if (isExpected && isBrief) cluster.logger.debug({ group, err: error }, 'share fetch failed; retrying');
    else this.#log.write('warn', 'fetch', { group, err: error }, 'share fetch failed; retrying');
    this.#refreshMetadata();
  }

  #refreshMetadata(): void {
    const { cluster } = this.#options;
    const onFailure = (err: unknown): void => cluster.logger.debug({ err }, 'metadata refresh failed');
    cluster.refreshLeaders(this.#assignment.keys()).catch(onFailure);
  }
}
