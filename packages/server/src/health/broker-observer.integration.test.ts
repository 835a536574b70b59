import { silentLogger } from '@tidelog/base';
import { Kafka, routeTo } from '@tidelog/client';
import type { NodeReport } from '@tidelog/operations';
import { DescribeNode } from '@tidelog/protocol';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';

test('a report names only the partitions of __transaction_state that its broker has loaded', async () => {
  const settings = { 'transaction.state.log.num.partitions': 3 };
  await using cluster = await createCluster({ brokers: 3, settings, topics: { orders: { partitions: 1 } } });
  await using kafka = new Kafka({ brokers: cluster.bootstrap, logger: silentLogger });
  await kafka.producer({ transactionalId: 'writer' }).transaction((one) => one.send('orders', { value: 'a' }));

  const report = async (): Promise<NodeReport> => {
    const request = { includeHealthReport: true };
    const { healthReport } = await kafka.cluster.requestOnce(routeTo.anyBroker, DescribeNode, request);
    return JSON.parse(String(healthReport)) as NodeReport;
  };
  await expect.poll(report, { timeout: 60_000 }).toMatchObject({
    transactionShards: { loaded: [expect.any(Number)], total: 3 },
    metadata: { brokerCount: 3 },
  });
});
