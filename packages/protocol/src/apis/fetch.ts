import { brokerEndpoint } from '../common-structs.ts';
import { api } from '../schema/api.ts';
import { array, boolean, int16, int32, int64, int8, records, string, struct, uuid } from '../schema/field.ts';

/** The values of `isolationLevel` in Fetch and ListOffsets (KIP-98). */
export const IsolationLevel = { READ_UNCOMMITTED: 0, READ_COMMITTED: 1 } as const;

/** Fetches record batches. Used by consumers, follower replicas and replicas of the metadata log. */
// v4   adds the isolation level, last stable offset and aborted transactions
// v5   adds the log start offset
// v7   adds fetch sessions, in which only changed partitions are listed (KIP-227)
// v9   adds the current leader epoch, for fencing (KIP-320)
// v10  the response can contain zstd-compressed batches
// v11  adds the client's rack and the preferred read replica (KIP-392)
// v12  flexible encoding; adds the diverging epoch and the current leader (KIP-595)
// v13  topics are identified by ID instead of name (KIP-516)
// v14  can return OFFSET_MOVED_TO_TIERED_STORAGE (KIP-405)
// v15  a follower includes its broker epoch (KIP-903)
// v16  the response includes the endpoints of new leaders (KIP-951)
// v17  a metadata log replica includes its directory ID (KIP-853)
// v18  a follower includes its high watermark (KIP-1166)
export const Fetch = api('Fetch', {
  key: 1,
  versions: [4, 18],
  flexibleSince: 12,

  request: {
    clusterId: string({ since: 12, nullable: true, default: null, tag: 0, ignorable: true }),
    replicaId: int32({ until: 14, default: -1 }),
    replicaState: struct(
      {
        replicaId: int32({ default: -1 }),
        replicaEpoch: int64({ default: -1 }),
      },
      { since: 15, tag: 1 },
    ),
    maxWaitMs: int32(),
    minBytes: int32(),
    maxBytes: int32({ default: 2147483647 }),
    isolationLevel: int8({ default: 0 }),
    sessionId: int32({ since: 7, default: 0, ignorable: true }),
    sessionEpoch: int32({ since: 7, default: -1, ignorable: true }),
    topics: array({
      topic: string({ until: 12, ignorable: true }),
      topicId: uuid({ since: 13, ignorable: true }),
      partitions: array({
        partition: int32(),
        currentLeaderEpoch: int32({ since: 9, default: -1, ignorable: true }),
        fetchOffset: int64(),
        lastFetchedEpoch: int32({ since: 12, default: -1 }),
        logStartOffset: int64({ since: 5, default: -1, ignorable: true }),
        partitionMaxBytes: int32(),
        replicaDirectoryId: uuid({ since: 17, tag: 0, ignorable: true }),
        highWatermark: int64({ since: 18, default: Number.MAX_SAFE_INTEGER, tag: 1, ignorable: true }),
        // Specific to Tidelog: the bytes of the batch at the fetch offset that a follower has already received.
        partialBatchBytes: int32({ since: 15, tag: 10_000 }),
      }),
    }),
    forgottenTopicsData: array(
      {
        topic: string({ until: 12, ignorable: true }),
        topicId: uuid({ since: 13, ignorable: true }),
        partitions: array(int32()),
      },
      { since: 7 },
    ),
    rackId: string({ since: 11, default: '', ignorable: true }),
    // The free space above log.min.free.space in the log directories of a follower.
    // This field is specific to Tidelog, so its tag is far above Kafka's.
    spareSpace: array({ directoryId: uuid(), bytes: int64() }, { since: 15, tag: 10_000 }),
    // Specific to Tidelog: the bytes that a follower's lagging partitions share, or 0 for no limit. The leader can
    // send a part of a batch to stay within it.
    catchUpMaxBytes: int32({ since: 15, tag: 10_001 }),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    errorCode: int16({ since: 7 }),
    sessionId: int32({ since: 7, default: 0 }),
    responses: array({
      topic: string({ until: 12 }),
      topicId: uuid({ since: 13 }),
      partitions: array({
        partitionIndex: int32(),
        errorCode: int16(),
        highWatermark: int64(),
        lastStableOffset: int64({ default: -1 }),
        logStartOffset: int64({ since: 5, default: -1 }),
        divergingEpoch: struct(
          {
            epoch: int32({ default: -1 }),
            endOffset: int64({ default: -1 }),
          },
          { since: 12, tag: 0 },
        ),
        currentLeader: struct(
          {
            leaderId: int32({ default: -1 }),
            leaderEpoch: int32({ default: -1 }),
          },
          { since: 12, tag: 1 },
        ),
        snapshotId: struct(
          {
            endOffset: int64({ default: -1 }),
            epoch: int32({ default: -1 }),
          },
          { since: 12, tag: 2 },
        ),
        abortedTransactions: array(
          {
            producerId: int64(),
            firstOffset: int64(),
          },
          { nullable: true },
        ),
        preferredReadReplica: int32({ since: 11, default: -1 }),
        records: records({ nullable: true }),
        // True if the leader still has every tombstone and transaction marker from the fetch offset on.
        // This field is specific to Tidelog, so its tag is far above Kafka's.
        hasAllTombstones: boolean({ since: 12, tag: 10_000 }),
        // The spare space that the leader of a job queue requires for new jobs. It is specific to Tidelog too.
        reservedBytes: int64({ since: 12, default: 0, tag: 10_001 }),
        // With a diverging epoch: true if the leader cannot serve a copy of its whole log. Also specific to Tidelog.
        hasLostSegment: boolean({ since: 12, tag: 10_002 }),
        // The successors of the records that compaction has removed are below this offset. Also specific to Tidelog.
        compactionEnd: int64({ since: 12, default: 0, tag: 10_003 }),
        // The time by which the records had arrived at the leader, if that was not just now. Also specific to Tidelog.
        arrivedAt: int64({ since: 12, default: 0, tag: 10_004 }),
      }),
    }),
    nodeEndpoints: array(brokerEndpoint, { since: 16, tag: 0 }),
  },
});
