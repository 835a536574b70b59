import { partitionError } from '../../common-structs.ts';
import { api } from '../../schema/api.ts';
import { array, int32, int64, string, uuid } from '../../schema/field.ts';

/** Commits the consumed offsets of a group. */
// v3   the response reports the throttle time
// v5   the client can no longer set the offset retention time (KIP-211)
// v6   adds the leader epoch (KIP-320)
// v7   adds the group instance ID for static membership (KIP-345)
// v8   uses the flexible encoding
// v9   supports members that use the consumer group protocol (KIP-848)
// v10  topics are identified by ID instead of name (KIP-848)
export const OffsetCommit = api('OffsetCommit', {
  key: 8,
  versions: [2, 10],
  flexibleSince: 8,

  request: {
    groupId: string(),
    generationIdOrMemberEpoch: int32({ default: -1 }),
    memberId: string(),
    groupInstanceId: string({ since: 7, nullable: true, default: null }),
    retentionTimeMs: int64({ until: 4, default: -1, ignorable: true }),
    topics: array({
      name: string({ until: 9, ignorable: true }),
      topicId: uuid({ since: 10, ignorable: true }),
      partitions: array({
        partitionIndex: int32(),
        committedOffset: int64(),
        committedLeaderEpoch: int32({ since: 6, default: -1, ignorable: true }),
        committedMetadata: string({ nullable: true }),
      }),
    }),
  },
  response: {
    throttleTimeMs: int32({ since: 3, default: 0 }),
    topics: array({
      name: string({ until: 9 }),
      topicId: uuid({ since: 10 }),
      partitions: array(partitionError),
    }),
  },
});
