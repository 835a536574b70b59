/** A slow transaction that its coordinator completes must never count as hanging. */
import { silentLogger } from '@tidelog/base';
import { Kafka, routeTo } from '@tidelog/client';
import { diagnose, examineCluster, type AddressReport, type NodeReport } from '@tidelog/operations';
import { DescribeNode } from '@tidelog/protocol';
import { createCluster } from '@tidelog/testing';
import { expect, onTestFinished, test } from 'vitest';

const timeout = 60_000;

/** Starts three brokers with one partition, which a transaction has blocked for a third of health.stall.ms. */
async function blocked() {
  const cluster = await createCluster({
    brokers: 3,
    settings: { 'transaction.state.log.num.partitions': 3, 'health.stall.ms': 3000 },
    topics: { orders: { partitions: 1, replicationFactor: 3 } },
  });
  const kafka = new Kafka({ brokers: cluster.bootstrap, logger: silentLogger });
  onTestFinished(async () => {
    await kafka.close();
    await cluster.close();
  });
  const reportOf = async (nodeId: number): Promise<NodeReport> => {
    const request = { includeHealthReport: true };
    const { healthReport } = await kafka.cluster.requestOnce(routeTo.broker(nodeId), DescribeNode, request);
    return JSON.parse(String(healthReport)) as NodeReport;
  };
  /** Writes a record in a new transaction, and returns a function that commits it. */
  const begin = (transactionalId: string) =>
    new Promise<() => Promise<unknown>>((sent, failed) => {
      const committed: Promise<unknown> = kafka.producer({ transactionalId }).transaction(async (transaction) => {
        await transaction.send('orders', { value: 'a' });
        await new Promise<void>((end) => sent(() => (end(), committed)));
      });
      committed.catch(failed);
    });
  const commit = await begin('slow');
  const ids = cluster.brokers.map(({ id }) => id);
  const leaderReport = async () => (await Promise.all(ids.map(reportOf))).find((one) => one.heldPartitions.length > 0);
  await expect.poll(async () => (await leaderReport())?.heldPartitions[0]?.heldMs, { timeout }).toBeGreaterThan(1500);
  return { cluster, ids, reportOf, begin, commit, leader: await leaderReport() };
}

test("a transaction that commits between the leader's report and the others does not hang", async () => {
  const { ids, reportOf, commit, leader } = await blocked();
  expect(leader).toMatchObject({ transactionShards: { total: 3 }, metadata: { brokerCount: 3 } });
  await commit();
  const unfinished = async () => (await Promise.all(ids.map(reportOf))).flatMap(({ transactions }) => transactions);
  await expect.poll(unfinished, { timeout }).toEqual([]);

  // The leader may be the coordinator too, so its early report must not list the transaction.
  const early = leader === undefined ? [] : [{ ...leader, transactions: [] }];
  const brokers = ids.map((id) => ({ id, address: { host: 'broker', port: id }, rack: null, isFenced: false }));
  const query = async ({ port }: { port: number }): Promise<AddressReport> => {
    const report = (port === leader?.nodeId ? early.pop() : undefined) ?? (await reportOf(port));
    return { probe: { kind: 'ok' }, clusterId: 'cluster', brokers, report };
  };
  const addresses = brokers.map(({ address }) => address);
  const causes = diagnose(await examineCluster(addresses, query)).map(({ cause }) => cause);
  expect(causes).not.toContain('hanging-transaction');
});

test('a young transaction is not blamed while the marker of an older one waits for a follower', async () => {
  const { cluster, ids, reportOf, begin, commit, leader } = await blocked();
  const { nodeId = -1, heldPartitions: [slow] = [] } = leader ?? {};
  const commitYoung = await begin('young');
  const reports = await Promise.all(ids.map(reportOf));
  const coordinator = reports.find(({ transactions }) => transactions.some((one) => one.transactionalId === 'slow'));
  const follower = ids.find((id) => id !== nodeId && id !== coordinator?.nodeId) ?? -1;
  cluster.partition([nodeId], [follower]);
  const committed = commit();

  const held = async () => (await reportOf(nodeId)).heldPartitions;
  let latest = await held();
  await expect.poll(async () => (latest = await held())[0]?.producerId, { timeout }).not.toBe(slow?.producerId);
  expect(latest.map(({ lastStableOffset }) => lastStableOffset)).not.toContain(slow?.lastStableOffset);
  cluster.heal();
  await Promise.all([committed, commitYoung()]);
});
