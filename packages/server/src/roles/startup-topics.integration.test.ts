import { MemoryDisk, must } from '@tidelog/base';
import { Kafka } from '@tidelog/client';
import { combinedNodeSettings, toProperties, type NodeSettings } from '@tidelog/config';
import { createCluster, freePorts, type TestCluster } from '@tidelog/testing';
import { Links, TestNode } from '@tidelog/testing/internal';
import { expect, onTestFinished, test } from 'vitest';

const pollOptions = { timeout: 60_000 };

/** Returns the number of replicas of each partition of a topic. */
async function replicaCounts(cluster: Pick<TestCluster, 'bootstrap'>, topic: string): Promise<number[] | undefined> {
  await using kafka = new Kafka(cluster.bootstrap);
  const topics = await kafka.admin.describeTopics([topic]);
  return topics[topic]?.partitions.map(({ replicas }) => replicas.length);
}

test('a single node has its topics when it is ready', async () => {
  const settings = { 'create.topics': 'orders:3, prices:1:1:compact,plain', 'num.partitions': 2 };
  await using cluster = await createCluster({ settings });
  expect(await cluster.records('orders')).toEqual([]);
  expect(await replicaCounts(cluster, 'orders')).toEqual([1, 1, 1]);
  expect(await replicaCounts(cluster, 'plain')).toEqual([1, 1]);
  await using kafka = new Kafka(cluster.bootstrap);
  await expect(kafka.producer().send('prices', { value: 'no key' })).rejects.toThrow('INVALID_RECORD');
});

test('a restart keeps a changed topic and recreates a deleted one', async () => {
  await using cluster = await createCluster({ settings: { 'create.topics': 'changed:3,deleted:2' } });
  {
    await using kafka = new Kafka(cluster.bootstrap);
    await kafka.admin.deleteTopics(['changed', 'deleted']);
  }
  await cluster.createTopics({ changed: { partitions: 1, records: [{ value: 'a' }] } });
  await cluster.restart(1);
  expect(await cluster.records('deleted')).toEqual([]);
  expect(await cluster.records('changed')).toHaveLength(1);
  expect(await replicaCounts(cluster, 'changed')).toEqual([1]);
});

test('an invalid entry stops the start', async () => {
  await expect(createCluster({ settings: { 'create.topics': 'orders:many' } })).rejects.toThrow('"orders:many"');
});

test('a single node does not start if the controller rejects a topic', async () => {
  const settings = { 'create.topics': 'orders:3', 'topic.policy.max.partitions': 2 };
  await expect(createCluster({ settings })).rejects.toThrow('cannot create the topic orders: POLICY_VIOLATION');
});

/** Creates nodes that have not started. Those after the first `voterCount` have only the broker role. */
async function createNodes(count: number, voterCount: number, topics: string) {
  const ports = await freePorts(3 * count);
  const addresses = Array.from({ length: count }, (_, i) => ({
    nodeId: i + 1,
    host: '127.0.0.1',
    port: must(ports.pop()),
    controllerPort: must(ports.pop()),
    httpPort: must(ports.pop()),
  }));
  const nodes = addresses.map((address) => {
    const { nodeId, host, port } = address;
    const settings: NodeSettings = {
      ...combinedNodeSettings(address, addresses.slice(0, voterCount), `/data-${nodeId}`),
      ...(nodeId > voterCount && { 'process.roles': 'broker', listeners: `PLAINTEXT://${host}:${port}` }),
      'metadata.log.reserved.bytes': 0,
      'create.topics': topics,
    };
    const disk = new MemoryDisk();
    const options = { nodeId, clusterId: 'dGlkZWxvZy10ZXN0LWtpdA', links: new Links(new Map()), diskOf: () => disk };
    return new TestNode({ ...options, texts: toProperties(settings), onLog: () => undefined });
  });
  onTestFinished(() => nodes.forEach((node) => node.kill()));
  const { host, port, httpPort } = must(addresses[0]);
  return { nodes, bootstrap: `${host}:${port}`, readyUrl: `http://${host}:${httpPort}/readyz` };
}

test('the only controller is not ready until a topic has enough brokers', async () => {
  const cluster = await createNodes(2, 1, 'orders:1:2');
  const first = must(cluster.nodes[0]);
  const started = first.start();
  const readiness = (): Promise<string> => fetch(cluster.readyUrl).then((response) => response.text(), String);
  await expect.poll(readiness, pollOptions).toContain('the topic orders of create.topics does not exist yet');
  expect(first.running).toBeUndefined();
  await Promise.all([started, must(cluster.nodes[1]).start()]);
  expect(await replicaCounts(cluster, 'orders')).toEqual([2]);
});

test('a cluster is ready without a topic that needs more brokers, and never lowers its replicas', async () => {
  const cluster = await createNodes(3, 2, 'orders:2:3,small:1:1');
  await Promise.all(cluster.nodes.slice(0, 2).map((node) => node.start()));
  await using kafka = new Kafka(cluster.bootstrap);
  // This send would create the topic automatically, with one replica by default.
  await expect(kafka.producer().send('orders', { value: 'a' })).rejects.toThrow('INVALID_REPLICATION_FACTOR');
  expect(await kafka.admin.listTopics()).toEqual(['small']);
  await must(cluster.nodes[2]).start();
  await expect.poll(() => replicaCounts(cluster, 'orders'), pollOptions).toEqual([3, 3]);
});
