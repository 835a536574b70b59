import { Kafka, routeTo } from '@tidelog/client';
import { CreateAcls, CreateTopics } from '@tidelog/protocol';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { checkAllTopicsVisible, readCurrentMetadata } from './current-metadata.ts';
import { readRedundancy } from './redundancy.ts';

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

test('a topic that the caller may not describe is an error', async () => {
  const settings = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': true,
  };
  await using cluster = await createCluster({ settings, topics: { payroll: { partitions: 1 } } });
  await using kafka = new Kafka(cluster.bootstrap);
  await checkAllTopicsVisible(kafka);
  const acl = { resourceType: 2, resourceName: 'payroll', resourcePatternType: 3, principal: 'User:hr', host: '*' };
  const creations = [{ ...acl, operation: 2, permissionType: 3 }];
  await kafka.cluster.request(routeTo.anyBroker, CreateAcls, { creations });
  await expect.poll(() => kafka.admin.listTopics(), { timeout: 60_000 }).toEqual([]);
  await expect(readRedundancy(kafka)).rejects.toThrow('1 partition that you may not describe');
}, 120_000);
