import { shareStateBatch, shareStateResponse } from '../../common-structs.ts';
import { api } from '../../schema/api.ts';
import { array, int32, int64, string, uuid } from '../../schema/field.ts';

/** Writes the persistent state of share partitions (KIP-932). */
// v1  adds the number of records whose delivery is complete (KIP-1226)
export const WriteShareGroupState = api('WriteShareGroupState', {
  key: 85,
  versions: [0, 1],
  flexibleSince: 0,

  request: {
    groupId: string(),
    topics: array({
      topicId: uuid(),
      partitions: array({
        partition: int32(),
        stateEpoch: int32(),
        leaderEpoch: int32(),
        startOffset: int64(),
        deliveryCompleteCount: int32({ since: 1, default: -1, ignorable: true }),
        stateBatches: array(shareStateBatch),
      }),
    }),
  },
  response: shareStateResponse,
});
