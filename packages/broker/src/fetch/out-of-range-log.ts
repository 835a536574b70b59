/**
 * Logs the consumer fetches that are out of range. The group coordinator cannot see every deletion of unread records,
 * because a running consumer resets its offset at once, and may never commit.
 */
import { logEvent, type Logger, type TopicPartition } from '@tidelog/base';
import type { RequestContext } from '@tidelog/net';
import { ErrorCode } from '@tidelog/protocol';
import type { Replica } from '../replication/replica.ts';
import type { PartitionResult } from './partition-reader.ts';

interface FetchedOffset extends TopicPartition {
  readonly fetchOffset: number;
}

export class OutOfRangeLog {
  readonly #logger: Logger;
  /** The log start offset at each connection's previous fetch of a partition. */
  readonly #fetchedLogStarts = new Map<number, WeakMap<Replica, number>>();

  constructor(logger: Logger) {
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
    if (errorCode !== ErrorCode.OFFSET_OUT_OF_RANGE || result.unconfirmed !== undefined) return;
    const { fetchOffset } = position;
    const records = fetchOffset < 0 ? 0 : Math.max(0, logStartOffset - fetchOffset);
    // A single offset can be a transaction marker.
    const event = existed && records > 1 ? 'records-skipped' : 'offset-out-of-range';
    this.#write(event, records, { topic, partition, fetchOffset }, context);
  }

  /** Reports an offset beyond the log end, once the other replicas have confirmed that they lack it too. */
  onBeyondEnd(offset: FetchedOffset, context: RequestContext): void {
    this.#write('offset-out-of-range', 0, offset, context);
  }

  #write(
    event: 'records-skipped' | 'offset-out-of-range',
    records: number,
    { topic, partition, fetchOffset }: FetchedOffset,
    { principal, remoteAddress: host, clientId }: RequestContext,
  ): void {
    const message = `a consumer fetched offset ${fetchOffset} of ${topic}-${partition}, which is out of range`;
    const reason = records > 0 ? `The next ${records} records have been deleted.` : 'The log has no such offset.';
    logEvent(this.#logger, { event, message, reason, records, topic, partition, principal, host, clientId });
  }

  #track(context: RequestContext): WeakMap<Replica, number> {
    const { connectionId } = context;
    const logStarts = new WeakMap<Replica, number>();
    this.#fetchedLogStarts.set(connectionId, logStarts);
    context.onDisconnect(() => this.#fetchedLogStarts.delete(connectionId));
    return logStarts;
  }
}
