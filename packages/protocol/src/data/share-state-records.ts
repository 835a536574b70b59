/**
 * The `__share_group_state` records (KIP-932): a snapshot of a share partition's acknowledgment state, and incremental
 * updates to it. A key starts with its record type and a value with an int16 version.
 */
import { shareStateBatch } from '../common-structs.ts';
import { array, int32, int64, string, uuid } from '../schema/field.ts';
import { data } from '../schema/message.ts';

const sharePartitionKey = {
  groupId: string(),
  topicId: uuid(),
  partition: int32(),
};

export const ShareSnapshotKey = data('ShareSnapshotKey', {
  recordType: 0,
  versions: [0, 0],
  fields: sharePartitionKey,
});

export const ShareSnapshotValue = data('ShareSnapshotValue', {
  recordType: 0,
  versions: [0, 0],
  flexibleSince: 0,
  fields: {
    snapshotEpoch: int32(),
    stateEpoch: int32(),
    leaderEpoch: int32(),
    startOffset: int64(),
    deliveryCompleteCount: int32({ default: -1, tag: 0 }),
    createTimestamp: int64(),
    writeTimestamp: int64(),
    stateBatches: array(shareStateBatch),
  },
});

export const ShareUpdateKey = data('ShareUpdateKey', {
  recordType: 1,
  versions: [0, 0],
  fields: sharePartitionKey,
});

export const ShareUpdateValue = data('ShareUpdateValue', {
  recordType: 1,
  versions: [0, 0],
  flexibleSince: 0,
  fields: {
    snapshotEpoch: int32(),
    leaderEpoch: int32(),
    startOffset: int64(),
    deliveryCompleteCount: int32({ default: -1, tag: 0 }),
    stateBatches: array(shareStateBatch),
  },
});
