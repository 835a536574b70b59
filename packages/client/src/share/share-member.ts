/**
 * A share consumer's membership in its group, together with its share sessions.
 *
 * ShareGroupHeartbeat is a subset of ConsumerGroupHeartbeat with the same epoch rules, so the member runs the consumer
 * protocol's state machine. A revocation completes immediately, because partitions have no exclusive owner.
 */
import { randomUuid, type Millis, type Uuid } from '@tidelog/base';
import { ShareGroupHeartbeat } from '@tidelog/protocol';
import { untilStalled } from '../cluster/close-timeout.ts';
import { within } from '../cluster/retry-deadline.ts';
import { ConsumerSession } from '../consumer/group/consumer-session.ts';
import { assignmentOf, pairsOf, without, type Assignment } from '../consumer/core/assignment.ts';
import { problemsOf } from '../consumer/health.ts';
import { hasCode, isRetriableError, KafkaError } from '../kafka-error.ts';
import { ShareFetcher, type ShareFetcherOptions } from './share-fetcher.ts';

export interface ShareMemberOptions extends Omit<ShareFetcherOptions, 'memberId' | 'onFailure'> {
  readonly topics: readonly string[];
  readonly rackId: string | null;
  readonly onAssigned: (partitions: Assignment) => void;
  readonly onRevoked: (partitions: Assignment) => void;
  /** Called for an error that retrying cannot fix. The owner must then call `close`. */
  readonly onFailure: (error: unknown) => void;
}

/** The time limit for closing the sessions and leaving the group, if `closeTimeoutMs` is set. */
const leaveTimeoutMs: Millis = 5000;
/** The coordinator of a cluster's first group loads within milliseconds, so retries start early by default. */
const firstBackoffMs: Millis = 10;

export class ShareMember {
  readonly fetcher: ShareFetcher;
  readonly #options: ShareMemberOptions;
  readonly #memberId: Uuid;
  readonly #startedAt: Millis;
  readonly #closing = new AbortController();
  readonly #left = Promise.withResolvers<void>();
  readonly #stopListening: () => void;
  #session: ConsumerSession | undefined;

  /** Starts joining the group. */
  constructor(options: ShareMemberOptions) {
    const { world, metadata } = options.cluster;
    this.#options = options;
    this.#memberId = randomUuid(world.random);
    this.#startedAt = world.clock.monotonic();
    this.fetcher = new ShareFetcher({ ...options, memberId: this.#memberId });
    this.#stopListening = metadata.onUpdate(() => {
      this.#session?.refreshed();
      this.fetcher.route();
    });
    this.#join().catch((error: unknown) => {
      if (!this.#closing.signal.aborted) options.onFailure(error);
    });
  }

  problems(failure: unknown, overdue: readonly string[]): string[] {
    const { cluster, groupId: id, maxFetchWaitMs } = this.#options;
    const session = this.#session;
    const now = cluster.world.clock.monotonic();
    return problemsOf({
      now,
      failure,
      group: session && { id, session },
      searchingSince: session === undefined ? this.#startedAt : undefined,
      missing: this.#missingTopics(),
      buffers: [],
      overdue: [...this.fetcher.problems(now), ...overdue],
      maxFetchWaitMs,
    });
  }

  /**
   * Sends the remaining acknowledgements, closes the sessions and leaves the group. Never rejects. With `closingSince`,
   * the default close limit replaces `leaveTimeoutMs`. Heartbeats are no progress: they continue if a leader is down.
   */
  async close(closingSince?: Millis): Promise<void> {
    const { cluster, groupId: group } = this.#options;
    this.#closing.abort();
    const leave = async (): Promise<void> => {
      // The coordinator makes the leaders release a departed member's records, so acknowledge them first.
      await this.fetcher.close();
      this.#session?.close();
      if (this.#session !== undefined) await this.#left.promise;
    };
    const leaveInTime = async (): Promise<void> => {
      if (closingSince === undefined) await within(cluster.world, leaveTimeoutMs, leave());
      else if ((await untilStalled(cluster.world, leave(), () => closingSince)) === 'stalled')
        throw new KafkaError('TIMED_OUT', 'No response from the broker before the close timeout');
    };
    await leaveInTime().catch((err: unknown) => {
      cluster.logger.warn({ group, err }, 'cannot leave the share group; the member will time out');
    });
    this.#stopListening();
    this.fetcher.stop();
    this.#session?.stop();
  }

  async #join(): Promise<void> {
    const { cluster, groupId, topics, rackId, onAssigned } = this.#options;
    await this.#connect();
    this.#closing.signal.throwIfAborted();
    for (const topic of this.#missingTopics()) {
      cluster.logger.warn({ group: groupId, topic }, 'the topic does not exist; waiting for it to be created');
    }
    const host = {
      cluster,
      groupId,
      rackId,
      instanceId: null,
      purpose: `group ${this.#memberId}`,
      rebalanceTimeoutMs: 0,
      own: (partitions: Assignment) => {
        this.fetcher.route(assignmentOf([...pairsOf(this.fetcher.assignment), ...pairsOf(partitions)]));
        onAssigned(partitions);
      },
      revoke: (partitions: Assignment) => Promise.resolve(this.#revoke(partitions)),
      lose: (partitions: Assignment) => this.#revoke(partitions),
      onIdentity: () => undefined,
      onEnd: (error?: unknown) => this.#onEnd(error),
    };
    const backoff = { ...host.cluster.backoff, baseMs: host.cluster.retryBackoffMs ?? firstBackoffMs };
    this.#session = new ConsumerSession(host, { api: ShareGroupHeartbeat, memberId: this.#memberId, backoff });
    this.#session.subscribe(topics);
  }

  async #connect(): Promise<void> {
    const { cluster, groupId: group, topics } = this.#options;
    for (;;) {
      try {
        return await cluster.connect({ topics, signal: this.#closing.signal });
      } catch (error) {
        if (!isRetriableError(error)) throw error;
        cluster.logger.warn({ group, err: error }, 'no broker is reachable; retrying');
      }
    }
  }

  #revoke(partitions: Assignment): void {
    this.fetcher.route(without(this.fetcher.assignment, partitions));
    this.#options.onRevoked(partitions);
  }

  #onEnd(error: unknown): void {
    this.#left.resolve();
    if (error === undefined || this.#closing.signal.aborted) return;
    const { groupId, onFailure } = this.#options;
    if (hasCode(error, 'UNSUPPORTED_VERSION')) onFailure(noShareGroups(error));
    else onFailure(hasCode(error, 'GROUP_ID_NOT_FOUND') ? otherGroupType(groupId, error) : error);
  }

  #missingTopics(): string[] {
    const { cluster, topics } = this.#options;
    return topics.filter((topic) => cluster.metadata.image.errorOf(topic) !== undefined);
  }
}

function otherGroupType(groupId: string, cause: unknown): KafkaError {
  const text = `Cannot join share group ${groupId}: GROUP_ID_NOT_FOUND. A group of another type has this ID`;
  const advice = 'Use another name, or delete that group (tidelog groups, kafka-consumer-groups)';
  return new KafkaError('GROUP_ID_NOT_FOUND', `${text}. ${advice}`, { cause });
}

function noShareGroups(cause: unknown): KafkaError {
  const needs = 'They require Tidelog or Apache Kafka 4.2 or later, with the feature share.version at 1 or higher';
  const text = `The cluster does not support share groups. ${needs} (tidelog cluster features, kafka-features)`;
  return new KafkaError('UNSUPPORTED_VERSION', text, { cause });
}
