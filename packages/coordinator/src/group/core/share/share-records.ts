/** The `__consumer_offsets` records of share groups, and their encoding in Kafka's format. Null is a tombstone. */
import { must } from '@tidelog/base';
import {
  ShareGroupCurrentMemberAssignmentKey,
  ShareGroupCurrentMemberAssignmentValue,
  ShareGroupMemberMetadataKey,
  ShareGroupMemberMetadataValue,
  ShareGroupMetadataKey,
  ShareGroupMetadataValue,
  ShareGroupStatePartitionMetadataKey,
  ShareGroupStatePartitionMetadataValue,
  ShareGroupTargetAssignmentMemberKey,
  ShareGroupTargetAssignmentMemberValue,
  ShareGroupTargetAssignmentMetadataKey,
  ShareGroupTargetAssignmentMetadataValue,
  type Message,
  type ValueOf,
} from '@tidelog/protocol';
import { decodeKey, decodeValue, keyOf, valueOf } from '../../../runtime/core/record-format.ts';
import type { EncodedRecord } from '../../../runtime/core/shard-core.ts';

const schemas = {
  shareEpoch: [ShareGroupMetadataKey, ShareGroupMetadataValue],
  shareMember: [ShareGroupMemberMetadataKey, ShareGroupMemberMetadataValue],
  shareTargetEpoch: [ShareGroupTargetAssignmentMetadataKey, ShareGroupTargetAssignmentMetadataValue],
  shareTarget: [ShareGroupTargetAssignmentMemberKey, ShareGroupTargetAssignmentMemberValue],
  shareCurrent: [ShareGroupCurrentMemberAssignmentKey, ShareGroupCurrentMemberAssignmentValue],
  sharePartitions: [ShareGroupStatePartitionMetadataKey, ShareGroupStatePartitionMetadataValue],
} as const;

type Schemas = typeof schemas;

/** A record has the fields of its key, and its value. */
export type ShareRecord = {
  [Type in keyof Schemas]: ValueOf<Schemas[Type][0]> & {
    readonly type: Type;
    readonly value: ValueOf<Schemas[Type][1]> | null;
  };
}[keyof Schemas];

const schemasByType = schemas as unknown as Record<string, readonly [Message<object, object>, Message<object, object>]>;

export function isShareRecord(record: { readonly type: string }): record is ShareRecord {
  return record.type in schemas;
}

export function encodeShareRecord(record: ShareRecord): EncodedRecord {
  const [key, value] = must(schemasByType[record.type]);
  return { key: keyOf(key, record), value: record.value && valueOf(value, record.value) };
}

/** Returns undefined if the record does not belong to a share group. */
export function decodeShareRecord(key: Buffer, value: Buffer | null): ShareRecord | undefined {
  for (const [type, [keySchema, valueSchema]] of Object.entries(schemasByType)) {
    if (keySchema.recordType !== key.readInt16BE(0)) continue;
    return { type, ...decodeKey(keySchema, key), value: decodeValue(valueSchema, value) } as ShareRecord;
  }
  return undefined;
}
