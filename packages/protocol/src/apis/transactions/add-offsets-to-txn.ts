import { api } from '../../schema/api.ts';
import { int16, int32, int64, string } from '../../schema/field.ts';

/** Registers a consumer group with a transaction, so that the producer can commit that group's offsets in it. */
// v2  can return PRODUCER_FENCED (KIP-588)
// v3  uses the flexible encoding
// v4  can return TRANSACTION_ABORTABLE (KIP-890)
export const AddOffsetsToTxn = api('AddOffsetsToTxn', {
  key: 25,
  versions: [0, 4],
  flexibleSince: 3,

  request: {
    transactionalId: string(),
    producerId: int64(),
    producerEpoch: int16(),
    groupId: string(),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    errorCode: int16(),
  },
});
