/**
 * The delivery state of one share-partition on its leader (KIP-932), like Kafka's SharePartition. See
 * docs/design/share-groups.md.
 *
 *    unread ──▶ available ──▶ acquired ◀──▶ acknowledging ──▶ finished
 *       │           ▲            │               │               ▲
 *       └──────▶ waiting ◀───────┴───────────────┴─▶ archiving ──┘
 *             (backing off)
 *
 * An acknowledgement takes effect only when it has been persisted. The leader's own decisions take effect immediately.
 * An acquisition is never persisted, so a new leader delivers acquired records again.
 */
import { DeliveryState, type StateBatch } from '@tidelog/coordinator';
import { assert, type Millis, type Random } from '@tidelog/base';
import { AcknowledgeType, type Acknowledgement } from './acknowledgements.ts';
import { deliveryLimitOf, DeliveryPolicy, maxDeliveryCount, type SharePartitionConfig } from './delivery-policy.ts';
import { LogScan, type LogBatch, type WaitingCapacity } from './log-scan.ts';
import { ceilingIndex, lengthOf, type OffsetRange } from './range-list.ts';
import { changed, maxOffset, newRange, RecordRanges, type RecordRange } from './record-ranges.ts';
import { StateChanges } from './state-changes.ts';

/** Locks expire by the monotonic clock, and backoffs end by the wall clock. */
export interface Now {
  readonly monotonic: Millis;
  readonly wall: Millis;
}

export interface LoadedState {
  readonly startOffset: number;
  /** False if `startOffset` comes from share.auto.offset.reset. */
  readonly isPersisted: boolean;
  /** Ascending and without overlaps. */
  readonly stateBatches: readonly StateBatch[];
}

export interface CoreOptions {
  readonly config: SharePartitionConfig;
  readonly random: Random;
  readonly waitingCapacity: WaitingCapacity;
}

export interface AcquireRequest {
  readonly memberId: string;
  /** The offset at which `batches` were read. */
  readonly offset: number;
  readonly batches: readonly LogBatch[];
  readonly maxRecords: number;
  /** If false, `maxRecords` is rounded up to the end of a batch (KIP-1206). */
  readonly isRecordLimit: boolean;
  /** True if the response already has records. */
  readonly hasOtherRecords: boolean;
}

export interface AcquiredRecords extends OffsetRange {
  readonly deliveryCount: number;
}

export interface Acquisition {
  readonly acquired: readonly AcquiredRecords[];
  /** True if the acquired records or the next available records must be delivered in a response of their own. */
  readonly needsIsolation: boolean;
}

export type AcknowledgeResult =
  /** Nothing was applied. */
  | { readonly kind: 'rejected'; readonly detail: string }
  /** The acknowledgements take effect only if the next write to the share coordinator succeeds. */
  | { readonly kind: 'provisional' }
  | { readonly kind: 'applied' };

/**
 * The maximum number of ranges that become available in one step, so that many ranges with the same due time do not
 * block the event loop.
 */
const maxDuePerStep = 1024;

export class SharePartitionCore {
  /** Only this class and `scan` change the ranges. */
  readonly ranges = new RecordRanges();
  readonly changes: StateChanges;
  readonly scan: LogScan;
  readonly #random: Random;
  #policy: DeliveryPolicy;
  #logStartOffset = 0;
  #dropped = { deleted: 0, exhausted: 0 };
  /** The largest difference between the wall clock and the monotonic clock so far. */
  #wallLeadMs = -Infinity;
  /** How far `configure` has advanced the clock of the backoffs. */
  #skippedBackoffMs = 0;

  constructor(state: LoadedState, { config, random, waitingCapacity }: CoreOptions, now: Now) {
    this.#random = random;
    this.#policy = new DeliveryPolicy(config, random);
    this.changes = new StateChanges(this.ranges, { ...state, startOffset: state.isPersisted ? state.startOffset : -1 });
    this.scan = new LogScan(this.ranges, this.changes, waitingCapacity);
    let next = Math.min(state.startOffset, maxOffset);
    for (const { firstOffset, lastOffset, deliveryState, deliveryCount } of state.stateBatches) {
      if (lastOffset < next || lastOffset >= maxOffset) continue;
      // The records between persisted batches were acquired on the previous leader.
      if (firstOffset > next) this.ranges.unread.add(newRange(next, firstOffset - 1));
      const range = newRange(Math.max(next, firstOffset), lastOffset, deliveryCount);
      this.#enter(range, deliveryState, now);
      next = lastOffset + 1;
    }
    this.ranges.unread.add(newRange(next, maxOffset));
    // The previous leader has reported the loaded records.
    this.takeDropped();
  }

  /** Counts the records since the last call that were deleted while waiting, or reached the delivery count limit. */
  takeDropped(): { readonly deleted: number; readonly exhausted: number } {
    const dropped = this.#dropped;
    this.#dropped = { deleted: 0, exhausted: 0 };
    return dropped;
  }

  /** The log start offset that `onLogStart` has last applied. */
  get logStartOffset(): number {
    return this.#logStartOffset;
  }

  /** The number of records that count against share.partition.max.record.locks. */
  get lockedCount(): number {
    return this.ranges.acquired.count + this.ranges.acknowledging.count;
  }

  /**
   * The number of records that may be acquired now. It is 0 while the state cannot be persisted, because records would
   * use up their deliveries without any chance of being acknowledged.
   */
  get freeLocks(): number {
    return this.changes.isPersisting
      ? Math.max(0, this.#policy.config['share.partition.max.record.locks'] - this.lockedCount)
      : 0;
  }

  /** A lower delivery limit ends the current backoffs, so that an operator can skip failing records at once. */
  configure(config: SharePartitionConfig): void {
    if (deliveryLimitOf(config) < deliveryLimitOf(this.#policy.config))
      this.#skippedBackoffMs += this.#policy.maxBackoffMs;
    this.#policy = new DeliveryPolicy(config, this.#random);
  }

  /** Applies the result of a log read, and acquires records from it. */
  acquire(request: AcquireRequest, now: Now): Acquisition {
    const { memberId, offset, batches } = request;
    const policy = this.#policy;
    const { available } = this.ranges;
    this.scan.onRead(offset, batches);
    const acquired: AcquiredRecords[] = [];
    let upTo = batches.at(-1)?.lastOffset ?? -1;
    let wanted = request.maxRecords;
    for (let first = available.nextOffset(offset); first <= upTo; first = available.nextOffset(first)) {
      const range = available.ceiling(first) as RecordRange;
      if (policy.isExhausted(range.deliveryCount)) {
        // share.delivery.count.limit has been lowered since these records were last delivered.
        available.remove(range);
        this.#release(range, now);
        continue;
      }
      if (this.freeLocks === 0) break;
      const isolationLimit = policy.isolationLimit(range);
      const needsIsolation = isolationLimit < Infinity;
      if (needsIsolation && (request.hasOtherRecords || acquired.length > 0)) return { acquired, needsIsolation };
      if (wanted > 0 && first + wanted - 1 <= range.lastOffset)
        upTo = Math.min(upTo, endOf(request, first + wanted - 1));
      const last = Math.min(range.lastOffset, upTo, first + Math.min(this.freeLocks, isolationLimit) - 1);
      for (const part of available.take(first, last)) appendAcquired(acquired, this.#lock(part, memberId, now));
      if (needsIsolation) return { acquired, needsIsolation };
      wanted -= last - first + 1;
    }
    return { acquired, needsIsolation: false };
  }

  /** Applies all of the acknowledgements or none. They must be ascending and must not overlap. */
  acknowledge(memberId: string, acknowledgements: readonly Acknowledgement[], now: Now): AcknowledgeResult {
    for (const acknowledgement of acknowledgements) {
      const detail = this.#problemOf(memberId, acknowledgement);
      if (detail !== undefined) return { kind: 'rejected', detail };
    }
    const { acquired, acknowledging, available } = this.ranges;
    let kind: 'applied' | 'provisional' = 'applied';
    for (const { firstOffset, lastOffset, type, isUndelivered } of acknowledgements) {
      for (const range of acquired.take(Math.max(firstOffset, this.#logStartOffset), lastOffset)) {
        if (type === AcknowledgeType.RENEW) {
          acquired.add(changed(range, { deadline: this.lockDeadline(now) }));
          continue;
        }
        if (isUndelivered) {
          // This undoes the acquisition, which was never persisted.
          available.add(changed(range, { deliveryCount: range.deliveryCount - 1 }));
          continue;
        }
        acknowledging.add(changed(range, { outcome: this.#policy.outcomeOf(type, range.deliveryCount) }));
        this.changes.onAcknowledged();
        kind = 'provisional';
      }
    }
    return { kind };
  }

  /** Returns true if the member holds the lock of every offset between the inclusive bounds. */
  holdsLocks(memberId: string, firstOffset: number, lastOffset: number): boolean {
    for (let offset = firstOffset; offset <= lastOffset;) {
      const range = this.ranges.acquired.ceiling(offset);
      if (range === undefined || range.firstOffset > offset || range.memberId !== memberId) return false;
      offset = range.lastOffset + 1;
    }
    return true;
  }

  /** Returns the monotonic time at which a lock expires if it is taken or renewed now. */
  lockDeadline(now: Now): Millis {
    return now.monotonic + this.#policy.config['share.record.lock.duration.ms'];
  }

  /** Ends the write that `changes.beginWrite` returned. If it failed, its acknowledgements are rolled back. */
  onWritten(result: { readonly isPersisted: boolean }, now: Now): void {
    const { acknowledging, acquired } = this.ranges;
    for (const { firstOffset, lastOffset } of this.changes.endWrite(result)) {
      for (const range of acknowledging.take(firstOffset, lastOffset)) {
        if (result.isPersisted) this.#enter(range, range.outcome, now);
        else acquired.add(range);
      }
    }
  }

  /** Releases the member's records without a backoff, because its session has closed. */
  releaseMember(memberId: string): void {
    const { acquired, acknowledging } = this.ranges;
    for (const range of acquired.toArray().filter((one) => one.memberId === memberId)) {
      acquired.remove(range);
      this.#release(range, 'noBackoff');
    }
    // If the pending write fails, these locks expire immediately.
    for (const range of acknowledging.toArray().filter((one) => one.memberId === memberId)) {
      acknowledging.remove(range);
      acknowledging.add(changed(range, { deadline: -Infinity }));
    }
  }

  /** Expires locks and makes due records available. Returns the number of expired locks. */
  onTime(now: Now): number {
    const { acquired, backingOff, available } = this.ranges;
    let expired = 0;
    for (let range = acquired.takeDue(now.monotonic); range !== undefined; range = acquired.takeDue(now.monotonic)) {
      expired += lengthOf(range);
      this.#release(range, now);
    }
    for (let left = maxDuePerStep; left > 0; left--) {
      const range = backingOff.takeDue(this.#backoffTime(now));
      if (range === undefined) break;
      available.add(range);
    }
    return expired;
  }

  /** Returns the time until `onTime` has work to do, or Infinity. */
  timeUntilDeadline(now: Now): Millis {
    const { acquired, backingOff } = this.ranges;
    return Math.min(acquired.nextDeadline - now.monotonic, backingOff.nextDeadline - this.#backoffTime(now));
  }

  /**
   * Archives the records below the new log start offset. Records in the archiving state still get their dead letters.
   */
  onLogStart(logStartOffset: number): void {
    this.#logStartOffset = logStartOffset;
    this.#archiveDeleted();
    for (const range of this.ranges.acquired.take(0, logStartOffset - 1)) {
      this.changes.onDecided(range, DeliveryState.ARCHIVED);
    }
  }

  /** Finishes the archiving records between the inclusive bounds, whose dead letters have been written. */
  onDeadLettered(firstOffset: number, lastOffset: number): void {
    for (const range of this.ranges.archiving.take(firstOffset, lastOffset)) {
      this.changes.onDecided(range, DeliveryState.ARCHIVED);
    }
  }

  /**
   * Ends the archiving state of all records, because the group no longer has a dead-letter topic. A record that may
   * only have reached an implicit delivery limit is delivered again.
   */
  onDeadLetterTopicRemoved(): void {
    const { isLimitImplicit, 'share.delivery.count.limit': limit } = this.#policy.config;
    for (const range of this.ranges.archiving.take(0, Infinity)) {
      if (isLimitImplicit === true && range.deliveryCount >= limit) this.#release(range, 'noBackoff');
      else this.changes.onDecided(range, DeliveryState.ARCHIVED);
    }
  }

  #lock(range: RecordRange, memberId: string, now: Now): RecordRange {
    assert(lengthOf(range) <= this.freeLocks, 'an acquisition would exceed share.partition.max.record.locks');
    const deliveryCount = Math.min(range.deliveryCount + 1, maxDeliveryCount);
    const deadline = this.lockDeadline(now);
    const locked = changed(range, { memberId, deliveryCount, deliverySize: lengthOf(range), deadline });
    this.ranges.acquired.add(locked);
    return locked;
  }

  #problemOf(memberId: string, { firstOffset, lastOffset, type }: Acknowledgement): string | undefined {
    const isRenewal = type === AcknowledgeType.RENEW;
    if (isRenewal && !this.#policy.config['share.renew.acknowledge.enable']) {
      return 'the group does not allow lock renewal (share.renew.acknowledge.enable)';
    }
    // As in Kafka, acknowledging a record below the start offset succeeds. Renewing its lock must fail, so that the
    // member learns that the lock is lost.
    const ignoredBelow = Math.max(this.#logStartOffset, isRenewal ? 0 : this.changes.persistedStartOffset);
    if (this.holdsLocks(memberId, Math.max(firstOffset, ignoredBelow), lastOffset)) return undefined;
    return (
      `the member does not hold all of the records ${firstOffset}-${lastOffset}: they were never acquired, were ` +
      'already acknowledged, or their lock expired (share.record.lock.duration.ms)'
    );
  }

  /** Releases a range without an acknowledgement from the member. */
  #release(range: RecordRange, backoffFrom: Now | 'noBackoff'): void {
    const outcome = this.#policy.outcomeOf(AcknowledgeType.RELEASE, range.deliveryCount);
    this.changes.onDecided(range, outcome);
    this.#enter(range, outcome, backoffFrom);
  }

  /** Adds a range that is in no set to the set for its `DeliveryState`. A finished range is dropped. */
  #enter(range: RecordRange, deliveryState: number, backoffFrom: Now | 'noBackoff'): void {
    const hasFailed = deliveryState === DeliveryState.ARCHIVING || deliveryState === DeliveryState.ARCHIVED;
    if (hasFailed && this.#policy.isExhausted(range.deliveryCount)) this.#dropped.exhausted += lengthOf(range);
    if (deliveryState === DeliveryState.ARCHIVING) return this.ranges.archiving.add(range);
    if (deliveryState === DeliveryState.ACKNOWLEDGED || deliveryState === DeliveryState.ARCHIVED) return;
    const backoffMs = backoffFrom === 'noBackoff' ? 0 : this.#policy.backoffMs(range.deliveryCount);
    if (backoffFrom === 'noBackoff' || backoffMs === 0) this.ranges.available.add(range);
    else this.ranges.backingOff.add(changed(range, { deadline: this.#backoffTime(backoffFrom) + backoffMs }));
    // The records may have been deleted while their acknowledgement was being written.
    if (range.firstOffset < this.#logStartOffset) this.#archiveDeleted();
  }

  #archiveDeleted(): void {
    this.#dropped.deleted += this.scan.archive(0, this.#logStartOffset - 1);
  }

  /** Follows the wall clock forward but never backward, so that a clock step cannot prolong a backoff. */
  #backoffTime({ monotonic, wall }: Now): Millis {
    this.#wallLeadMs = Math.max(this.#wallLeadMs, wall - monotonic);
    return monotonic + this.#wallLeadMs + this.#skippedBackoffMs;
  }
}

/**
 * Returns the last offset to acquire, given that the record at `offset` reaches `maxRecords`. This is `offset` in
 * record-limit mode, and otherwise the last offset of its batch.
 */
function endOf({ batches, isRecordLimit }: AcquireRequest, offset: number): number {
  return isRecordLimit ? offset : (batches[ceilingIndex(batches, offset)]?.lastOffset ?? offset);
}

/** Appends a range to the list, extending the previous one if possible. */
export function appendAcquired(
  list: AcquiredRecords[],
  { firstOffset, lastOffset, deliveryCount }: AcquiredRecords,
): void {
  const previous = list.at(-1);
  const isAdjacent = previous?.lastOffset === firstOffset - 1 && previous.deliveryCount === deliveryCount;
  if (isAdjacent) list[list.length - 1] = { firstOffset: previous.firstOffset, lastOffset, deliveryCount };
  else list.push({ firstOffset, lastOffset, deliveryCount });
}
