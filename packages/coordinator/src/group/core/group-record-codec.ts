/**
 * Encodes and decodes __consumer_offsets records in Kafka's format. A key starts with an int16 record type and a value
 * with an int16 version. Offset commits, which can number in the millions, have a faster decoder in
 * offset-record-codec.ts.
 */
import { unpooledCopy } from '@tidelog/base';
import {
  ConsumerGroupCurrentMemberAssignmentKey,
  ConsumerGroupCurrentMemberAssignmentValue,
  ConsumerGroupMemberMetadataKey,
  ConsumerGroupMemberMetadataValue,
  ConsumerGroupMetadataKey,
  ConsumerGroupMetadataValue,
  ConsumerGroupRegularExpressionKey,
  ConsumerGroupRegularExpressionValue,
  ConsumerGroupTargetAssignmentMemberKey,
  ConsumerGroupTargetAssignmentMemberValue,
  ConsumerGroupTargetAssignmentMetadataKey,
  ConsumerGroupTargetAssignmentMetadataValue,
  GroupMetadataKey,
  GroupMetadataValue,
  OffsetCommitKey,
  OffsetCommitValue,
  type ValueOf,
} from '@tidelog/protocol';
import { decodeKey, decodeValue, keyOf, valueOf } from '../../runtime/core/record-format.ts';
import type { EncodedRecord } from '../../runtime/core/shard-core.ts';
import type { MemberSubscription } from './consumer/consumer-member.ts';
import type { CurrentAssignment, GroupRecord, OffsetRecord } from './group-records.ts';
import { assignmentOf, partitionsOf, type AssignedPartitions } from './modern/assignment.ts';
import { offsetVersion } from './offsets/offset-record-codec.ts';
import { decodeShareRecord, encodeShareRecord } from './share/share-records.ts';

const classicGroupVersion = 4;
/** The only version of an offset that has an expireTimestamp field. */
const expiringOffsetVersion = 1;

export function encodeGroupRecord(record: GroupRecord): EncodedRecord {
  const { groupId } = record;
  switch (record.type) {
    case 'offset':
      return encodeOffset(record);
    case 'classicGroup':
      return {
        key: keyOf(GroupMetadataKey, { group: groupId }),
        value: record.value && valueOf(GroupMetadataValue, record.value, classicGroupVersion),
      };
    case 'groupEpoch':
      return {
        key: keyOf(ConsumerGroupMetadataKey, { groupId }),
        value: record.value && valueOf(ConsumerGroupMetadataValue, record.value),
      };
    case 'member':
      return {
        key: keyOf(ConsumerGroupMemberMetadataKey, { groupId, memberId: record.memberId }),
        value: record.value && encodeMember(record.value),
      };
    case 'targetEpoch':
      return {
        key: keyOf(ConsumerGroupTargetAssignmentMetadataKey, { groupId }),
        value:
          record.value &&
          valueOf(ConsumerGroupTargetAssignmentMetadataValue, {
            assignmentEpoch: record.value.epoch,
            assignmentTimestamp: record.value.timestamp,
          }),
      };
    case 'targetMember':
      return {
        key: keyOf(ConsumerGroupTargetAssignmentMemberKey, { groupId, memberId: record.memberId }),
        value:
          record.value &&
          valueOf(ConsumerGroupTargetAssignmentMemberValue, { topicPartitions: partitionsOf(record.value) }),
      };
    case 'current':
      return {
        key: keyOf(ConsumerGroupCurrentMemberAssignmentKey, { groupId, memberId: record.memberId }),
        value: record.value && encodeCurrent(record.value),
      };
    case 'regex':
      return {
        key: keyOf(ConsumerGroupRegularExpressionKey, { groupId, regularExpression: record.regex }),
        value:
          record.value &&
          valueOf(ConsumerGroupRegularExpressionValue, { ...record.value, topics: [...record.value.topics] }),
      };
    default:
      return encodeShareRecord(record);
  }
}

/** Decodes any record except an offset commit. Returns undefined for a record type that this coordinator ignores. */
export function decodeGroupRecord(key: Buffer, value: Buffer | null): GroupRecord | undefined {
  switch (key.readInt16BE(0)) {
    case GroupMetadataKey.recordType: {
      const { group: groupId } = decodeKey(GroupMetadataKey, key);
      return { type: 'classicGroup', groupId, value: decodeValue(GroupMetadataValue, value) };
    }
    case ConsumerGroupMetadataKey.recordType: {
      const { groupId } = decodeKey(ConsumerGroupMetadataKey, key);
      return { type: 'groupEpoch', groupId, value: decodeValue(ConsumerGroupMetadataValue, value) };
    }
    case ConsumerGroupMemberMetadataKey.recordType: {
      const { groupId, memberId } = decodeKey(ConsumerGroupMemberMetadataKey, key);
      const decoded = decodeValue(ConsumerGroupMemberMetadataValue, value);
      return { type: 'member', groupId, memberId, value: decoded && memberOf(decoded) };
    }
    case ConsumerGroupTargetAssignmentMetadataKey.recordType: {
      const { groupId } = decodeKey(ConsumerGroupTargetAssignmentMetadataKey, key);
      const decoded = decodeValue(ConsumerGroupTargetAssignmentMetadataValue, value);
      const epoch = decoded && { epoch: decoded.assignmentEpoch, timestamp: decoded.assignmentTimestamp };
      return { type: 'targetEpoch', groupId, value: epoch };
    }
    case ConsumerGroupTargetAssignmentMemberKey.recordType: {
      const { groupId, memberId } = decodeKey(ConsumerGroupTargetAssignmentMemberKey, key);
      const decoded = decodeValue(ConsumerGroupTargetAssignmentMemberValue, value);
      return { type: 'targetMember', groupId, memberId, value: decoded && assignmentOf(decoded.topicPartitions) };
    }
    case ConsumerGroupCurrentMemberAssignmentKey.recordType: {
      const { groupId, memberId } = decodeKey(ConsumerGroupCurrentMemberAssignmentKey, key);
      const decoded = decodeValue(ConsumerGroupCurrentMemberAssignmentValue, value);
      return { type: 'current', groupId, memberId, value: decoded && currentOf(decoded) };
    }
    case ConsumerGroupRegularExpressionKey.recordType: {
      const { groupId, regularExpression } = decodeKey(ConsumerGroupRegularExpressionKey, key);
      const decoded = decodeValue(ConsumerGroupRegularExpressionValue, value);
      return { type: 'regex', groupId, regex: regularExpression, value: decoded };
    }
    default:
      return decodeShareRecord(key, value);
  }
}

function encodeOffset({ groupId: group, topic, partition, value }: OffsetRecord): EncodedRecord {
  const key = keyOf(OffsetCommitKey, { group, topic, partition });
  if (value === null) return { key, value: null };
  const version = value.expireTimestamp >= 0 ? expiringOffsetVersion : offsetVersion;
  return { key, value: valueOf(OffsetCommitValue, value, version) };
}

function encodeMember({ classic, subscribedTopicNames, ...rest }: MemberSubscription): Buffer {
  return valueOf(ConsumerGroupMemberMetadataValue, {
    ...rest,
    subscribedTopicNames: [...subscribedTopicNames],
    classicMemberMetadata: classic && {
      sessionTimeoutMs: classic.sessionTimeoutMs,
      supportedProtocols: [...classic.supportedProtocols],
    },
  });
}

function memberOf(value: ValueOf<typeof ConsumerGroupMemberMetadataValue>): MemberSubscription {
  const { classicMemberMetadata, ...rest } = value;
  if (classicMemberMetadata === null) return { ...rest, classic: null };
  const { sessionTimeoutMs, supportedProtocols } = classicMemberMetadata;
  // Copy the bytes so that the member does not keep the whole record batch in memory.
  const copies = supportedProtocols.map(({ name, metadata }) => ({ name, metadata: unpooledCopy(metadata) }));
  return { ...rest, classic: { sessionTimeoutMs, supportedProtocols: copies } };
}

function encodeCurrent({ assigned, pendingRevocation, ...epochs }: CurrentAssignment): Buffer {
  return valueOf(ConsumerGroupCurrentMemberAssignmentValue, {
    ...epochs,
    assignedPartitions: withEpochs(assigned),
    partitionsPendingRevocation: withEpochs(pendingRevocation),
  });
}

type PartitionsOnDisk = { topicId: string; partitions: number[]; assignmentEpochs: number[] | null }[];

function withEpochs(assigned: AssignedPartitions): PartitionsOnDisk {
  return Array.from(assigned, ([topicId, partitions]) => ({
    topicId,
    partitions: Array.from(partitions.keys()),
    assignmentEpochs: Array.from(partitions.values()),
  }));
}

function currentOf(value: ValueOf<typeof ConsumerGroupCurrentMemberAssignmentValue>): CurrentAssignment {
  const { memberEpoch, previousMemberEpoch, state } = value;
  const assigned = assignedOf(value.assignedPartitions, memberEpoch);
  const pendingRevocation = assignedOf(value.partitionsPendingRevocation, memberEpoch);
  return { memberEpoch, previousMemberEpoch, state, assigned, pendingRevocation };
}

/** Decodes assigned partitions. Older records have no assignment epochs, so those default to the member epoch. */
function assignedOf(topics: PartitionsOnDisk, memberEpoch: number): AssignedPartitions {
  const out = new Map<string, ReadonlyMap<number, number>>();
  for (const { topicId, partitions, assignmentEpochs } of topics) {
    const epochs = new Map(
      partitions.map((partition, i) => [partition, assignmentEpochs?.[i] ?? memberEpoch] as const),
    );
    if (epochs.size > 0) out.set(topicId, epochs);
  }
  return out;
}
