import { silentLogger, type Millis } from '@tidelog/base';
import { createLoopWorld } from '@tidelog/base/testing';
import { emptyMetadataImage } from '@tidelog/metadata';
import { ErrorCode, type ResponseOf } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { TopicCreation } from './topic-creation.ts';

test('a topic is auto-created again after all requests that waited for it have timed out', async () => {
  let requestCount = 0;
  const creation = new TopicCreation({
    world: createLoopWorld(),
    logger: silentLogger,
    controller: {
      send: (api) => {
        requestCount++;
        return Promise.resolve({ topics: [{ name: 'fleeting', errorCode: ErrorCode.NONE }] } as unknown as ResponseOf<
          typeof api
        >);
      },
    },
    image: () => emptyMetadataImage,
    waitMs: 20,
  });
  const spec = { name: 'fleeting', numPartitions: -1, replicationFactor: -1, configs: [] };
  const both = [creation.ensure(spec), creation.ensure(spec)];
  expect(await Promise.all(both)).toEqual([ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION]);
  expect(requestCount).toBe(1);
  await creation.ensure(spec);
  expect(requestCount).toBe(2);
});

test('auto-creation uses a longer CreateTopics timeout than the requests that wait for the topic', async () => {
  const timeouts: (Millis | undefined)[] = [];
  const creation = new TopicCreation({
    world: createLoopWorld(),
    logger: silentLogger,
    controller: {
      send: (_api, _request, options) => {
        timeouts.push(options?.timeoutMs);
        return new Promise(() => undefined);
      },
    },
    image: () => emptyMetadataImage,
    waitMs: 20,
  });
  const spec = { name: 'slow', numPartitions: -1, replicationFactor: -1, configs: [] };
  expect(await creation.ensure(spec)).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  expect(timeouts).toEqual([30_000]);
});

test('a lack of brokers is a warning only after the cluster has had time to start', async () => {
  let now = 0;
  const warnedAt: Millis[] = [];
  const topics = [{ name: 'early', errorCode: ErrorCode.INVALID_REPLICATION_FACTOR }];
  const creation = new TopicCreation({
    world: { ...createLoopWorld(), clock: { monotonic: () => now, wall: () => now } },
    logger: { ...silentLogger, warn: () => warnedAt.push(now) },
    controller: { send: () => Promise.resolve({ topics } as never) },
    image: () => emptyMetadataImage,
    waitMs: 60_000,
  });
  for (now of [1000, 61_000])
    await creation.ensure({ name: 'early', numPartitions: 1, replicationFactor: 3, configs: [] });
  expect(warnedAt).toEqual([61_000]);
});
