/** Tests offset commits with valid but extreme values. */
import { newPartition } from '@tidelog/metadata';
import { errorName, isRetriable, OffsetCommit, OffsetFetch, type RequestInputOf } from '@tidelog/protocol';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { pause } from '../../testing/client.ts';
import { StandaloneBroker } from '../../testing/standalone-broker.ts';

const groupId = 'g';
const topicIds = { t: 'TTTTTTTTTTTTTTTTTTTTTQ', __consumer_offsets: 'OOOOOOOOOOOOOOOOOOOOOA' };

let standalone: StandaloneBroker;

beforeEach(async () => {
  standalone = await StandaloneBroker.start();
  for (const [name, topicId] of Object.entries(topicIds)) {
    standalone.commit({ type: 'topic', name, topicId }, newPartition({ topicId, partitionId: 0, replicas: [1] }));
  }
  while (isRetriable((await fetched()).errorCode)) await pause(1);
});

afterEach(() => standalone.stop());

async function fetched(): Promise<{ errorCode: number; offset: number | undefined }> {
  const { errorCode, topics } = await standalone.request(OffsetFetch, { groupId, topics: null }, { apiVersion: 7 });
  return { errorCode, offset: topics[0]?.partitions[0]?.committedOffset };
}

/** Commits offsets and returns the error name of each partition. */
async function commit(
  request: Pick<RequestInputOf<typeof OffsetCommit>, 'retentionTimeMs' | 'topics'>,
): Promise<string[]> {
  const { topics } = await standalone.request(OffsetCommit, { ...request, groupId, memberId: '' }, { apiVersion: 4 });
  return topics.flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorName(errorCode)));
}

test('a retention time of Long.MAX_VALUE keeps the offset and does not break the coordinator', async () => {
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, committedOffset: 5, committedMetadata: '' }] }];
  expect(await commit({ retentionTimeMs: Number.MAX_SAFE_INTEGER, topics })).toEqual(['NONE']);
  expect(await fetched()).toEqual({ errorCode: 0, offset: 5 });
});
