/**
 * The `__transaction_state` records: the producer and transaction state of a transactional ID (KIP-98, KIP-890). A key
 * starts with its record type and a value with an int16 version.
 */
import { array, int16, int32, int64, int8, string } from '../schema/field.ts';
import { data } from '../schema/message.ts';

export const TransactionLogKey = data('TransactionLogKey', {
  recordType: 0,
  versions: [0, 0],
  fields: {
    transactionalId: string(),
  },
});

export const TransactionLogValue = data('TransactionLogValue', {
  recordType: 0,
  versions: [0, 1],
  flexibleSince: 1,
  fields: {
    producerId: int64(),
    previousProducerId: int64({ since: 1, default: -1, tag: 0 }),
    nextProducerId: int64({ since: 1, default: -1, tag: 1 }),
    producerEpoch: int16(),
    nextProducerEpoch: int16({ since: 1, default: -1, tag: 3 }),
    transactionTimeoutMs: int32(),
    transactionStatus: int8(),
    transactionPartitions: array(
      {
        topic: string(),
        partitionIds: array(int32()),
      },
      { nullable: true },
    ),
    transactionLastUpdateTimestampMs: int64(),
    transactionStartTimestampMs: int64(),
    clientTransactionVersion: int16({ since: 1, default: 0, tag: 2 }),
  },
});
