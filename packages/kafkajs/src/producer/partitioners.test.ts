import kafkajs from 'kafkajs';
import { expect, test } from 'vitest';
import { Partitioners } from './partitioners.ts';

const keys = Array.from({ length: 2000 }, (_, i) => {
  const text = `${'kéy\u{1f355}-'.slice(0, i % 9)}${i * 7919}`;
  return i % 2 === 0 ? text : Buffer.from(text);
});
const partitionMetadata = Array.from({ length: 13 }, (_, partitionId) => {
  return { partitionErrorCode: 0, partitionId, leader: partitionId === 3 ? -1 : partitionId, replicas: [1], isr: [1] };
});

test.each(['DefaultPartitioner', 'LegacyPartitioner'] as const)('%s assigns keys as kafkajs does', (name) => {
  const ours = Partitioners[name]();
  const theirs = kafkajs.Partitioners[name]();
  for (const key of keys) {
    const args = { topic: 'orders', partitionMetadata, message: { key, value: null } };
    expect([key, ours(args)]).toEqual([key, theirs(args)]);
  }
});

test('keyless records are spread round-robin over the partitions that have a leader', () => {
  const partition = Partitioners.DefaultPartitioner();
  const seen = partitionMetadata.map(() => partition({ topic: 'orders', partitionMetadata, message: { value: 'v' } }));
  expect(new Set(seen)).toEqual(new Set([0, 1, 2, 4, 5, 6, 7, 8, 9, 10, 11, 12]));
});

test('keyless records are spread over all partitions if none has a leader', () => {
  const partition = Partitioners.DefaultPartitioner();
  const offline = partitionMetadata.slice(0, 2).map((one) => ({ ...one, leader: -1 }));
  const seen = offline.map(() => partition({ topic: 'orders', partitionMetadata: offline, message: { value: 'v' } }));
  expect(new Set(seen)).toEqual(new Set([0, 1]));
});
