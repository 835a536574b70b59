/**
 * Logs the consumer fetches that are out of range. The group coordinator cannot see every deletion of unread records,
 * because a running consumer resets its offset at once, and may never commit.
 */
import { logEvent, type LogEvent, type Logger, type Millis, type TopicPartition, type World } from '@tidelog/base';
import type { RequestContext } from '@tidelog/net';
import { ErrorCode } from '@tidelog/protocol';
import type { Replica } from '../replication/replica.ts';
import type { PartitionResult } from './partition-result.ts';

interface FetchedOffset extends TopicPartition {
  readonly fetchOffset: number;
}

const noSuchOffset = 'The log has no such offset.';
const waitReportIntervalMs: Millis = 60_000;

export class OutOfRangeLog {
  readonly #clock: World['clock'];
  readonly #logger: Logger;
  /** The log start offset at each connection's previous fetch of a partition. */
  readonly #fetchedLogStarts = new Map<number, WeakMap<Replica, number>>();
  readonly #waitReportedAt = new WeakMap<Replica, Millis>();

  constructor({ clock }: Pick<World, 'clock'>, logger: Logger) {
    this.#clock = clock;
    this.#logger = logger;
  }

  /**
   * Reports a consumer's fetch that is out of range. The deletion overtook the consumer if the offset still existed at
   * its previous fetch. Otherwise, the consumer has sought to that offset or is repeating the fetch.
   */
  onFetched(result: PartitionResult, context: RequestContext): void {
    const { partition: fetched, errorCode, logStartOffset } = result;
    const { topic, partition, replica, position } = fetched;
    if (fetched.isFollowerFetch || replica === undefined || logStartOffset < 0) return;
    const logStarts = this.#fetchedLogStarts.get(context.connectionId) ?? this.#track(context);
    const existed = position.fetchOffset >= (logStarts.get(replica) ?? Infinity);
    logStarts.set(replica, logStartOffset);
    const { fetchOffset } = position;
    if (result.resetWaitsFor !== undefined) return this.#onWaiting(replica, fetchOffset, result.resetWaitsFor, context);
    if (errorCode !== ErrorCode.OFFSET_OUT_OF_RANGE || result.unconfirmed !== undefined) return;
    const records = fetchOffset < 0 ? 0 : Math.max(0, logStartOffset - fetchOffset);
    // A single offset can be a transaction marker.
    const event = existed && records > 1 ? 'records-skipped' : 'offset-out-of-range';
    const reason = records > 0 ? `The next ${records} records have been deleted.` : noSuchOffset;
    this.#write({ event, reason, records }, { topic, partition, fetchOffset }, context);
  }

  /** Reports an offset beyond the log end, once the other replicas have confirmed that they lack it too. */
  onBeyondEnd(offset: FetchedOffset, context: RequestContext): void {
    this.#write({ event: 'offset-out-of-range', reason: noSuchOffset, records: 0 }, offset, context);
  }

  /** The consumer gets no error, and repeats the fetch until the brokers return. */
  #onWaiting(replica: Replica, fetchOffset: number, brokerIds: readonly number[], context: RequestContext): void {
    const now = this.#clock.monotonic();
    if (now - (this.#waitReportedAt.get(replica) ?? -Infinity) < waitReportIntervalMs) return;
    this.#waitReportedAt.set(replica, now);
    const { topic, partition } = replica;
    const reason =
      `Its reset waits for broker ${brokerIds.join(' and ')}, which is fenced and must confirm the log end. ` +
      'Start that broker, or give the consumer another offset.';
    this.#write({ event: 'offset-out-of-range', reason, records: 0 }, { topic, partition, fetchOffset }, context);
  }

  #write(
    cause: Pick<LogEvent, 'event' | 'reason'> & { readonly records: number },
    { topic, partition, fetchOffset }: FetchedOffset,
    { principal, remoteAddress: host, clientId }: RequestContext,
  ): void {
    const message = `a consumer fetched offset ${fetchOffset} of ${topic}-${partition}, which is out of range`;
    logEvent(this.#logger, { ...cause, message, topic, partition, principal, host, clientId });
  }

  #track(context: RequestContext): WeakMap<Replica, number> {
    const { connectionId } = context;
    const logStarts = new WeakMap<Replica, number>();
    this.#fetchedLogStarts.set(connectionId, logStarts);
    context.onDisconnect(() => this.#fetchedLogStarts.delete(connectionId));
    return logStarts;
  }
}
