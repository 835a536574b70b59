/**
 * A member's share session with one broker (KIP-932). It decides which request to send next and applies the responses.
 *
 * Every request takes the next session epoch, so only one is in flight, with one exception: a ShareAcknowledge may
 * follow a long poll on the same connection. Tidelog then completes the long poll early, and Apache Kafka handles the
 * acknowledgement after it. A fetch that carries acknowledgements never waits, because that would delay their outcome.
 *
 * The broker releases a member's records when its session ends. After any failure of a whole request, the member
 * therefore treats all its locks on that broker as lost and opens a new session.
 */
import type { Backoff, Millis, Random } from '@tidelog/base';
import { ErrorCode, type ResponseOf, type ShareAcknowledge, type ShareFetch } from '@tidelog/protocol';
import { RetryBackoff } from '../../cluster/core/backoff.ts';
import { brokerError, KafkaError } from '../../kafka-error.ts';
import type { Acknowledgements, AcknowledgeType } from './acknowledgements.ts';
import { readAcquired } from './acquired-records.ts';
import type { FetchCandidate, FetchQuota } from './fetch-quotas.ts';
import {
  PartitionLocks,
  type LockEffect,
  type LockTimes,
  type RecordLock,
  type TopicIdPartition,
} from './partition-locks.ts';

const renewalsPerLock = 3;

export interface ShareSessionOptions {
  readonly nodeId: number;
  readonly autoRenew: boolean;
  readonly random: Random;
  readonly backoff: Backoff;
}

export interface ShareRequest {
  readonly epoch: number;
  /** Set for a ShareFetch, and undefined for a ShareAcknowledge. */
  readonly fetch: FetchQuota | undefined;
  readonly partitions: ReadonlyMap<PartitionLocks, Acknowledgements | undefined>;
  /** The partitions that the request fetches from, including those that it does not list. */
  readonly fetched: Iterable<PartitionLocks>;
  readonly forgotten: readonly TopicIdPartition[];
}

export type ShareResponse = ResponseOf<typeof ShareFetch> | ResponseOf<typeof ShareAcknowledge>;
type FetchedPartition = ResponseOf<typeof ShareFetch>['responses'][number]['partitions'][number];

export type SessionEffect =
  | LockEffect
  /** Reports a failed fetch. The metadata may be stale. */
  | { readonly kind: 'report'; readonly error: KafkaError }
  /** Closes the connection, which also ends the session on the broker. */
  | { readonly kind: 'disconnect' };

const openEpoch = 0;
const closeEpoch = -1;
const maxEpoch = 2 ** 31 - 1;
/** Renewals also keep the connection from being closed as idle, which would end the session. */
const maxRenewIntervalMs: Millis = 60_000;
/** These errors mean that the broker has no state for the partition, so the member has lost its locks there. */
const leadershipErrors: ReadonlySet<string> = new Set([
  'NOT_LEADER_OR_FOLLOWER',
  'FENCED_LEADER_EPOCH',
  'UNKNOWN_TOPIC_ID',
  'UNKNOWN_TOPIC_OR_PARTITION',
]);

const keyOf = (topicId: string, partition: number): string => `${topicId} ${partition}`;

export class ShareSession {
  readonly #options: ShareSessionOptions;
  readonly #backoff: RetryBackoff;
  readonly #partitions = new Map<string, PartitionLocks>();
  /** Includes every partition with locks or unsent acknowledgements, so that a request need not visit the others. */
  readonly #active = new Set<PartitionLocks>();
  #assigned: ReadonlySet<PartitionLocks> = new Set();
  /** The partitions that the broker has in the session. */
  #listed: ReadonlySet<PartitionLocks> = new Set();
  #inFlight: ShareRequest[] = [];
  #epoch = openEpoch;
  #lockMs: Millis = 0;
  #checkAt: Millis = Infinity;
  #fetchAt: Millis = 0;
  #hasBacklog = false;
  #isClosing = false;

  constructor(options: ShareSessionOptions) {
    this.#options = options;
    this.#backoff = new RetryBackoff(options.random, options.backoff);
  }

  get isOpen(): boolean {
    return this.#epoch !== openEpoch;
  }

  get heldCount(): number {
    let count = 0;
    for (const partition of this.#active) count += partition.heldCount;
    return count;
  }

  /** Sets the partitions to fetch. Records of other partitions stay locked and can still be acknowledged. */
  assign(partitions: readonly TopicIdPartition[]): void {
    const assigned = partitions.map((id) => {
      const key = keyOf(id.topicId, id.partition);
      const partition = this.#partitions.get(key) ?? new PartitionLocks(id);
      this.#partitions.set(key, partition);
      return partition;
    });
    this.#assigned = new Set(assigned);
  }

  /** Returns the session's input for `planFetches`, or undefined if it has nothing to fetch from. */
  candidate(now: Millis): FetchCandidate | undefined {
    if (this.#assigned.size === 0 || this.#isClosing) return undefined;
    const canFetch = this.#inFlight.length === 0 && now >= this.#fetchAt;
    return { canFetch, hasBacklog: this.#hasBacklog, requested: this.#inFlight[0]?.fetch?.maxRecords ?? 0 };
  }

  nextDeadline(now: Millis): Millis {
    return Math.min(this.#checkAt, this.#fetchAt > now ? this.#fetchAt : Infinity);
  }

  /** Expires and renews the locks that are due. */
  checkLocks(now: Millis, out: SessionEffect[]): void {
    if (now < this.#checkAt) return;
    const stallMs = now - this.#checkAt;
    this.#checkAt = Math.min(...Array.from(this.#active, (one) => one.check(now, stallMs, out)));
  }

  /**
   * Queues an acknowledgement and returns the set of acknowledgements that it will be sent with. Returns an error if
   * the lock is lost or the record is already acknowledged.
   */
  acknowledge(lock: RecordLock, type: AcknowledgeType): Acknowledgements | KafkaError {
    if (lock.state === 'held') return lock.partition.acknowledge(lock, type);
    if (lock.state !== 'acknowledged') return lock.state;
    const record = `offset ${lock.record.offset} of ${lock.partition.name}`;
    return new KafkaError('INVALID_ARGUMENT', `Cannot ${type} ${record}: it is already acknowledged`);
  }

  /** Returns true if `autoRenew` would have renewed this lock by now. */
  needsRenewal({ expiresAt }: RecordLock, now: Millis): boolean {
    return now >= expiresAt - this.#lockMs + this.#renewIntervalMs;
  }

  /** Abandons all locks. The next request carries the remaining acknowledgements and closes the session. */
  close(out: SessionEffect[]): void {
    this.#isClosing = true;
    const error = new KafkaError('CLOSED', 'The share consumer was closed, so the record will be delivered again');
    for (const partition of this.#partitions.values()) partition.loseAll(error, out);
  }

  /** Returns the request to send now, if any. `quota` is the session's result of `planFetches`. */
  nextRequest(quota: FetchQuota | undefined): ShareRequest | undefined {
    const [first, second] = this.#inFlight;
    if (second !== undefined || (first !== undefined && first.fetch?.mayWait !== true)) return undefined;
    for (const one of this.#active) if (one.heldCount === 0 && one.unsent === undefined) this.#active.delete(one);
    const acknowledged = [...this.#active].filter(({ unsent }) => unsent !== undefined);
    const isUnused = first === undefined && this.#assigned.size === 0 && this.heldCount === 0;
    if (this.#isClosing || isUnused) return this.isOpen ? this.#send(closeEpoch, undefined, acknowledged) : undefined;
    // A ShareFetch can carry the acknowledgements only if they contain no renewal and all their partitions are
    // assigned. It cannot both renew and acquire, and it fetches from every partition that it names.
    const canRide = acknowledged.every((one) => this.#assigned.has(one) && one.unsent?.hasRenewals === false);
    if (quota !== undefined && canRide) {
      const fetch = { maxRecords: quota.maxRecords, mayWait: quota.mayWait && acknowledged.length === 0 };
      return this.#send(this.#epoch, fetch, acknowledged);
    }
    return acknowledged.length > 0 ? this.#send(this.#epoch, undefined, acknowledged) : undefined;
  }

  onResponse(request: ShareRequest, response: ShareResponse, now: Millis, out: SessionEffect[]): void {
    if (!this.#inFlight.includes(request)) return;
    if (response.errorCode !== ErrorCode.NONE) {
      const what = `Broker ${this.#options.nodeId} rejected a request of the share session`;
      return this.onFailure(request, brokerError(what, response.errorCode, response.errorMessage), now, out);
    }
    this.#inFlight = this.#inFlight.filter((other) => other !== request);
    if (response.acquisitionLockTimeoutMs > 0) this.#lockMs = response.acquisitionLockTimeoutMs;
    const times = this.#lockTimes(now);
    const results = new Map<PartitionLocks | undefined, ShareResponse['responses'][number]['partitions'][number]>();
    for (const { topicId, partitions } of response.responses) {
      for (const one of partitions) results.set(this.#partitions.get(keyOf(topicId, one.partitionIndex)), one);
    }
    for (const [partition, acknowledgements] of request.partitions) {
      if (acknowledgements === undefined) continue;
      const error = partition.errorOf('Cannot acknowledge records of', ...outcomeOf(results.get(partition)));
      if (error === undefined) partition.onConfirmed(acknowledgements, times, out);
      else partition.onRejected(acknowledgements, error, out);
      if (error !== undefined && leadershipErrors.has(error.code)) partition.abandon(error, out);
    }
    if (request.epoch === closeEpoch) return this.#reset(out);
    if (request.fetch === undefined || this.#isClosing) return;
    this.#hasBacklog = false;
    let hasFailed = false;
    for (const [partition, result] of results) {
      if (partition === undefined || !('acquiredRecords' in result)) continue;
      const hasSucceeded = this.#onFetched(partition, result, times, out);
      if (!hasSucceeded) hasFailed = true;
    }
    if (!hasFailed) this.#backoff.reset();
    else if (!this.#hasBacklog) this.#fetchAt = now + this.#backoff.next();
  }

  /** Handles a request that failed as a whole or got no response. */
  onFailure(request: ShareRequest, error: KafkaError, now: Millis, out: SessionEffect[]): void {
    if (!this.#inFlight.includes(request)) return;
    this.abort(error, out);
    this.#fetchAt = now + this.#backoff.next();
    out.push({ kind: 'report', error });
  }

  /** Ends the session without a request. Fails every acknowledgement that is not confirmed yet. */
  abort(error: KafkaError, out: SessionEffect[]): void {
    for (const { partitions } of this.#inFlight) {
      for (const [partition, sent] of partitions) if (sent !== undefined) partition.onRejected(sent, error, out);
    }
    for (const partition of this.#partitions.values()) partition.abandon(error, out);
    this.#reset(out);
  }

  /** A request lists only the partitions that have acknowledgements, or that join or leave the session. */
  #send(epoch: number, fetch: FetchQuota | undefined, acknowledged: readonly PartitionLocks[]): ShareRequest {
    const isUpdate = fetch !== undefined && this.#listed !== this.#assigned;
    const added = isUpdate ? [...this.#assigned].filter((one) => !this.#listed.has(one)) : [];
    const forgotten = isUpdate ? [...this.#listed].filter((one) => !this.#assigned.has(one)) : [];
    if (isUpdate) this.#listed = this.#assigned;
    const partitions = new Map<PartitionLocks, Acknowledgements | undefined>(added.map((one) => [one, undefined]));
    for (const partition of acknowledged) partitions.set(partition, partition.takeUnsent());
    const fetched = fetch === undefined ? [] : this.#listed;
    const request = { epoch, fetch, partitions, fetched, forgotten: forgotten.map(({ id }) => id) };
    this.#epoch = (this.#epoch % maxEpoch) + 1;
    this.#inFlight.push(request);
    return request;
  }

  /** Returns false if the partition had an error. */
  #onFetched(partition: PartitionLocks, result: FetchedPartition, times: LockTimes, out: SessionEffect[]): boolean {
    let error = partition.errorOf('Cannot fetch from', result.errorCode, result.errorMessage);
    if (error === undefined) {
      const acquired = readAcquired(result.records, result.acquiredRecords);
      this.#active.add(partition);
      partition.onAcquired(acquired, times, out);
      this.#hasBacklog ||= acquired.records.length + acquired.gaps.length > 0;
      if (acquired.unreadable.length === 0) return true;
      const { unreadable, missingCodec } = acquired;
      const batch = `The record batch at offset ${unreadable[0]} of ${partition.name}`;
      error =
        missingCodec === undefined
          ? new KafkaError('CORRUPT_MESSAGE', `${batch} is corrupt, so its records were released`)
          : new KafkaError('UNSUPPORTED_COMPRESSION_TYPE', `${batch} needs an unavailable codec: ${missingCodec}`);
    } else if (leadershipErrors.has(error.code)) partition.abandon(error, out);
    out.push({ kind: 'report', error });
    return false;
  }

  get #renewIntervalMs(): Millis {
    return Math.min(this.#lockMs / renewalsPerLock, maxRenewIntervalMs);
  }

  #lockTimes(now: Millis): LockTimes {
    const expiresAt = now + this.#lockMs;
    const renewAt = this.#options.autoRenew ? now + this.#renewIntervalMs : Infinity;
    this.#checkAt = Math.min(this.#checkAt, renewAt, expiresAt);
    return { expiresAt, renewAt };
  }

  #reset(out: SessionEffect[]): void {
    this.#epoch = openEpoch;
    this.#inFlight = [];
    this.#listed = new Set();
    this.#hasBacklog = false;
    this.#checkAt = Infinity;
    for (const [key, partition] of this.#partitions) if (!this.#assigned.has(partition)) this.#partitions.delete(key);
    out.push({ kind: 'disconnect' });
  }
}

/** Returns the error code and message of a partition's acknowledgements. */
function outcomeOf(
  result: ShareResponse['responses'][number]['partitions'][number] | undefined,
): [errorCode: number, message: string | null] {
  if (result === undefined) return [ErrorCode.UNKNOWN_SERVER_ERROR, 'the response does not mention the partition'];
  if ('acquiredRecords' in result) return [result.acknowledgeErrorCode, result.acknowledgeErrorMessage];
  return [result.errorCode, result.errorMessage];
}
