import { api } from '../../schema/api.ts';
import { boolean, int16, int32, int64, string } from '../../schema/field.ts';

/** Assigns a producer ID and epoch, and fences any earlier producer with the same transactional ID. */
// v2  uses the flexible encoding
// v3  a producer can send its current ID and epoch to recover from an error (KIP-360)
// v4  can return PRODUCER_FENCED (KIP-588)
// v5  can return TRANSACTION_ABORTABLE (KIP-890)
// v6  adds two-phase commit; not yet stable (KIP-939)
export const InitProducerId = api('InitProducerId', {
  key: 22,
  versions: [0, 6],
  flexibleSince: 2,
  latestStable: 5,
  request: {
    transactionalId: string({ nullable: true }),
    transactionTimeoutMs: int32(),
    producerId: int64({ since: 3, default: -1 }),
    producerEpoch: int16({ since: 3, default: -1 }),
    enable2Pc: boolean({ since: 6, default: false }),
    keepPreparedTxn: boolean({ since: 6, default: false }),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    errorCode: int16(),
    producerId: int64({ default: -1 }),
    producerEpoch: int16(),
    ongoingTxnProducerId: int64({ since: 6, default: -1 }),
    ongoingTxnProducerEpoch: int16({ since: 6, default: -1 }),
  },
});
