import { brokerEndpoint, shareAcknowledgements } from '../../common-structs.ts';
import { api } from '../../schema/api.ts';
import { array, boolean, int16, int32, string, struct, uuid } from '../../schema/field.ts';

/** Acknowledges acquired records of a share group (KIP-932). */
// v2  can renew acquisition locks (KIP-1222)
export const ShareAcknowledge = api('ShareAcknowledge', {
  key: 79,
  versions: [1, 2],
  flexibleSince: 0,

  request: {
    groupId: string({ nullable: true, default: null }),
    memberId: string({ nullable: true }),
    shareSessionEpoch: int32(),
    isRenewAck: boolean({ since: 2, default: false }),
    topics: array(shareAcknowledgements),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    errorCode: int16(),
    errorMessage: string({ nullable: true, default: null }),
    acquisitionLockTimeoutMs: int32({ since: 2 }),
    responses: array({
      topicId: uuid(),
      partitions: array({
        partitionIndex: int32(),
        errorCode: int16(),
        errorMessage: string({ nullable: true, default: null }),
        currentLeader: struct({
          leaderId: int32(),
          leaderEpoch: int32(),
        }),
      }),
    }),
    nodeEndpoints: array(brokerEndpoint),
  },
});
