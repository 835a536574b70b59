import { Kafka, routeTo } from '@tidelog/client';
import { diagnose, examineCluster, type AddressReport, type NodeReport } from '@tidelog/operations';
import { DescribeNode } from '@tidelog/protocol';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';

test('a killed broker is down, even if the first reports of its peers predate the kill', async () => {
  await using cluster = await createCluster({ brokers: 3 });
  await using kafka = new Kafka(cluster.bootstrap);
  await kafka.cluster.connect();
  const reportOf = async (nodeId: number): Promise<NodeReport> => {
    const request = { includeHealthReport: true };
    const { healthReport } = await kafka.cluster.request(routeTo.broker(nodeId), DescribeNode, request);
    return JSON.parse(String(healthReport)) as NodeReport;
  };
  const ids = cluster.brokers.map(({ id }) => id);
  const killed = ids.find((id) => id !== cluster.controllerId) ?? -1;
  const peers = ids.filter((id) => id !== killed);
  const early = new Map<number, NodeReport>();
  for (const id of peers) {
    const probeOfKilled = async (): Promise<string | undefined> => {
      const report = await reportOf(id);
      early.set(id, report);
      return report.brokers.find((one) => one.id === killed)?.probe?.kind;
    };
    await expect.poll(probeOfKilled).toBe('ok');
  }
  cluster.kill(killed);

  const brokers = ids.map((id) => ({ id, address: { host: 'broker', port: id }, rack: null, isFenced: false }));
  const query = async ({ port: id }: { port: number }): Promise<AddressReport> => {
    if (id === killed) return { probe: { kind: 'connectionRefused' } };
    const report = early.get(id) ?? (await reportOf(id));
    early.delete(id);
    return { probe: { kind: 'ok' }, clusterId: 'cluster', brokers, report };
  };
  const addresses = peers.map((port) => ({ host: 'broker', port }));
  const causes = diagnose(await examineCluster(addresses, query)).map(({ cause }) => cause);
  expect(causes).toContain('node-down');
  expect(causes).not.toContain('advertised-listener');
});
