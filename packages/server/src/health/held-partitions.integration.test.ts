/** A slow transaction that its coordinator completes must never count as hanging. */
import { must, silentLogger } from '@tidelog/base';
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
    settings: { 'transaction.state.log.num.partitions': 1, 'health.stall.ms': 3000 },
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
  await kafka.producer({ transactionalId: 'first' }).transaction((one) => one.send('orders', { value: 'a' }));
  // The controller is the coordinator, so that cutting the link between the other two affects only the partition.
  const ids = cluster.brokers.map(({ id }) => id);
  const coordinator = await cluster.moveCoordinator({ transactionalId: 'slow' }, { to: must(cluster.controllerId) });
  const [leaderId = -1, followerId = -1] = ids.filter((id) => id !== coordinator);
  await cluster.moveLeader('orders', 0, { to: leaderId });
  const commit = await begin('slow');
  await expect
    .poll(async () => (await reportOf(leaderId)).heldPartitions[0]?.heldMs, { timeout })
    .toBeGreaterThan(1500);
  return { cluster, ids, followerId, reportOf, begin, commit, leader: await reportOf(leaderId) };
}

test("a transaction that commits between the leader's report and the others does not hang", async () => {
  const { ids, reportOf, commit, leader } = await blocked();
  expect(leader).toMatchObject({ transactionShards: { total: 1 }, metadata: { brokerCount: 3 } });
  await commit();
  const unfinished = async () => (await Promise.all(ids.map(reportOf))).flatMap(({ transactions }) => transactions);
  await expect.poll(unfinished, { timeout }).toEqual([]);

  const early = [leader];
  const brokers = ids.map((id) => ({ id, address: { host: 'broker', port: id }, rack: null, isFenced: false }));
  const query = async ({ port }: { port: number }): Promise<AddressReport> => {
    const report = (port === leader.nodeId ? early.pop() : undefined) ?? (await reportOf(port));
    return { probe: { kind: 'ok' }, clusterId: 'cluster', brokers, report };
  };
  const addresses = brokers.map(({ address }) => address);
  const causes = diagnose(await examineCluster(addresses, query)).map(({ cause }) => cause);
  expect(causes).not.toContain('hanging-transaction');
});

test.for([
  ['all nodes keep up', 1, 'hanging-transaction'],
  ['its leader does not catch up', 0, 'open-transaction'],
] as const)('while the metadata changes and %s, a transaction without a coordinator is reported', async (row) => {
  const [, leaderProgress, cause] = row;
  const { ids, reportOf, leader } = await blocked();
  const brokers = ids.map((id) => ({ id, address: { host: 'broker', port: id }, rack: null, isFenced: false }));
  const start = leader.metadata.offset + 1000;
  let changes = 0;
  const query = async ({ port }: { port: number }): Promise<AddressReport> => {
    changes++;
    const offset = start + changes * (port === leader.nodeId ? leaderProgress : 1);
    const actual = await reportOf(port);
    const report = { ...actual, transactions: [], metadata: { ...actual.metadata, offset } };
    return { probe: { kind: 'ok' }, clusterId: 'cluster', brokers, report };
  };
  const addresses = brokers.map(({ address }) => address);
  const causes = diagnose(await examineCluster(addresses, query)).map((finding) => finding.cause);
  expect(causes.filter((one) => one.endsWith('-transaction'))).toEqual([cause]);
});

test('a young transaction is not blamed while the marker of an older one waits for a follower', async () => {
  const { cluster, followerId, reportOf, begin, commit, leader } = await blocked();
  const {
    nodeId,
    heldPartitions: [slow],
  } = leader;
  const commitYoung = await begin('young');
  cluster.partition([nodeId], [followerId]);
  const committed = commit();

  const held = async () => (await reportOf(nodeId)).heldPartitions;
  let latest = await held();
  await expect.poll(async () => (latest = await held())[0]?.producerId, { timeout }).not.toBe(slow?.producerId);
  expect(latest.map(({ lastStableOffset }) => lastStableOffset)).not.toContain(slow?.lastStableOffset);
  cluster.heal();
  await Promise.all([committed, commitYoung()]);
});
