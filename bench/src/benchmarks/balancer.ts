/** Measures the balancer with default settings: a simulated cluster that grows, and a drain of real processes. */
import { setTimeout as sleep } from 'node:timers/promises';
import { routeTo } from '@tidelog/client';
import { AlterBalancer, DescribeBalancer } from '@tidelog/protocol';
import type { Growth } from '../programs/simulated-growth.ts';
import type { Benchmark } from '../support/benchmark.ts';
import { prepareCluster, tidelog } from '../support/broker-process.ts';
import { ChildProgram } from '../support/child-program.ts';
import { clientOf } from '../support/steady-producer.ts';

export const balancer: Benchmark = {
  name: 'balancer',
  description: 'copied bytes and live latency while 3 brokers grow to 9, and a drain of 5,000 empty partitions',
  rounds: 1,
  async run({ scaled }) {
    using simulator = new ChildProgram('simulated-growth.ts');
    const growth = await simulator.run<Growth>({ records: scaled(12) });
    const partitions = scaled(5000);
    return [
      { name: 'Growth: copied bytes, relative to the ideal', unit: '%', values: [100 * growth.copyRatio] },
      { name: 'Growth: duration of the moves', unit: 's', values: [growth.seconds] },
      { name: 'Growth: p99 latency before the moves', unit: 'ms', values: growth.latenciesBefore, quantile: 0.99 },
      { name: 'Growth: p99 latency during the moves', unit: 'ms', values: growth.latenciesDuring, quantile: 0.99 },
      { name: `Drain of ${partitions} empty partitions`, unit: 's', values: [await drainSeconds(partitions)] },
    ];
  },
};

async function drainSeconds(partitions: number): Promise<number> {
  await using cluster = await prepareCluster(tidelog, { 'balancer.max.disk.usage.percent': -1 });
  for (const node of cluster.nodes) node.spawn();
  await using kafka = clientOf(cluster);
  while ((await kafka.admin.describeCluster()).brokers.length < 3) await sleep(250);
  await kafka.admin.createTopics({ empty: { assignment: Array.from({ length: partitions }, () => [3]) } });
  const startedAt = performance.now();
  await kafka.cluster.request(routeTo.controller, AlterBalancer, { drainBrokers: [3], replicationFactors: [] });
  for (;;) {
    const { drainedBrokers } = await kafka.cluster.request(routeTo.controller, DescribeBalancer, {});
    if (drainedBrokers.includes(3)) return (performance.now() - startedAt) / 1000;
    await sleep(250);
  }
}
