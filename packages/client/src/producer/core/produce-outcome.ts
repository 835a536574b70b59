/** What the answer to a batch means for it. */
import { ErrorCode, isRetriable } from '@tidelog/protocol';

export type ProduceOutcome =
  | 'delivered'
  /** Not in the log; the same batch may succeed later. */
  | 'again'
  /** The broker does not know what the batch follows: see PartitionQueue. */
  | 'newEpoch'
  /** Too large for the topic. */
  | 'split'
  | 'rejected';

export function produceOutcome(errorCode: number, recordCount: number): ProduceOutcome {
  switch (errorCode) {
    case ErrorCode.NONE:
    // It is there from an attempt before.
    case ErrorCode.DUPLICATE_SEQUENCE_NUMBER:
      return 'delivered';
    case ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER:
    case ErrorCode.UNKNOWN_PRODUCER_ID:
    case ErrorCode.INVALID_PRODUCER_EPOCH:
      return 'newEpoch';
    case ErrorCode.MESSAGE_TOO_LARGE:
    case ErrorCode.RECORD_LIST_TOO_LARGE:
      return recordCount > 1 ? 'split' : 'rejected';
    default:
      return isRetriable(errorCode) ? 'again' : 'rejected';
  }
}
