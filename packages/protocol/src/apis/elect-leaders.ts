import { topicNamePartitions } from '../common-structs.ts';
import { api } from '../schema/api.ts';
import { array, int16, int32, int8, string } from '../schema/field.ts';

/** Triggers a preferred or unclean leader election for partitions. */
// v1  adds unclean elections and a top-level error code (KIP-460)
// v2  uses the flexible encoding
export const ElectLeaders = api('ElectLeaders', {
  key: 43,
  versions: [0, 2],
  flexibleSince: 2,

  request: {
    electionType: int8({ since: 1 }),
    topicPartitions: array(topicNamePartitions, { nullable: true }),
    timeoutMs: int32({ default: 60000 }),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    errorCode: int16({ since: 1 }),
    replicaElectionResults: array({
      topic: string(),
      partitionResult: array({
        partitionId: int32(),
        errorCode: int16(),
        errorMessage: string({ nullable: true }),
      }),
    }),
  },
});
