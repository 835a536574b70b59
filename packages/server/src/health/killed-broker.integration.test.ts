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

/** Diagnoses three brokers, of which only the killed one may be down. A peer sends its report in `early` first. */
async function causesAfterKill(kafka: Kafka, killed: number, early: Map<number, NodeReport>): Promise<string[]> {
  const brokers = [1, 2, 3].map((id) => ({ id, address: { host: 'broker', port: id }, rack: null, isFenced: false }));
  const query = async ({ port: id }: { port: number }): Promise<AddressReport> => {
    if (id === killed) return { probe: { kind: 'connectionRefused' } };
    const report = early.get(id) ?? (await reportOf(kafka, id));
    early.delete(id);
    return { probe: { kind: 'ok' }, clusterId: 'cluster', brokers, report };
  };
  const addresses = brokers.filter(({ id }) => id !== killed).map(({ address }) => address);
  const findings = diagnose(await examineCluster(addresses, query));
  expect(findings.filter(({ cause }) => cause === 'node-down').map(({ nodeId }) => nodeId)).toEqual([killed]);
  return findings.map(({ cause }) => cause);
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

  const causes = await causesAfterKill(kafka, killed, early);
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
  const reports = new Map<number, NodeReport>();
  const observe = async (): Promise<typeof seen> => {
    const report = await reportOf(kafka, observer);
    reports.set(observer, report);
    seen = report.brokers.find(({ id }) => id === killed);
    return seen;
  };

  cluster.partition([observer], [killed]);
  await expect.poll(observe, { timeout: 60_000 }).toMatchObject({ probe: { kind: 'timeout' }, outlivedSession: true });
  const early = new Map(reports);
  cluster.kill(killed);
  cluster.heal();
  await expect.poll(observe, { timeout: 60_000 }).toMatchObject({ probe: { kind: 'connectionRefused' } });
  expect(seen?.outlivedSession).toBe(false);

  // The observer's first report predates the kill, and that of the other peer follows it.
  const causes = await causesAfterKill(kafka, killed, early);
  expect(causes).toContain('node-down');
  expect(causes).not.toContain('network-partition');
  expect(causes).not.toContain('broker-fenced');
});
