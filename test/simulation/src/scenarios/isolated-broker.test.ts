import { routeTo } from '@tidelog/client';
import { DescribeTopicPartitions, Metadata } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { LinkedCluster } from '../efficiency/linked-cluster.ts';

function isolateFirstNode(cluster: LinkedCluster): void {
  for (const peer of ['n2', 'n3']) {
    cluster.sim.network.link('n1', peer).cut();
    cluster.sim.network.link(peer, 'n1').cut();
  }
}

test('a broker disconnects its clients only once it is partitioned from the other nodes', async () => {
  const cluster = new LinkedCluster(3);
  const kafka = cluster.client('application');
  cluster.shape('application', 'n1', { rttMs: 100, mbitPerSecond: 10 });
  const requestFor = async (durationMs: number): Promise<void> => {
    const endsAt = cluster.now + durationMs;
    while (cluster.now < endsAt) await kafka.cluster.requestOnce(routeTo.broker(1), Metadata, { topics: [] });
  };

  await cluster.run(async () => {
    await cluster.sleep(5000);
    await kafka.admin.createTopics({ orders: { assignment: [[1, 2, 3]] } });
    await requestFor(5000);
    isolateFirstNode(cluster);
    await expect(requestFor(30_000)).rejects.toMatchObject({ code: 'NETWORK_EXCEPTION' });
  });
});

test('an isolated broker describes its partitions as under-replicated', async () => {
  const cluster = new LinkedCluster(3);
  const kafka = cluster.client('application');
  const isr = async (): Promise<unknown> => {
    const request = { topics: [{ name: 'orders' }], cursor: null };
    const { topics } = await kafka.cluster.requestOnce(routeTo.broker(1), DescribeTopicPartitions, request);
    return topics[0]?.partitions[0]?.isrNodes;
  };

  await cluster.run(async () => {
    await cluster.sleep(5000);
    await kafka.admin.createTopics({ orders: { assignment: [[1, 2, 3]] } });
    await cluster.sleep(1000);
    expect(await isr()).toEqual([1, 2, 3]);
    isolateFirstNode(cluster);
    await cluster.sleep(30_000);
    expect(await isr()).toEqual([2, 3]);
  });
});
