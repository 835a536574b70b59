import { api } from '../schema/api.ts';
import { array, int16, int32, int64, int8, string } from '../schema/field.ts';

/** Looks up a partition's offset for a timestamp, or a special offset such as the earliest or latest. */
// v1   returns one offset and its timestamp per partition
// v2   adds the isolation level
// v4   adds leader epochs (KIP-320)
// v5   can return OFFSET_NOT_AVAILABLE shortly after a leader election (KIP-207)
// v6   uses the flexible encoding
// v7   timestamp -3 selects the record with the largest timestamp (KIP-734)
// v8   timestamp -4 selects the first offset on local disk (KIP-405)
// v9   timestamp -5 selects the last offset in tiered storage (KIP-1005)
// v10  adds a timeout for lookups in tiered storage (KIP-1075)
// v11  timestamp -6 selects the first offset not yet in tiered storage (KIP-1023)
export const ListOffsets = api('ListOffsets', {
  key: 2,
  versions: [1, 11],
  flexibleSince: 6,

  request: {
    replicaId: int32(),
    isolationLevel: int8({ since: 2 }),
    topics: array({
      name: string(),
      partitions: array({
        partitionIndex: int32(),
        currentLeaderEpoch: int32({ since: 4, default: -1, ignorable: true }),
        timestamp: int64(),
      }),
    }),
    timeoutMs: int32({ since: 10, ignorable: true }),
  },
  response: {
    throttleTimeMs: int32({ since: 2, default: 0 }),
    topics: array({
      name: string(),
      partitions: array({
        partitionIndex: int32(),
        errorCode: int16(),
        timestamp: int64({ default: -1 }),
        offset: int64({ default: -1 }),
        leaderEpoch: int32({ since: 4, default: -1 }),
      }),
    }),
  },
});
