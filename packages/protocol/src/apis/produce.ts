import { brokerEndpoint } from '../common-structs.ts';
import { api } from '../schema/api.ts';
import { array, int16, int32, int64, records, string, struct, uuid } from '../schema/field.ts';

/** The `acks` of an append that waits for all in-sync replicas. */
export const acksAll = -1;

/** Appends record batches to the partitions that this broker leads. */
// v3   adds the transactional ID; requires record format (magic) 2
// v4   can return KAFKA_STORAGE_ERROR
// v5   the response includes the log start offset
// v7   accepts zstd-compressed batches
// v8   the response reports which records were rejected and why (KIP-467)
// v9   uses the flexible encoding
// v10  NOT_LEADER_OR_FOLLOWER includes the current leader and its endpoint (KIP-951)
// v11  can return TRANSACTION_ABORTABLE (KIP-890)
// v12  implicitly adds the partition to the transaction (KIP-890)
// v13  topics are identified by ID instead of name (KIP-516)
export const Produce = api('Produce', {
  key: 0,
  versions: [3, 13],
  flexibleSince: 9,

  request: {
    transactionalId: string({ nullable: true, default: null }),
    acks: int16(),
    timeoutMs: int32(),
    topicData: array({
      name: string({ until: 12, ignorable: true }),
      topicId: uuid({ since: 13, ignorable: true }),
      partitionData: array({
        index: int32(),
        records: records({ nullable: true }),
      }),
    }),
  },
  response: {
    responses: array({
      name: string({ until: 12 }),
      topicId: uuid({ since: 13 }),
      partitionResponses: array({
        index: int32(),
        errorCode: int16(),
        baseOffset: int64(),
        logAppendTimeMs: int64({ default: -1 }),
        logStartOffset: int64({ since: 5, default: -1 }),
        recordErrors: array(
          {
            batchIndex: int32(),
            batchIndexErrorMessage: string({ nullable: true, default: null }),
          },
          { since: 8 },
        ),
        errorMessage: string({ since: 8, nullable: true, default: null }),
        currentLeader: struct(
          {
            leaderId: int32({ default: -1 }),
            leaderEpoch: int32({ default: -1 }),
          },
          { since: 10, tag: 0 },
        ),
      }),
    }),
    throttleTimeMs: int32({ default: 0 }),
    nodeEndpoints: array(brokerEndpoint, { since: 10, tag: 0 }),
  },
});
