import { Kafka, routeTo } from '@tidelog/client';
import { ConsumerGroupHeartbeat, ErrorCode } from '@tidelog/protocol';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';

test('a subscription with more than 10,000 topic names is rejected', async () => {
  await using cluster = await createCluster();
  await using kafka = new Kafka(cluster.bootstrap);
  const subscribedTopicNames = Array.from({ length: 10_001 }, (_, i) => `topic-${i}`);
  const request = { groupId: 'g', memberId: 'm', memberEpoch: 0, subscribedTopicNames };
  expect(await kafka.cluster.request(routeTo.broker(1), ConsumerGroupHeartbeat, request)).toMatchObject({
    errorCode: ErrorCode.INVALID_REQUEST,
    errorMessage: expect.stringContaining('limit of 10000 topic names'),
  });
});
