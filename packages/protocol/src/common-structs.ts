/** The structs that several messages share. A struct that only one file uses is declared in that file. */
import { array, boolean, int16, int32, int64, int8, string, struct, uint16, uuid } from './schema/field.ts';

/** A listener of a member of the metadata quorum. */
export const raftListener = {
  name: string(),
  host: string(),
  port: uint16(),
};

/** The address of the quorum leader that a response names. */
export const raftNodeEndpoint = {
  nodeId: int32(),
  host: string(),
  port: uint16(),
};

/** The response to BeginQuorumEpoch and EndQuorumEpoch. */
export const quorumEpochResponse = {
  errorCode: int16(),
  topics: array({
    topicName: string(),
    partitions: array({
      partitionIndex: int32(),
      errorCode: int16(),
      leaderId: int32(),
      leaderEpoch: int32(),
    }),
  }),
  nodeEndpoints: array(raftNodeEndpoint, { since: 1, tag: 0 }),
};

/** The address of a partition leader that a response names (KIP-951). */
export const brokerEndpoint = {
  nodeId: int32(),
  host: string(),
  port: int32(),
  rack: string({ nullable: true, default: null }),
};

export const topicIdPartitions = {
  topicId: uuid(),
  partitions: array(int32()),
};

export const topicNamePartitions = {
  topic: string(),
  partitions: array(int32()),
};

export const partitionError = {
  partitionIndex: int32(),
  errorCode: int16(),
};

/** The key of a record about a whole group in `__consumer_offsets`. */
export const groupKey = {
  groupId: string(),
};

/** The key of a record about one group member in `__consumer_offsets`. */
export const memberKey = {
  groupId: string(),
  memberId: string(),
};

/** The response to ConsumerGroupHeartbeat and ShareGroupHeartbeat. */
export const groupHeartbeatResponse = {
  throttleTimeMs: int32({ default: 0 }),
  errorCode: int16(),
  errorMessage: string({ nullable: true, default: null }),
  memberId: string({ nullable: true, default: null }),
  memberEpoch: int32(),
  heartbeatIntervalMs: int32(),
  assignment: struct(
    {
      topicPartitions: array(topicIdPartitions),
    },
    { nullable: true, default: null },
  ),
};

/** The acknowledgments for one topic in ShareFetch and ShareAcknowledge. */
export const shareAcknowledgements = {
  topicId: uuid(),
  partitions: array({
    partitionIndex: int32(),
    acknowledgementBatches: array({
      firstOffset: int64(),
      lastOffset: int64(),
      acknowledgeTypes: array(int8()),
      // True if the application never received the released records. This field is specific to Tidelog.
      isUndelivered: boolean({ tag: 10_000 }),
    }),
  }),
};

/** A range of records of a share-partition that have the same delivery state. */
export const shareStateBatch = {
  firstOffset: int64(),
  lastOffset: int64(),
  deliveryState: int8(),
  deliveryCount: int16(),
};

/** The response to a request that initializes, writes or deletes the state of share-partitions. */
export const shareStateResponse = {
  results: array({
    topicId: uuid(),
    partitions: array({
      partition: int32(),
      errorCode: int16(),
      errorMessage: string({ nullable: true, default: null }),
    }),
  }),
};
