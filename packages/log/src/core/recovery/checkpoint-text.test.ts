import { expect, test } from 'vitest';
import {
  decodeCleanShutdown,
  decodeEpochs,
  decodeOffsets,
  decodePartitionMetadata,
  encodeCleanShutdown,
  encodeEpochs,
  encodeOffsets,
  encodePartitionMetadata,
} from './checkpoint-text.ts';

const entries = [
  { topic: 'a', partition: 0, offset: 15 },
  { topic: 'b', partition: 12, offset: 0 },
];
const offsets = new Map([
  ['a-0', 15],
  ['b-12', 0],
]);

test("offsets are read from Tidelog's checkpoints, and from Kafka's, which have no checksum", () => {
  expect(decodeOffsets(encodeOffsets(entries))).toEqual(offsets);
  expect(decodeOffsets('0\n2\na 0 15\nb 12 0\n')).toEqual(offsets);
});

test.for([
  ['a changed offset', encodeOffsets(entries).replace('a 0 15', 'a 0 16')],
  ['another version', '1\n1\na 0 15\n'],
  ['a missing line', '0\n2\na 0 15\n'],
  ['a missing field', '0\n1\na 0\n'],
  ['an additional field', '0\n1\na 0 15 1\n'],
  ['a negative offset', '0\n1\na 0 -15\n'],
  ['an invalid partition', '0\n1\na 0x 15\n'],
] as const)('an offset checkpoint with %s is invalid', ([, text]) => expect(decodeOffsets(text)).toBeUndefined());

test("leader epochs have Kafka's format", () => {
  const epochs = [{ epoch: 3, startOffset: 20 }];
  expect(encodeEpochs(epochs)).toBe('0\n1\n3 20\n');
  expect(decodeEpochs(encodeEpochs(epochs))).toEqual(epochs);
});

test.for(['', '3', '3 20 1', 'x 20', '3 x'])('the leader epoch entry %j is invalid', (line) => {
  expect(decodeEpochs(`0\n1\n${line}\n`)).toBeUndefined();
});

test('partition.metadata yields only a complete topic ID of a known version', () => {
  const topicId = 'kP3v0mJ5TQe8xYw1nB7aZg';
  const text = encodePartitionMetadata(topicId);
  for (const valid of [text, text.trim()]) expect(decodePartitionMetadata('path', valid)).toBe(topicId);
  for (const corrupt of ['', text.slice(0, -2), `${text}x`, `x${text}`])
    expect(decodePartitionMetadata('path', corrupt)).toBeUndefined();
  expect(() => decodePartitionMetadata('path', 'version: 10\n')).toThrow('version 10');
});

test('the clean shutdown marker keeps the broker epoch and the checksums', () => {
  const marker = { brokerEpoch: 42, checksums: { 'log-start-offset-checkpoint': 1234 } };
  expect(decodeCleanShutdown(encodeCleanShutdown(marker))).toEqual(marker);
});

test.for([
  ['{ "brokerEpoch" : 42 }', 42],
  ['', -1],
  [`{"brokerEpoch":${2 ** 60}}`, -1],
] as const)('the marker %j proves the broker epoch %i', ([text, brokerEpoch]) => {
  expect(decodeCleanShutdown(text)).toEqual({ brokerEpoch, checksums: {} });
});
