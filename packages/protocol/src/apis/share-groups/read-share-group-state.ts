import { shareStateBatch } from '../../common-structs.ts';
import { api } from '../../schema/api.ts';
import { array, int16, int32, int64, string, uuid } from '../../schema/field.ts';

/** Reads the persistent state of share partitions (KIP-932). */
export const ReadShareGroupState = api('ReadShareGroupState', {
  key: 84,
  versions: [0, 0],
  flexibleSince: 0,

  request: {
    groupId: string(),
    topics: array({
      topicId: uuid(),
      partitions: array({
        partition: int32(),
        leaderEpoch: int32(),
        // The leader epoch that the state must have, and where that epoch ends in the leader's log. The coordinator
        // truncates the state there. These fields are specific to Tidelog, so their tags are far above Kafka's.
        expectedLeaderEpoch: int32({ default: -1, tag: 10_000 }),
        epochEndOffset: int64({ default: -1, tag: 10_001 }),
      }),
    }),
  },
  response: {
    results: array({
      topicId: uuid(),
      partitions: array({
        partition: int32(),
        errorCode: int16(),
        errorMessage: string({ nullable: true, default: null }),
        stateEpoch: int32(),
        startOffset: int64(),
        stateBatches: array(shareStateBatch),
        // The leader epoch of the state. This field is specific to Tidelog.
        leaderEpoch: int32({ default: 0, tag: 10_000 }),
      }),
    }),
  },
});
