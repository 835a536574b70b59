import { Kafka, routeTo } from '@tidelog/client';
import { silentLogger } from '@tidelog/base';
import type { NodeReport } from '@tidelog/operations';
import { DescribeNode } from '@tidelog/protocol';
import { createCluster, freePorts } from '@tidelog/testing';
import { expect, test } from 'vitest';

const dayMs = 86_400_000;

test('the metrics, the health report and the console report the same lag in time after a restart', async () => {
  const [metricsUrl, consoleUrl] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
  await using cluster = await createCluster({
    settings: { 'http.listeners': `${metricsUrl}`, 'admin.listeners': `${consoleUrl}` },
    topics: { orders: { partitions: 1 } },
  });
  await using kafka = new Kafka({ brokers: cluster.bootstrap, logger: silentLogger });
  for (const days of [3, 2, 1]) await cluster.produce('orders', [{ value: 'a', timestamp: Date.now() - days * dayMs }]);
  await kafka.admin.alterConsumerGroupOffsets('billing', { orders: { 0: 1 } });
  await cluster.restart(1);

  const lagInDays = async (): Promise<number[]> => {
    const metrics = await (await fetch(`${metricsUrl}/metrics`)).text();
    const { healthReport } = await kafka.cluster.requestOnce(routeTo.anyBroker, DescribeNode, {
      includeHealthReport: true,
    });
    const group = (await (await fetch(`${consoleUrl}/api/groups/billing`)).json()) as { lagMs?: number };
    return [
      Number(/^tidelog_group_lag_seconds\S+ (\S+)/m.exec(metrics)?.[1]) * 1000,
      (JSON.parse(String(healthReport)) as NodeReport).groups[0]?.lagMs,
      group.lagMs,
    ].map((lagMs = NaN) => Math.round(lagMs / dayMs));
  };
  await expect.poll(lagInDays, { timeout: 60_000 }).toEqual([2, 2, 2]);
});
