/**
 * The `__consumer_offsets` records that hold committed offsets. A key starts with its record type and a value with an
 * int16 version. The legacy key and value differ only in the record type: old Kafka versions wrote 0 instead of 1.
 */
import { int32, int64, string, uuid } from '../schema/field.ts';
import { data } from '../schema/message.ts';

const offsetKey = {
  group: string(),
  topic: string(),
  partition: int32(),
};

export const OffsetCommitKey = data('OffsetCommitKey', {
  recordType: 1,
  versions: [0, 0],
  fields: offsetKey,
});

export const OffsetCommitValue = data('OffsetCommitValue', {
  recordType: 1,
  versions: [0, 4],
  flexibleSince: 4,
  fields: {
    offset: int64(),
    leaderEpoch: int32({ since: 3, default: -1, ignorable: true }),
    metadata: string(),
    commitTimestamp: int64(),
    expireTimestamp: int64({ since: 1, until: 1, default: -1, ignorable: true }),
    topicId: uuid({ since: 4, tag: 0, ignorable: true }),
  },
});

/** The legacy offset commit key (record type 0), which is read but never written. */
export const LegacyOffsetCommitKey = data('LegacyOffsetCommitKey', {
  recordType: 0,
  versions: [0, 0],
  fields: offsetKey,
});

export const LegacyOffsetCommitValue = data('LegacyOffsetCommitValue', {
  recordType: 0,
  versions: [0, 0],
  fields: {
    offset: int64(),
    metadata: string(),
    commitTimestamp: int64(),
  },
});
