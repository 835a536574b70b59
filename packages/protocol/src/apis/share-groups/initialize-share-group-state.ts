import { shareStateResponse } from '../../common-structs.ts';
import { api } from '../../schema/api.ts';
import { array, int32, int64, string, uuid } from '../../schema/field.ts';

/** Initializes the persistent state of share partitions (KIP-932). */
export const InitializeShareGroupState = api('InitializeShareGroupState', {
  key: 83,
  versions: [0, 0],
  flexibleSince: 0,

  request: {
    groupId: string(),
    topics: array({
      topicId: uuid(),
      partitions: array({
        partition: int32(),
        stateEpoch: int32(),
        startOffset: int64(),
      }),
    }),
  },
  response: shareStateResponse,
});
