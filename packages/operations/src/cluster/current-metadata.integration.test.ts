import { Kafka, routeTo } from '@tidelog/client';
import { CreateTopics } from '@tidelog/protocol';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { readCurrentMetadata } from './current-metadata.ts';

test('the metadata includes a topic that a partitioned bootstrap broker does not know', async () => {
  await using split = await createCluster({ brokers: 4 });
  await using client = new Kafka(split.bootstrapBrokers.slice(3));
  await using healthy = new Kafka(split.bootstrapBrokers.slice(0, 1));
  split.partition([4], [1, 2, 3]);
  await healthy.cluster.request(routeTo.anyBroker, CreateTopics, {
    topics: [{ name: 'late', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }],
    timeoutMs: 60_000,
  });
  const names = async () => (await readCurrentMetadata(client.cluster)).topics.map(({ name }) => name);
  await expect.poll(names, { timeout: 60_000 }).toContain('late');
}, 120_000);
