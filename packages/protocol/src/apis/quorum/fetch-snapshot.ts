import { raftNodeEndpoint } from '../../common-structs.ts';
import { api } from '../../schema/api.ts';
import { array, int16, int32, int64, records, string, struct, uuid } from '../../schema/field.ts';

/** Fetches a chunk of a metadata log snapshot (KIP-630). */
// v1  adds the replica's directory ID and the leader's endpoints (KIP-853)
export const FetchSnapshot = api('FetchSnapshot', {
  key: 59,
  versions: [0, 1],
  flexibleSince: 0,

  request: {
    clusterId: string({ nullable: true, default: null, tag: 0 }),
    replicaId: int32({ default: -1 }),
    maxBytes: int32({ default: 2147483647 }),
    topics: array({
      name: string(),
      partitions: array({
        partition: int32(),
        currentLeaderEpoch: int32(),
        snapshotId: struct({
          endOffset: int64(),
          epoch: int32(),
        }),
        position: int64(),
        replicaDirectoryId: uuid({ since: 1, tag: 0, ignorable: true }),
      }),
    }),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    errorCode: int16(),
    topics: array({
      name: string(),
      partitions: array({
        index: int32(),
        errorCode: int16(),
        snapshotId: struct({
          endOffset: int64(),
          epoch: int32(),
        }),
        currentLeader: struct(
          {
            leaderId: int32(),
            leaderEpoch: int32(),
          },
          { tag: 0 },
        ),
        size: int64(),
        position: int64(),
        unalignedRecords: records(),
      }),
    }),
    nodeEndpoints: array(raftNodeEndpoint, { since: 1, tag: 0 }),
  },
});
