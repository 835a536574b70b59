import { quorumEpochResponse, raftListener } from '../../common-structs.ts';
import { api } from '../../schema/api.ts';
import { array, int32, string, uuid } from '../../schema/field.ts';

/** Sent by a resigning leader of the metadata quorum to name its preferred successors (KIP-595). */
// v1  flexible encoding; adds the successors' directory IDs and the leader's endpoints (KIP-853)
export const EndQuorumEpoch = api('EndQuorumEpoch', {
  key: 54,
  versions: [0, 1],
  flexibleSince: 1,

  request: {
    clusterId: string({ nullable: true, default: null }),
    topics: array({
      topicName: string(),
      partitions: array({
        partitionIndex: int32(),
        leaderId: int32(),
        leaderEpoch: int32(),
        preferredSuccessors: array(int32(), { until: 0, ignorable: true }),
        preferredCandidates: array(
          {
            candidateId: int32(),
            candidateDirectoryId: uuid(),
          },
          { since: 1, ignorable: true },
        ),
      }),
    }),
    leaderEndpoints: array(raftListener, { since: 1, ignorable: true }),
  },
  response: quorumEpochResponse,
});
