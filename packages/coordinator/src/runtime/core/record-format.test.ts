import { Chunks } from '@tidelog/base';
import { GroupMetadataKey, OffsetCommitValue } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { decodeKey, decodeValue, keyOf, prefixed, valueOf } from './record-format.ts';

test('the prefix is an int16 before all pieces of the body', () => {
  expect(prefixed(3, Chunks.of(Buffer.of(7, 8), Buffer.of(9)))).toEqual(Buffer.of(0, 3, 7, 8, 9));
});

test('a key starts with its record type', () => {
  const key = keyOf(GroupMetadataKey, { group: 'g' });
  expect([key.readInt16BE(0), decodeKey(GroupMetadataKey, key).group]).toEqual([GroupMetadataKey.recordType, 'g']);
});

test('a value is decoded in the version in which it was written, and a tombstone stays null', () => {
  const fields = { offset: 5, leaderEpoch: 1, metadata: '', commitTimestamp: 9 };
  expect(decodeValue(OffsetCommitValue, valueOf(OffsetCommitValue, fields, 3))).toMatchObject(fields);
  expect(decodeValue(OffsetCommitValue, null)).toBeNull();
});
