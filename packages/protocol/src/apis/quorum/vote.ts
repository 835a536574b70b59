import { raftNodeEndpoint } from '../../common-structs.ts';
import { api } from '../../schema/api.ts';
import { array, boolean, int16, int32, int64, string, uuid } from '../../schema/field.ts';

/** Requests a vote or pre-vote from a voter of the metadata quorum (KIP-595). */
// v1  adds directory IDs, which distinguish a voter with a replaced disk (KIP-853)
// v2  adds pre-votes, which do not bump the epoch (KIP-996)
export const Vote = api('Vote', {
  key: 52,
  versions: [0, 2],
  flexibleSince: 0,

  request: {
    clusterId: string({ nullable: true, default: null }),
    voterId: int32({ since: 1, default: -1, ignorable: true }),
    topics: array({
      topicName: string(),
      partitions: array({
        partitionIndex: int32(),
        replicaEpoch: int32(),
        replicaId: int32(),
        replicaDirectoryId: uuid({ since: 1, ignorable: true }),
        voterDirectoryId: uuid({ since: 1, ignorable: true }),
        lastOffsetEpoch: int32(),
        lastOffset: int64(),
        preVote: boolean({ since: 2 }),
      }),
    }),
  },
  response: {
    errorCode: int16(),
    topics: array({
      topicName: string(),
      partitions: array({
        partitionIndex: int32(),
        errorCode: int16(),
        leaderId: int32(),
        leaderEpoch: int32(),
        voteGranted: boolean(),
      }),
    }),
    nodeEndpoints: array(raftNodeEndpoint, { since: 1, tag: 0 }),
  },
});
