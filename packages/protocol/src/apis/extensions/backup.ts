/** The APIs of the backup, which are specific to Tidelog. See docs/design/backup.md. */
import { api } from '../../schema/api.ts';
import { array, boolean, bytes, int16, int32, int64, int8, string, uuid } from '../../schema/field.ts';

/** Sent by a broker after each step of a round. The active controller responds when the next step may begin. */
export const BackupRound = api('BackupRound', {
  key: 1004,
  versions: [0, 0],
  flexibleSince: 0,

  request: {
    brokerId: int32(),
    step: int8(),
    // The metadata offset at which the round began, from the response to the first step.
    round: int64({ default: -1 }),
    // Only the last step has a report.
    reports: array({
      // Encoded as in a checkpoint.
      entries: array(bytes()),
      // True if the broker's transaction coordinator decided and completed no commit during the hold.
      wasHeld: boolean(),
      committingProducerIds: array(int64()),
      // The coordinator's unfinished transactions. They are encoded, because they can exceed the limit on elements.
      transactions: bytes(),
      // The topics with a partition that has records and is in its first leader epoch, but is not among the entries.
      unreportedTopicIds: array(uuid()),
      settings: array({ name: string(), value: string() }),
      // The partitions of __transaction_state that the broker coordinated when its hold began.
      coordinatorEpochs: array({ partition: int32(), leaderEpoch: int32() }, { tag: 0 }),
    }),
  },
  response: {
    errorCode: int16(),
    // The next four fields are set in the response to the first step.
    generation: int32({ default: -1 }),
    round: int64({ default: -1 }),
    // The time limit of the hold, or 0 for no hold.
    holdMs: int32({ default: 0 }),
    entries: array(bytes()),
    // In the response to the last step, the time of a consistent checkpoint that the metadata log does not record.
    consistentAt: int64({ tag: 0, default: 0 }),
  },
});

/** Makes a restored or replaced cluster the owner of its bucket. */
export const PromoteCluster = api('PromoteCluster', {
  key: 1005,
  versions: [0, 0],
  flexibleSince: 0,

  request: { isForced: boolean() },
  response: { errorCode: int16(), errorMessage: string({ default: '' }), generation: int32({ default: -1 }) },
});

/** Creates the topic `newName` with the records and offsets that the topic `name` has in a checkpoint. */
export const RestoreTopic = api('RestoreTopic', {
  key: 1006,
  versions: [0, 0],
  flexibleSince: 0,

  request: {
    name: string(),
    newName: string(),
    // A wall-clock time. -1 selects the last checkpoint before the topic's deletion, or else the newest one.
    at: int64({ default: -1 }),
    acceptsPartial: boolean({ default: false }),
    // These take precedence over the topic's former configs.
    configs: array({ name: string(), value: string() }),
    // Returns `groupOffsets` instead of creating a topic. After REQUEST_TIMED_OUT, a retry continues the same download.
    offsetsOnly: boolean({ default: false, tag: 0 }),
  },
  response: {
    errorCode: int16(),
    errorMessage: string({ default: '' }),
    time: int64({ default: -1 }),
    partitions: array({ partitionIndex: int32(), startOffset: int64(), endOffset: int64() }),
    groupOffsets: array(
      { groupId: string(), partition: int32(), offset: int64(), metadata: string({ default: '', tag: 0 }) },
      { tag: 0 },
    ),
    // The missing or corrupt objects of checkpoints that might otherwise have been chosen.
    skipped: array({ key: string(), problem: string() }, { tag: 1 }),
  },
});

/** Sent to every transaction coordinator by a replica whose open transactions may never get their markers. */
export const ResolveTransactions = api('ResolveTransactions', {
  key: 1007,
  versions: [0, 0],
  flexibleSince: 0,

  request: {
    // The partitions of __transaction_state that the receiver must lead.
    coordinatorPartitions: array(int32()),
    // The coordinator aborts each ongoing transaction that includes one of these partitions.
    lostPartitions: array({ topic: string(), partition: int32() }),
    producerIds: array(int64()),
    // The coordinator searches its log for these. An unknown epoch or start time is -1.
    transactions: array({
      producerId: int64(),
      producerEpoch: int16(),
      startedAt: int64(),
      // The partition that has the transaction open. The topic is empty if only the epoch identifies the transaction.
      topic: string({ default: '', tag: 0 }),
      partition: int32({ default: 0, tag: 1 }),
    }),
    // If true, the coordinator does not search for the transactions of producer IDs that it does not have.
    skipsDeleted: boolean({ default: false, tag: 0 }),
  },
  response: {
    errorCode: int16(),
    // The producer IDs in `producerIds` and `transactions` that belong to a transactional ID.
    activeProducerIds: array(int64()),
    // The decisions that the search has found, by the index in `transactions`.
    decisions: array({ index: int32(), isCommit: boolean() }),
    // The indexes of the active producers' transactions whose markers have all been written.
    completed: array(int32(), { tag: 0 }),
    // The indexes of the transactions that are ongoing, if their epoch proves that (KIP-890).
    ongoing: array(int32(), { tag: 1 }),
  },
});
