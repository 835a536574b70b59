/** Sends requests to the leader of a queue, and creates the queue if it is missing. */
import type { RequestFor } from '@tidelog/net';
import { ErrorCode, type Api, type ResponseOf } from '@tidelog/protocol';
import type { Admin } from '../admin/admin.ts';
import { settle } from '../admin/items.ts';
import { deleteTopicById } from '../admin/topics.ts';
import type { CallOptions } from '../call-options.ts';
import type { Cluster, RequestOnceOptions, RequestOptions } from '../cluster/cluster.ts';
import { withdrawingUnsent, within, type RetryDeadline } from '../cluster/retry-deadline.ts';
import { routeTo } from '../cluster/target.ts';
import { brokerError, hasCode, isRetriableError, KafkaError } from '../kafka-error.ts';
import { explainUnsupported, listQueues, type QueueCreator } from './queue-creator.ts';

interface QueueLeaderHost {
  readonly cluster: Cluster;
  readonly admin: Admin;
  readonly creator: QueueCreator;
}

export interface SendOptions extends CallOptions, Pick<RequestOptions, 'purpose' | 'retry' | 'onUploadProgress'> {
  /** The deadline of a call that has begun earlier. It replaces `timeoutMs` and `signal`. */
  readonly deadline?: RetryDeadline;
  /** Creates a missing queue instead of failing with `UNKNOWN_TOPIC_OR_PARTITION`. */
  readonly create?: boolean;
  /** Called before a retry. The failed attempt may have taken effect. */
  readonly onRetry?: (failure: unknown) => void;
}

/** Sends a request until it has an outcome, and passes each failed attempt to `onRetry`. */
export type Send<Result> = (onRetry: (failure: unknown) => void) => Promise<Result>;

export const isMissingQueue = (error: unknown): boolean => hasCode(error, 'UNKNOWN_TOPIC_OR_PARTITION');

export class QueueLeader {
  readonly #admin: Admin;
  readonly #creator: QueueCreator;
  readonly #replicationFactor: number | undefined;
  readonly cluster: Cluster;
  readonly name: string;

  constructor({ cluster, admin, creator }: QueueLeaderHost, name: string, replicationFactor?: number) {
    this.#admin = admin;
    this.#creator = creator;
    this.#replicationFactor = replicationFactor;
    this.cluster = cluster;
    this.name = name;
  }

  /** Sends a request once, and throws the error of its response. */
  async sendOnce<A extends Api>(api: A, request: RequestFor<A>, options: RequestOnceOptions): Promise<ResponseOf<A>> {
    const target = routeTo.leader(this.name, 0);
    try {
      const response = await this.cluster.requestOnce(target, api, request, options);
      const { errorCode, errorMessage } = response as { errorCode: number; errorMessage: string | null };
      if (errorCode === ErrorCode.NONE) return response;
      // The leader may not know a new topic yet. The refreshed metadata shows whether the queue is missing.
      const code = errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION ? ErrorCode.NOT_LEADER_OR_FOLLOWER : errorCode;
      throw brokerError(`${api.name} failed for queue ${this.name}`, code, errorMessage);
    } catch (error) {
      if (isRetriableError(error)) this.cluster.invalidate(target);
      return explainUnsupported(error);
    }
  }

  /** Sends a request, and retries temporary errors until the timeout. */
  async send<A extends Api>(api: A, request: RequestFor<A>, options: SendOptions): Promise<ResponseOf<A>> {
    const { purpose, create = false, deadline = this.cluster.retryDeadline(options) } = options;
    const { signal } = deadline;
    let { onUploadProgress } = options;
    for (let hasCreated = false; ;) {
      try {
        // A request timeout would close the connection, which other calls share.
        const totalTimeoutMs = deadline.remainingMs + this.cluster.requestTimeoutMs;
        const attempt = { signal, purpose, totalTimeoutMs, onUploadProgress };
        return await withdrawingUnsent(request, (body) => {
          return within(this.cluster.world, deadline.remainingMs, this.sendOnce(api, body, attempt));
        });
      } catch (error) {
        if (hasCode(error, 'UNKNOWN_PRODUCER_ID')) throw this.#unknownOutcome(api, error);
        if (!isRetriableError(error) || (isMissingQueue(error) && !create)) throw error;
        const failure = isMissingQueue(error) ? this.#stillCreating() : error;
        deadline.recordFailure(failure);
        // Uploading a request that keeps being rejected is not progress.
        onUploadProgress = undefined;
        options.onRetry?.(failure);
        if (isMissingQueue(error) && !hasCreated) {
          hasCreated = await deadline.until(this.#tryCreate(deadline.remainingMs));
          if (hasCreated) continue;
        }
      }
      if (!(await deadline.backOff())) throw deadline.timedOut(`${api.name} for queue ${this.name}`);
    }
  }

  /** Creates the topic unless it exists. Concurrent calls share their requests. */
  create(): Promise<void> {
    return this.#creator.create(this.name, this.#replicationFactor);
  }

  /** Never deletes an ordinary topic, or a queue that a worker has created again before a retry. */
  async delete(options: CallOptions): Promise<void> {
    const { cluster, name } = this;
    const described = await settle(this.#admin.describeTopics([name], options));
    const [error] = Object.values(described.failures);
    if (error !== undefined && !isMissingQueue(error)) throw error;
    const topicId = described.results[name]?.topicId;
    if (!(await listQueues(cluster, options)).includes(name) || topicId === undefined) return;
    await deleteTopicById(cluster, { name, topicId }, options);
    cluster.invalidate(routeTo.leader(name, 0));
  }

  /** The leader may have overwritten the request's receipt, so no further retry can succeed. */
  #unknownOutcome(api: Api, cause: unknown): KafkaError {
    const text = `${api.name} for queue ${this.name} got no response, and may or may not have taken effect`;
    return new KafkaError('TIMED_OUT', `${text}: the leader no longer remembers it`, { cause });
  }

  /** Replaces the usual error for a missing topic, whose advice is about names and permissions. */
  #stillCreating(): KafkaError {
    return new KafkaError('UNKNOWN_TOPIC_OR_PARTITION', `Queue ${this.name} is still being created`);
  }

  async #tryCreate(timeoutMs: number): Promise<boolean> {
    try {
      await within(this.cluster.world, timeoutMs, this.create());
      return true;
    } catch (error) {
      if (!isRetriableError(error)) throw error;
      return false;
    }
  }
}
