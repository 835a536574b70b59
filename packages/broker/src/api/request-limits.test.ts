import { Chunks } from '@tidelog/core';
import { Fetch, FindCoordinator, Metadata, Produce } from '@tidelog/protocol';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { StandaloneBroker } from '../testing/standalone-broker.ts';

let standalone: StandaloneBroker;

beforeAll(async () => void (standalone = await StandaloneBroker.start()));
afterAll(() => standalone.stop());

const tooMany = <T>(one: (i: number) => T): T[] => Array.from({ length: 500_001 }, (_, i) => one(i));
const outcomeOf = (response: Promise<unknown>): Promise<string> => response.then(() => 'answered', String);
const rejected = /RejectedRequestError: the request has 500001/;

test('a Fetch request with too many partitions is rejected', async () => {
  const partitions = tooMany((partition) => ({ partition, fetchOffset: 0, partitionMaxBytes: 1 }));
  const request = { maxWaitMs: 0, minBytes: 1, topics: [{ topic: 'none', partitions }], forgottenTopicsData: [] };
  expect(await outcomeOf(standalone.request(Fetch, request, { apiVersion: 4 }))).toMatch(rejected);
});

test('a Produce request with too many partitions is rejected', async () => {
  const records = Chunks.of(Buffer.alloc(24));
  const topicData = [{ name: 'none', partitionData: tooMany((index) => ({ index, records })) }];
  const response = standalone.request(Produce, { acks: 1, timeoutMs: 1000, topicData }, { apiVersion: 9 });
  expect(await outcomeOf(response)).toMatch(rejected);
});

test('a FindCoordinator request with too many keys is rejected', async () => {
  const coordinatorKeys = tooMany((i) => `group-${i}`);
  expect(await outcomeOf(standalone.request(FindCoordinator, { keyType: 0, coordinatorKeys }))).toMatch(rejected);
});

test('a Metadata request that would create too many topics is rejected', async () => {
  const topics = tooMany((i) => ({ name: `topic-${i}` }));
  expect(await outcomeOf(standalone.request(Metadata, { topics, allowAutoTopicCreation: true }))).toMatch(rejected);
});
