import { must, zeroUuid } from '@tidelog/base';
import { expect, test } from 'vitest';
import { idOf } from '../../../testing/group-harness.ts';
import { encodeGroupRecord } from '../group-record-codec.ts';
import { OffsetRecordReader } from './offset-record-codec.ts';

/** A value ends with the number of tags, the tag, its size and the 16 bytes of the topic ID. */
const tagsBytes = 19;

function recordOf(name: string, topicId = idOf(name)) {
  const value = { offset: 5, leaderEpoch: 3, metadata: name, commitTimestamp: 9, expireTimestamp: -1, topicId };
  return { type: 'offset', groupId: name, topic: name, partition: 1, value } as const;
}

test('a name is not taken for a similar one in the previous record', () => {
  const reader = new OffsetRecordReader();
  for (const name of ['abc', 'abc', 'xbc', 'xbx', 'xb', '', 'x'.repeat(126), 'x'.repeat(127)]) {
    const { key, value } = encodeGroupRecord(recordOf(name));
    expect(reader.read(key, value)).toEqual(recordOf(name));
  }
});

test('an unknown tagged field is not taken for the topic ID', () => {
  const { key, value } = encodeGroupRecord(recordOf('t'));
  const bytes = must(value);
  bytes[bytes.length - tagsBytes + 1] = 9;
  expect(new OffsetRecordReader().read(key, bytes)).toEqual(recordOf('t', zeroUuid));
});

test('a truncated key or value is rejected', () => {
  const { key, value } = encodeGroupRecord(recordOf('t'));
  const reader = new OffsetRecordReader();
  for (const length of key.keys()) expect(() => reader.read(key.subarray(0, length), value)).toThrow(/./);
  for (const length of must(value).keys()) expect(() => reader.read(key, must(value).subarray(0, length))).toThrow(/./);
});

test.each([
  ['group', 2],
  ['topic', 5],
])('a key with a null %s is rejected', (_, lengthAt) => {
  const { key } = encodeGroupRecord(recordOf('t'));
  key.writeInt16BE(-1, lengthAt);
  expect(() => new OffsetRecordReader().read(key, null)).toThrow('invalid name length');
});

test('the topic ID is found beside an unknown tagged field', () => {
  const { key, value } = encodeGroupRecord(recordOf('t'));
  const unknownField = Buffer.of(9, 0);
  const bytes = Buffer.concat([must(value), unknownField]);
  bytes[must(value).length - tagsBytes] = 2;
  expect(new OffsetRecordReader().read(key, bytes)).toEqual(recordOf('t'));
});
