/**
 * Validates batches of idempotent and transactional producers. The caller first checks for duplicates. This module then
 * checks the producer epoch, the transaction verification (KIP-890) and the sequence number, in that order. An unknown
 * or expired producer may start with any sequence number, unless it would overtake a rejected batch (`ProducerLimit`).
 *
 * The log never returns UNKNOWN_PRODUCER_ID. It also never returns DUPLICATE_SEQUENCE_NUMBER, because clients treat
 * that error as an acknowledgment, and a batch with an old sequence number may have been rejected and never stored.
 */
import { ErrorCode, type BatchHeader } from '@tidelog/protocol';
import type { Verification } from './pending-verifications.ts';
import { isNextSequence, lastSequenceOf, type ProducerEntry, type TransactionMarker } from './producer-entry.ts';

export interface Rejection {
  readonly error: ErrorCode;
  readonly detail: string;
}

export interface BatchContext {
  readonly entry: ProducerEntry | undefined;
  readonly verification: Verification | undefined;
  /** True for client batches. Sequence numbers of other batches are not validated. */
  readonly checkSequence: boolean;
}

/**
 * Rejects a stale producer epoch. This check runs before transaction verification, so that a producer whose transaction
 * was ended by the coordinator gets the recoverable INVALID_PRODUCER_EPOCH instead of INVALID_TXN_STATE.
 */
export function checkEpoch(header: BatchHeader, entry: ProducerEntry | undefined): Rejection | undefined {
  if (entry === undefined || header.producerEpoch >= entry.producerEpoch) return undefined;
  return rejection(
    ErrorCode.INVALID_PRODUCER_EPOCH,
    header,
    `the epoch is lower than the current producer epoch ${entry.producerEpoch}`,
  );
}

export function checkDataBatch(header: BatchHeader, context: BatchContext): Rejection | undefined {
  const { entry } = context;
  const wrong = context.checkSequence ? checkSequence(header, context) : undefined;
  if (wrong !== undefined) return wrong;
  if (entry !== undefined && entry.currentTxnFirstOffset >= 0 && !header.isTransactional) {
    return rejection(ErrorCode.INVALID_TXN_STATE, header, 'non-transactional batch during an open transaction');
  }
  return undefined;
}

function checkSequence(header: BatchHeader, { entry, verification }: BatchContext): Rejection | undefined {
  const first = header.baseSequence;
  if (entry === undefined) {
    // Reject a batch that overtakes an earlier one whose transaction is still being verified. This applies only to
    // unknown producers, because for a known producer the lower sequence number may come from a delayed retry.
    if (verification !== undefined && first > verification.lowestSequence) {
      return outOfOrder(
        header,
        `sequence ${first} arrived before the earlier sequence ${verification.lowestSequence}, whose ` +
          'transaction is still being verified',
      );
    }
    if (verification?.supportsEpochBump !== true || first === 0) return undefined;
    return outOfOrder(header, `the first sequence of an unknown producer must be 0, got ${first}`);
  }
  if (header.producerEpoch !== entry.producerEpoch) {
    return first === 0 ? undefined : outOfOrder(header, `the first sequence of a new epoch must be 0, got ${first}`);
  }
  const last = lastSequenceOf(entry);
  return isNextSequence(last, first)
    ? undefined
    : outOfOrder(header, `out-of-order sequence ${first}: the last sequence is ${last}`);
}

/** Validates a transaction marker. From transaction.version 2 on, the marker must bump the producer epoch. */
export function checkMarker(
  header: BatchHeader,
  marker: TransactionMarker,
  log: { readonly entry: ProducerEntry | undefined; readonly transactionVersion: number },
): Rejection | undefined {
  const { entry, transactionVersion } = log;
  if (entry === undefined) return undefined;
  const isRepetition = header.producerEpoch === entry.producerEpoch && entry.currentTxnFirstOffset < 0;
  const lowest = transactionVersion >= 2 && !isRepetition ? entry.producerEpoch + 1 : entry.producerEpoch;
  if (header.producerEpoch < lowest) {
    return rejection(
      ErrorCode.INVALID_PRODUCER_EPOCH,
      header,
      `the transaction marker's epoch must be at least ${lowest}`,
    );
  }
  if (marker.coordinatorEpoch < entry.coordinatorEpoch) {
    const detail =
      `coordinator epoch ${marker.coordinatorEpoch} is lower than the current coordinator epoch ` +
      `${entry.coordinatorEpoch}`;
    return rejection(ErrorCode.TRANSACTION_COORDINATOR_FENCED, header, detail);
  }
  return undefined;
}

function outOfOrder(header: BatchHeader, detail: string): Rejection {
  return rejection(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, header, detail);
}

function rejection(error: ErrorCode, header: BatchHeader, detail: string): Rejection {
  return { error, detail: `producer ${header.producerId} epoch ${header.producerEpoch}: ${detail}` };
}
