import { routeTo } from '@tidelog/client';
import { Metadata } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { LinkedCluster } from '../efficiency/linked-cluster.ts';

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
    for (const peer of ['n2', 'n3']) {
      cluster.sim.network.link('n1', peer).cut();
      cluster.sim.network.link(peer, 'n1').cut();
    }
    await expect(requestFor(30_000)).rejects.toMatchObject({ code: 'NETWORK_EXCEPTION' });
  });
});
