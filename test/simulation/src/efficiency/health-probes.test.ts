import { must, SeededRandom } from '@tidelog/base';
import type { NodeReport } from '@tidelog/operations';
import { DescribeNode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { SimClient } from '../workload/sim-client.ts';
import { clusterOnHosts, costsOf } from './cluster-costs.ts';
import { LinkedCluster } from './linked-cluster.ts';

test('twelve idle nodes exchange less than 45 kB/s between their padded probes', async () => {
  const cluster = clusterOnHosts(9);
  await cluster.run(() => cluster.client('client').admin.createTopics({ orders: { partitions: 54 } }));
  await cluster.run(() => cluster.sleep(12_000));
  const { bytes } = await costsOf(cluster, () => cluster.sleep(10_000));
  expect(bytes / 10).toBeLessThan(45_000);
});

/** Returns an idle cluster whose link from node 1 to node 2 has just begun to lose large packets. */
async function withLowMtu(): Promise<LinkedCluster> {
  const cluster = new LinkedCluster(2, {}, { hosts: true });
  await cluster.run(() => cluster.sleep(12_000));
  cluster.sim.network.link('n1', 'n2').drop(({ bytes, port }) => port === 9092 && bytes > 9000);
  return cluster;
}

test('a requested report shows at once that a link loses large packets', async () => {
  const cluster = await withLowMtu();
  const { scheduler, network } = cluster.sim;
  const client = new SimClient({ scheduler, network, random: new SeededRandom(1), id: 1, brokers: 2, topics: [] });
  const { healthReport } = await cluster.run(() =>
    client.send({ nodeId: 1, channel: 'any' }, DescribeNode, { includeHealthReport: true }),
  );
  const { brokers } = JSON.parse(must(healthReport ?? undefined).toString()) as NodeReport;
  expect(brokers.find(({ id }) => id === 2)?.probe).toMatchObject({ kind: 'timeout', isLargeRequest: true });
});

test('an idle node raises a lasting finding for a link that loses large packets', async () => {
  const cluster = await withLowMtu();
  const lines: string[] = [];
  cluster.sim.watchLog(({ node, message, fields }) => {
    if (node === 1 && fields['cause'] === 'network-partition') lines.push(message);
  });
  await cluster.run(() => cluster.sleep(360_000), 400_000);
  expect(lines).toEqual([expect.stringContaining('health finding raised')]);
});

test.each([
  { seconds: 4, causes: ['node-unresponsive'] },
  { seconds: 15, causes: ['node-unresponsive', 'network-partition'] },
])('a broker port that is silent for $seconds seconds at a time raises $causes', async ({ seconds, causes }) => {
  const cluster = new LinkedCluster(2, {}, { hosts: true });
  await cluster.run(() => cluster.sleep(12_000));
  const raised = new Set<unknown>();
  cluster.sim.watchLog(({ node, message, fields }) => {
    if (node === 1 && message.includes('raised: Node 2 is running')) raised.add(fields['cause']);
  });
  const link = cluster.sim.network.link('n1', 'n2');
  // The rounds begin at different times between two probes. A delayed probe would keep equal pauses in phase.
  for (let round = 0; round < 5; round++) {
    link.drop(({ port }) => port === 9092);
    await cluster.run(() => cluster.sleep(1000 * seconds));
    link.heal();
    await cluster.run(() => cluster.sleep(12_000 + 1000 * round));
  }
  expect([...raised]).toEqual(causes);
});
