/**
 * The `__consumer_offsets` records of share groups (KIP-932): the group epoch, members, assignments, and the partitions
 * that have state in the share coordinator. A key starts with its record type and a value with an int16 version. A null
 * value is a tombstone.
 */
import { groupKey, memberKey, topicIdPartitions } from '../common-structs.ts';
import { array, int32, int64, int8, string, uuid } from '../schema/field.ts';
import { data } from '../schema/message.ts';

export const ShareGroupMetadataKey = data('ShareGroupMetadataKey', {
  recordType: 11,
  versions: [0, 0],
  fields: groupKey,
});

export const ShareGroupMetadataValue = data('ShareGroupMetadataValue', {
  recordType: 11,
  versions: [0, 0],
  flexibleSince: 0,
  fields: {
    epoch: int32(),
    metadataHash: int64(),
  },
});

export const ShareGroupMemberMetadataKey = data('ShareGroupMemberMetadataKey', {
  recordType: 10,
  versions: [0, 0],
  fields: memberKey,
});

export const ShareGroupMemberMetadataValue = data('ShareGroupMemberMetadataValue', {
  recordType: 10,
  versions: [0, 0],
  flexibleSince: 0,
  fields: {
    rackId: string({ nullable: true }),
    clientId: string(),
    clientHost: string(),
    subscribedTopicNames: array(string()),
  },
});

export const ShareGroupTargetAssignmentMetadataKey = data('ShareGroupTargetAssignmentMetadataKey', {
  recordType: 12,
  versions: [0, 0],
  fields: groupKey,
});

export const ShareGroupTargetAssignmentMetadataValue = data('ShareGroupTargetAssignmentMetadataValue', {
  recordType: 12,
  versions: [0, 0],
  flexibleSince: 0,
  fields: {
    assignmentEpoch: int32(),
    assignmentTimestamp: int64({ default: 0, tag: 0 }),
  },
});

export const ShareGroupTargetAssignmentMemberKey = data('ShareGroupTargetAssignmentMemberKey', {
  recordType: 13,
  versions: [0, 0],
  fields: memberKey,
});

export const ShareGroupTargetAssignmentMemberValue = data('ShareGroupTargetAssignmentMemberValue', {
  recordType: 13,
  versions: [0, 0],
  flexibleSince: 0,
  fields: {
    topicPartitions: array(topicIdPartitions),
  },
});

export const ShareGroupCurrentMemberAssignmentKey = data('ShareGroupCurrentMemberAssignmentKey', {
  recordType: 14,
  versions: [0, 0],
  fields: memberKey,
});

export const ShareGroupCurrentMemberAssignmentValue = data('ShareGroupCurrentMemberAssignmentValue', {
  recordType: 14,
  versions: [0, 0],
  flexibleSince: 0,
  fields: {
    memberEpoch: int32(),
    previousMemberEpoch: int32(),
    state: int8(),
    assignedPartitions: array(topicIdPartitions),
  },
});

export const ShareGroupStatePartitionMetadataKey = data('ShareGroupStatePartitionMetadataKey', {
  recordType: 15,
  versions: [0, 0],
  fields: groupKey,
});

const topicPartitionsInfo = {
  topicId: uuid(),
  topicName: string(),
  partitions: array(int32()),
};

const topicInfo = {
  topicId: uuid(),
  topicName: string(),
};

export const ShareGroupStatePartitionMetadataValue = data('ShareGroupStatePartitionMetadataValue', {
  recordType: 15,
  versions: [0, 0],
  flexibleSince: 0,
  fields: {
    initializingTopics: array(topicPartitionsInfo),
    initializedTopics: array(topicPartitionsInfo),
    deletingTopics: array(topicInfo),
  },
});
