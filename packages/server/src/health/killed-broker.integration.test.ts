import { Kafka, routeTo } from '@tidelog/client';
import { diagnose, examineCluster, type AddressReport, type NodeReport } from '@tidelog/operations';
import { DescribeNode } from '@tidelog/protocol';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';

async function reportOf(kafka: Kafka, nodeId: number): Promise<NodeReport> {
  const request = { includeHealthReport: true };
  const { healthReport } = await kafka.cluster.request(routeTo.broker(nodeId), DescribeNode, request);
  return JSON.parse(String(healthReport)) as NodeReport;
}

test('a killed broker is down, even if the first reports of its peers predate the kill', async () => {
  await using cluster = await createCluster({ brokers: 3 });
  await using kafka = new Kafka(cluster.bootstrap);
  await kafka.cluster.connect();
  const ids = cluster.brokers.map(({ id }) => id);
  const killed = ids.find((id) => id !== cluster.controllerId) ?? -1;
  const peers = ids.filter((id) => id !== killed);
  const early = new Map<number, NodeReport>();
  for (const id of peers) {
    const probeOfKilled = async (): Promise<string | undefined> => {
      const report = await reportOf(kafka, id);
      early.set(id, report);
      return report.brokers.find((one) => one.id === killed)?.probe?.kind;
    };
    await expect.poll(probeOfKilled).toBe('ok');
  }
  cluster.kill(killed);

  const brokers = ids.map((id) => ({ id, address: { host: 'broker', port: id }, rack: null, isFenced: false }));
  const query = async ({ port: id }: { port: number }): Promise<AddressReport> => {
    if (id === killed) return { probe: { kind: 'connectionRefused' } };
    const report = early.get(id) ?? (await reportOf(kafka, id));
    early.delete(id);
    return { probe: { kind: 'ok' }, clusterId: 'cluster', brokers, report };
  };
  const addresses = peers.map((port) => ({ host: 'broker', port }));
  const causes = diagnose(await examineCluster(addresses, query)).map(({ cause }) => cause);
  expect(causes).toContain('node-down');
  expect(causes).not.toContain('advertised-listener');
});

test('a broker that is killed after a long series of timeouts does not count as running', async () => {
  const settings = { 'broker.session.timeout.ms': 3000, 'self.healing.enable': false };
  await using cluster = await createCluster({ brokers: 3, settings });
  await using kafka = new Kafka(cluster.bootstrap);
  await kafka.cluster.connect();
  const [observer = -1, killed = -1] = cluster.brokers.map(({ id }) => id).filter((id) => id !== cluster.controllerId);
  let seen: NodeReport['brokers'][number] | undefined;
  const observe = async (): Promise<typeof seen> =>
    (seen = (await reportOf(kafka, observer)).brokers.find(({ id }) => id === killed));

  cluster.partition([observer], [killed]);
  await expect.poll(observe, { timeout: 60_000 }).toMatchObject({ probe: { kind: 'timeout' }, outlivedSession: true });
  cluster.kill(killed);
  cluster.heal();
  await expect.poll(observe, { timeout: 60_000 }).toMatchObject({ probe: { kind: 'connectionRefused' } });
  expect(seen?.outlivedSession).toBe(false);
});
