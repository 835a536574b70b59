import { quorumEpochResponse, raftListener } from '../../common-structs.ts';
import { api } from '../../schema/api.ts';
import { array, int32, string, uuid } from '../../schema/field.ts';

/** Sent by a newly elected leader of the metadata quorum to announce its epoch to the voters (KIP-595). */
// v1  flexible encoding; adds the voter's directory ID and the leader's endpoints (KIP-853)
export const BeginQuorumEpoch = api('BeginQuorumEpoch', {
  key: 53,
  versions: [0, 1],
  flexibleSince: 1,

  request: {
    clusterId: string({ nullable: true, default: null }),
    voterId: int32({ since: 1, default: -1, ignorable: true }),
    topics: array({
      topicName: string(),
      partitions: array({
        partitionIndex: int32(),
        voterDirectoryId: uuid({ since: 1, ignorable: true }),
        leaderId: int32(),
        leaderEpoch: int32(),
      }),
    }),
    leaderEndpoints: array(raftListener, { since: 1, ignorable: true }),
  },
  response: quorumEpochResponse,
});
