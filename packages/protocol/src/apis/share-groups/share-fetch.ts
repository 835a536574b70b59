import { brokerEndpoint, shareAcknowledgements, topicIdPartitions } from '../../common-structs.ts';
import { api } from '../../schema/api.ts';
import { array, boolean, int16, int32, int64, int8, records, string, struct, uuid } from '../../schema/field.ts';

/** Acquires records for a share group member and acknowledges previously acquired ones (KIP-932). */
// v2  adds a strict record limit mode (KIP-1206); can renew acquisition locks (KIP-1222)
export const ShareFetch = api('ShareFetch', {
  key: 78,
  versions: [1, 2],
  flexibleSince: 0,

  request: {
    groupId: string({ nullable: true, default: null }),
    memberId: string({ nullable: true }),
    shareSessionEpoch: int32(),
    maxWaitMs: int32(),
    minBytes: int32(),
    maxBytes: int32({ default: 2147483647 }),
    maxRecords: int32(),
    batchSize: int32(),
    shareAcquireMode: int8({ since: 2, default: 0, ignorable: true }),
    isRenewAck: boolean({ since: 2, default: false }),
    topics: array(shareAcknowledgements),
    forgottenTopicsData: array(topicIdPartitions),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    errorCode: int16(),
    errorMessage: string({ nullable: true, default: null }),
    acquisitionLockTimeoutMs: int32(),
    responses: array({
      topicId: uuid(),
      partitions: array({
        partitionIndex: int32(),
        errorCode: int16(),
        errorMessage: string({ nullable: true, default: null }),
        acknowledgeErrorCode: int16(),
        acknowledgeErrorMessage: string({ nullable: true, default: null }),
        currentLeader: struct({
          leaderId: int32(),
          leaderEpoch: int32(),
        }),
        records: records(),
        acquiredRecords: array({
          firstOffset: int64(),
          lastOffset: int64(),
          deliveryCount: int16(),
        }),
      }),
    }),
    nodeEndpoints: array(brokerEndpoint),
  },
});
