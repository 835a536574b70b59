/**
 * Detects records that were deleted before they were consumed. The coordinator sees a group that is stopped or stuck.
 * Only the fetched broker sees a running consumer, which resets its offset at once and may never commit.
 */
import { logEvent, type LogEvent, type Logger, type TopicPartition } from '@tidelog/core';
import type { RequestContext } from '@tidelog/net';
import { ErrorCode } from '@tidelog/protocol';
import type { PartitionResult } from '../fetch/partition-reader.ts';
import type { Replica } from '../replication/replica.ts';
import type { CommittedPosition } from './time-lags.ts';

export class SkippedRecords {
  readonly #logger: Logger;
  readonly #reportedUpTo = new WeakMap<CommittedPosition['offsets'], Map<number, number>>();
  /** The log start offset at each connection's previous fetch of a partition. */
  readonly #fetchedLogStarts = new Map<number, WeakMap<Replica, number>>();

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** Reports the records between a group's committed offset and a higher log start offset, once each. */
  onLogStart({ groupId: group, offsets, topic, partition }: CommittedPosition, logStartOffset: number): void {
    // Read the offset again, because the group may have committed while the leader's response was in flight.
    const committedOffset = offsets.get(partition)?.offset ?? -1;
    // A consumer that has read everything can stay one offset below the end, which is then a transaction marker.
    if (committedOffset < 0 || logStartOffset <= committedOffset + 1) return;
    const reportedUpTo = this.#reportedUpTo.get(offsets) ?? new Map<number, number>();
    const records = logStartOffset - Math.max(committedOffset, reportedUpTo.get(partition) ?? 0);
    if (records <= 0) return;
    this.#reportedUpTo.set(offsets, reportedUpTo.set(partition, logStartOffset));
    logEvent(this.#logger, { ...skippedEvent(group, { topic, partition }, records), committedOffset, logStartOffset });
  }

  /**
   * Reports a consumer's fetch that is out of range. The deletion overtook the consumer if the offset still existed at
   * its previous fetch. Otherwise, the consumer has sought to that offset or is repeating the fetch.
   */
  onFetched({ partition: fetched, errorCode, logStartOffset }: PartitionResult, context: RequestContext): void {
    const { topic, partition, replica, position } = fetched;
    if (fetched.isFollowerFetch || replica === undefined || logStartOffset < 0) return;
    const logStarts = this.#fetchedLogStarts.get(context.connectionId) ?? this.#track(context);
    const existed = position.fetchOffset >= (logStarts.get(replica) ?? Infinity);
    logStarts.set(replica, logStartOffset);
    if (errorCode !== ErrorCode.OFFSET_OUT_OF_RANGE) return;
    const { principal, remoteAddress: host, clientId } = context;
    const message = `a consumer fetched offset ${position.fetchOffset} of ${topic}-${partition}, which is out of range`;
    const records = position.fetchOffset < 0 ? 0 : Math.max(0, logStartOffset - position.fetchOffset);
    // A single offset can be a transaction marker.
    const event = existed && records > 1 ? 'records-skipped' : 'offset-out-of-range';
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

export function skippedEvent(group: string, { topic, partition }: TopicPartition, records: number): LogEvent {
  const message = `${records} records of ${topic}-${partition} were deleted before group ${group} consumed them`;
  return { event: 'records-skipped', message, group, topic, partition, records };
}
