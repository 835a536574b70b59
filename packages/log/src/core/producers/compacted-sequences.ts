/**
 * Decides about a sequence gap that compaction may have caused. Once a replica has expired or evicted a producer, its
 * cleaner can remove the producer's last batches and keep an earlier one. Producer state that is rebuilt from that log
 * has an outdated sequence number, and OUT_OF_ORDER_SEQUENCE_NUMBER would be fatal for the producer. Retention has the
 * same effect if it removes the batches of a transaction and keeps the marker, which has no sequence number.
 *
 * The batch after the gap could instead be overtaking one that is still in flight, even to a former leader. The leader
 * therefore accepts only its retry, because a producer retries its earliest unacknowledged batch first.
 */
import type { Millis } from '@tidelog/base';
import { isRetriable, type BatchHeader } from '@tidelog/protocol';
import { lastOffsetOf, lastSequenceOf, sequenceDistance, type ProducerEntry } from './producer-entry.ts';
import { inFlightWindowMs } from './producer-limit.ts';

type BatchStart = Pick<BatchHeader, 'producerEpoch' | 'baseSequence'>;

/** The earliest batch of a producer that this broker has rejected since the producer's last stored batch. */
export interface RejectedStart extends BatchStart {
  readonly error: number;
  /** By the monotonic clock. */
  readonly at: Millis;
}

export interface GapFacts {
  readonly entry: ProducerEntry;
  /** The cleaner of any replica has removed batches only below this offset. */
  readonly compactedEnd: number;
  readonly logStartOffset: number;
  readonly rejected: RejectedStart | undefined;
  readonly now: Millis;
}

export type GapDecision = 'outOfOrder' | 'awaitRetry' | 'accept';

/** Decides about a batch that has a valid producer epoch, but is neither a duplicate nor next in sequence. */
export function decideSequenceGap(batch: BatchStart, facts: GapFacts): GapDecision {
  const { entry, compactedEnd, logStartOffset, rejected, now } = facts;
  // Nothing after the start of an open transaction is compacted.
  if (entry.currentTxnFirstOffset >= 0) return 'outOfOrder';
  const expected = batch.producerEpoch === entry.producerEpoch ? lastSequenceOf(entry) + 1 : 0;
  const skipped = sequenceDistance(expected, batch.baseSequence);
  // Retention removes only a prefix, so a replica that has stored one batch has missed no later one because of it.
  const removedEnd = entry.batches.length > 0 ? compactedEnd : Math.max(compactedEnd, logStartOffset);
  // Each sequence number takes one offset.
  if (skipped <= 0 || lastOffsetOf(entry) + skipped >= removedEnd) return 'outOfOrder';
  if (rejected?.producerEpoch !== batch.producerEpoch) return 'awaitRetry';
  if (rejected.baseSequence === batch.baseSequence) return 'accept';
  // The producer may never retry the rejected batch, and must then bump its epoch.
  return overtakes(batch, rejected, now) && !isRetriable(rejected.error) ? 'outOfOrder' : 'awaitRetry';
}

/** Returns true if the batch follows a recently rejected one. */
export function overtakes(batch: BatchStart, rejected: RejectedStart, now: Millis): boolean {
  if (rejected.producerEpoch !== batch.producerEpoch || now - rejected.at >= inFlightWindowMs) return false;
  return sequenceDistance(rejected.baseSequence, batch.baseSequence) > 0;
}
