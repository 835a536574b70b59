import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { flattenPartitions, Kafka, nestPartitions, partitionsByTopic, settle } from '../index.ts';
import { shareCluster } from '../testing/shared-cluster.ts';

const shared = shareCluster({ brokers: 3 });

/** Runs an operation on a new client and returns the number of requests that it sent, by API name. */
async function countRequests(run: (admin: Kafka['admin']) => Promise<unknown>): Promise<Record<string, number>> {
  const counts: Record<string, number> = {};
  await using kafka = new Kafka({
    brokers: shared.servers.bootstrap,
    requestListener: { onCompleted: ({ api }) => void (counts[api.name] = (counts[api.name] ?? 0) + 1) },
  });
  await run(kafka.admin);
  return counts;
}

test('operations on many partitions send one request per leader', async () => {
  await shared.kafka.admin.createTopics({ wide: { partitions: 30, replicationFactor: 1 } });
  // This call also waits until every leader is ready, so that the counts below include no retries.
  const partitions = flattenPartitions(await shared.kafka.admin.listOffsets({ wide: 'latest' }));
  expect(await countRequests((admin) => admin.listOffsets({ wide: 'latest' }))).toMatchObject({ ListOffsets: 3 });
  // A search by timestamp also fetches the end offsets, so it sends two requests per broker.
  expect(await countRequests((admin) => admin.listOffsets({ wide: new Date() }))).toMatchObject({ ListOffsets: 6 });
  const counts = await countRequests(async (admin) => {
    await admin.deleteRecords(nestPartitions(partitions, () => 0));
    await admin.describeProducers(partitionsByTopic(partitions));
  });
  expect(counts).toMatchObject({ DeleteRecords: 3, DescribeProducers: 3 });
});

test('operations on many groups send one FindCoordinator request and one request per coordinator', async () => {
  await shared.kafka.admin.createTopics({ consumed: { partitions: 1 } });
  const groupIds = Array.from({ length: 20 }, (_, index) => `group-${index}`);
  await Promise.all(groupIds.map((id) => shared.kafka.admin.alterConsumerGroupOffsets(id, { consumed: { 0: 0 } })));
  const { FindCoordinator, ...counts } = await countRequests(async (admin) => {
    expect(Object.keys(await admin.listConsumerGroupOffsets(groupIds))).toHaveLength(20);
    expect(Object.keys(await admin.describeConsumerGroups(groupIds))).toHaveLength(20);
    await admin.deleteConsumerGroups(groupIds);
  });
  expect(FindCoordinator).toBe(3);
  for (const api of ['OffsetFetch', 'ConsumerGroupDescribe', 'DescribeGroups', 'DeleteGroups']) {
    expect(counts[api], api).toBeLessThanOrEqual(3);
  }
});

test('an unknown topic or partition does not hide the results of the others', async () => {
  const { admin } = shared.kafka;
  await admin.createTopics({ narrow: { partitions: 1 } });
  await admin.listOffsets({ narrow: 'latest' });
  const specs = { narrow: { 0: 'latest', 7: 'latest' }, missing: 'latest' } as const;
  const { results, failures } = await settle(admin.listOffsets(specs, { retry: false }));
  expect(results).toEqual({ narrow: { 0: 0 } });
  const unknown = { code: 'UNKNOWN_TOPIC_OR_PARTITION' };
  expect(failures).toMatchObject({ 'narrow-7': unknown, missing: unknown });
});

test('an unavailable leader fails only its own partitions', async () => {
  await using servers = await createCluster({ brokers: 3 });
  await using kafka = new Kafka(servers.bootstrap);
  await kafka.admin.createTopics({ orders: { assignment: [[1], [3]] } });
  await kafka.admin.listOffsets({ orders: 'latest' });
  await servers.stop(3);
  const { results, failures } = await settle(kafka.admin.listOffsets({ orders: 'latest' }, { retry: false }));
  expect(results).toEqual({ orders: { 0: 0 } });
  expect(failures).toMatchObject({ 'orders-1': { retriable: true } });
});

test('ifNotExists skips existing topics, but hides no other error', async () => {
  const { admin } = shared.kafka;
  await admin.createTopics({ existing: {} });
  const topics = { existing: {}, added: {}, 'in valid': {} };
  const { results, failures } = await settle(admin.createTopics(topics, { ifNotExists: true }));
  expect([Object.keys(results), Object.keys(failures)]).toEqual([['added'], ['in valid']]);
});
