import { topicNamePartitions } from '../../common-structs.ts';
import { api } from '../../schema/api.ts';
import { array, int16, int32, int64, string } from '../../schema/field.ts';

/** Returns the transaction state of the given transactional IDs (KIP-664). */
export const DescribeTransactions = api('DescribeTransactions', {
  key: 65,
  versions: [0, 0],
  flexibleSince: 0,

  request: {
    transactionalIds: array(string()),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    transactionStates: array({
      errorCode: int16(),
      transactionalId: string(),
      transactionState: string(),
      transactionTimeoutMs: int32(),
      transactionStartTimeMs: int64(),
      producerId: int64(),
      producerEpoch: int16(),
      topics: array(topicNamePartitions),
    }),
  },
});
