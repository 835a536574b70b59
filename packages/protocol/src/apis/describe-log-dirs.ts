import { topicNamePartitions } from '../common-structs.ts';
import { api } from '../schema/api.ts';
import { array, boolean, int16, int32, int64, string } from '../schema/field.ts';

/** Describes the log directories of a broker and the replicas in them. */
// v2  uses the flexible encoding
// v3  adds a top-level error code
// v4  reports the total and usable bytes of each directory (KIP-827)
// v5  reports whether a directory is cordoned (KIP-1066)
export const DescribeLogDirs = api('DescribeLogDirs', {
  key: 35,
  versions: [1, 5],
  flexibleSince: 2,

  request: {
    topics: array(topicNamePartitions, { nullable: true }),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    errorCode: int16({ since: 3 }),
    results: array({
      errorCode: int16(),
      logDir: string(),
      topics: array({
        name: string(),
        partitions: array({
          partitionIndex: int32(),
          partitionSize: int64(),
          offsetLag: int64(),
          isFutureKey: boolean(),
          // A Tidelog extension: the offset below which the replica has compacted its log.
          cleanOffset: int64({ since: 2, default: -1, tag: 10_000 }),
        }),
      }),
      totalBytes: int64({ since: 4, default: -1 }),
      usableBytes: int64({ since: 4, default: -1 }),
      isCordoned: boolean({ since: 5, default: false }),
    }),
  },
});
