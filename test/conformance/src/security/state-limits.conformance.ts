/** Checks that a broker applies the state limits and the topic policy from its configuration. */
import { Chunks, must, zeroUuid } from '@tidelog/base';
import type { ProcessCluster } from '@tidelog/harness';
import {
  buildBatch,
  CreateTopics,
  errorName,
  FindCoordinator,
  IncrementalAlterConfigs,
  InitProducerId,
  OffsetCommit,
  Produce,
} from '@tidelog/protocol';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { RawClient } from '../support/raw-client.ts';
import { startCluster } from '../support/start-cluster.ts';
import { waitTimeoutMs } from '../support/timeouts.ts';

let cluster: ProcessCluster;
let client: RawClient;
const wait = { timeout: waitTimeoutMs };
const nameOf = (result: { readonly errorCode: number } | undefined): string => errorName(must(result).errorCode);

beforeAll(async () => {
  const settings = {
    'max.producer.ids': 2,
    'producer.id.eviction.idle.ms': 1000,
    'max.state.bytes': 'transactional_ids:400,groups:2000,group_configs:1',
    'topic.policy.max.partitions': 3,
    'topic.policy.allowed.configs': 'retention.ms=1000..',
    'offsets.topic.num.partitions': 4,
    'transaction.state.log.num.partitions': 4,
    'transaction.state.log.replication.factor': 1,
    'transaction.state.log.min.isr': 1,
  };
  cluster = await startCluster({ brokers: 1, settings });
  client = new RawClient(cluster.node(1).port);
  expect(await createTopic('t', 3)).toBe('NONE');
  await vi.waitFor(async () => expect(await produce([-1, -1, -1])).toEqual(['NONE', 'NONE', 'NONE']), wait);
});

afterAll(() => {
  client?.destroy();
  return cluster?.[Symbol.asyncDispose]();
});

async function createTopic(name: string, numPartitions: number, retentionMs = '600000'): Promise<string> {
  const configs = [{ name: 'retention.ms', value: retentionMs }];
  const topics = [{ name, numPartitions, replicationFactor: 1, assignments: [], configs }];
  return nameOf((await client.request(CreateTopics, 7, { topics, timeoutMs: waitTimeoutMs }))?.topics[0]);
}

async function setClusterDefault(name: string, value: string): Promise<void> {
  const resources = [{ resourceType: 4, resourceName: '', configs: [{ name, value, configOperation: 0 }] }];
  const response = await client.request(IncrementalAlterConfigs, 1, { resources, validateOnly: false });
  expect(nameOf(response?.responses[0])).toBe('NONE');
}

/** Sends one request with a batch for each partition, from the producer at that index. */
async function produce(producerIds: readonly number[]): Promise<string[]> {
  const records = [{ key: null, value: Buffer.from('v'), timestamp: Date.now() }];
  const partitionData = producerIds.map((producerId, index) => {
    const producer = producerId < 0 ? {} : { producerId, producerEpoch: 0, baseSequence: 0 };
    return { index, records: Chunks.of(buildBatch({ records, ...producer })) };
  });
  const request = { acks: -1, timeoutMs: waitTimeoutMs, topicData: [{ name: 't', topicId: zeroUuid, partitionData }] };
  return must((await client.request(Produce, 9, request))?.responses[0]).partitionResponses.map(nameOf);
}

test('new producers are rejected at max.producer.ids until idle ones are evicted', async () => {
  expect(await produce([1, 2, 3])).toEqual(['NONE', 'NONE', 'NOT_ENOUGH_REPLICAS']);
  await expect.poll(() => produce([4]), wait).toEqual(['NONE']);
  await expect.poll(() => cluster.node(1).output(), wait).toContain('evicted producer IDs');
});

test('new transactional IDs are rejected at the transactional_ids budget until it is raised', async () => {
  const init = async (transactionalId: string): Promise<string> => {
    await client.request(FindCoordinator, 3, { key: transactionalId, keyType: 1, coordinatorKeys: [] });
    return nameOf(await client.request(InitProducerId, 4, { transactionalId, transactionTimeoutMs: 60_000 }));
  };
  await expect.poll(() => init('a'), wait).toBe('NONE');
  await expect.poll(() => init('b'), wait).toBe('COORDINATOR_NOT_AVAILABLE');
  await expect.poll(() => init('b').then(() => cluster.node(1).output()), wait).toContain('would exceed 400 bytes');
  expect(await init('a')).toBe('NONE');
  await setClusterDefault('max.state.bytes', 'transactional_ids:4000');
  await expect.poll(() => init('b'), wait).toBe('NONE');
});

test('the groups budget applies across the partitions of __consumer_offsets', async () => {
  const commit = async (groupId: string): Promise<string> => {
    await client.request(FindCoordinator, 3, { key: groupId, keyType: 0, coordinatorKeys: [] });
    const partitions = [{ partitionIndex: 0, committedOffset: 0, committedMetadata: '' }];
    const topics = [{ name: 't', topicId: zeroUuid, partitions }];
    return nameOf((await client.request(OffsetCommit, 8, { groupId, memberId: '', topics }))?.topics[0]?.partitions[0]);
  };
  await expect.poll(() => commit('a'), wait).toBe('NONE');
  await expect.poll(() => commit('b'), wait).toBe('COORDINATOR_NOT_AVAILABLE');
  await expect
    .poll(() => commit('b').then(() => cluster.node(1).output()), wait)
    .toContain('would exceed 2000 bytes (groups in max.state.bytes)');
});

test('max.broker.replicas warns before it is reached, and can be raised without a restart', async () => {
  // The broker has 11 replicas: those of topic t and of the two internal topics.
  await setClusterDefault('max.broker.replicas', '12');
  await expect
    .poll(() => cluster.node(1).output(), wait)
    .toContain('11 of 12 entries are in use (max.broker.replicas)');
  expect(await createTopic('raised', 2)).toBe('POLICY_VIOLATION');
  await setClusterDefault('max.broker.replicas', '100');
  await expect.poll(() => createTopic('raised', 2), wait).toBe('NONE');
});

test('the controller enforces the topic policy', async () => {
  expect([await createTopic('u', 4), await createTopic('u', 1, '999')]).toEqual([
    'POLICY_VIOLATION',
    'POLICY_VIOLATION',
  ]);
});

test('the controller rejects group configs at the group_configs budget and logs the setting', async () => {
  const configs = [{ name: 'consumer.session.timeout.ms', value: '50000', configOperation: 0 }];
  const resources = [{ resourceType: 32, resourceName: 'g', configs }];
  const response = await client.request(IncrementalAlterConfigs, 1, { resources, validateOnly: false });
  expect(nameOf(response?.responses[0])).toBe('POLICY_VIOLATION');
  await expect
    .poll(() => cluster.node(1).output(), wait)
    .toContain('the maximum is 1 (group_configs in max.state.bytes)');
});
