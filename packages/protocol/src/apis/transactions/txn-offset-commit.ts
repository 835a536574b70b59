import { partitionError } from '../../common-structs.ts';
import { api } from '../../schema/api.ts';
import { array, int16, int32, int64, string, uuid } from '../../schema/field.ts';

/** Commits a group's offsets as part of a transaction. */
// v2  adds the leader epoch (KIP-320)
// v3  flexible encoding; adds the member ID, group instance ID and generation (KIP-447)
// v4  can return TRANSACTION_ABORTABLE (KIP-890)
// v5  implicitly adds the group to the transaction (KIP-890)
// v6  topics are identified by ID instead of name (KIP-1319)
export const TxnOffsetCommit = api('TxnOffsetCommit', {
  key: 28,
  versions: [0, 6],
  flexibleSince: 3,

  request: {
    transactionalId: string(),
    groupId: string(),
    producerId: int64(),
    producerEpoch: int16(),
    generationIdOrMemberEpoch: int32({ since: 3, default: -1 }),
    memberId: string({ since: 3, default: '' }),
    groupInstanceId: string({ since: 3, nullable: true, default: null }),
    topics: array({
      name: string({ until: 5, ignorable: true }),
      topicId: uuid({ since: 6, ignorable: true }),
      partitions: array({
        partitionIndex: int32(),
        committedOffset: int64(),
        committedLeaderEpoch: int32({ since: 2, default: -1, ignorable: true }),
        committedMetadata: string({ nullable: true }),
      }),
    }),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    topics: array({
      name: string({ until: 5 }),
      topicId: uuid({ since: 6 }),
      partitions: array(partitionError),
    }),
  },
});
