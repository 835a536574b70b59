/**
 * The requests that docs/operate/configuration.md promises for the default limits, including the memory for decoding.
 */
import { limitWarningRatio } from '@tidelog/base';
import { Fetch, ListOffsets, Metadata, OffsetCommit, OffsetFetch, type Api } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { defaultMaxRequestElements } from './large-requests.ts';

/** The encoder ignores the fields that an API does not have. */
const partition = {
  partition: 0,
  partitionIndex: 0,
  fetchOffset: 0,
  partitionMaxBytes: 1,
  timestamp: -1,
  committedOffset: 0,
  committedMetadata: '',
};
const apis: readonly (readonly [Api, number])[] = [
  [Fetch, 12],
  [ListOffsets, 7],
  [Metadata, 9],
  [OffsetCommit, 8],
  [OffsetFetch, 7],
];

test.each([
  [19_000, 1],
  [39, 1000],
])('a consumer of %d topics with %d partitions each causes no warning', (topicCount, length) => {
  const partitions = Array.from({ length }, () => partition);
  const topic = { name: 'tenant-1234', topic: 'tenant-1234', partitions, partitionIndexes: partitions.map(() => 0) };
  const topics = Array.from({ length: topicCount }, () => topic);
  for (const [{ request }, version] of apis) {
    const bytes = request.encode(
      { groupId: 'g', memberId: '', replicaId: -1, maxWaitMs: 0, minBytes: 0, topics },
      version,
    );
    expect(request.decodePrefix(bytes, version).elements / defaultMaxRequestElements).toBeLessThan(limitWarningRatio);
  }
});
