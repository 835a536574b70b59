/**
 * Measures consumer groups on Tidelog and, if available, Apache Kafka: rebalance time with many members, partitions
 * revoked when a member leaves, the cost of offset commits and heartbeats, and failover of a coordinator with 10,000
 * groups. The members send raw protocol requests and do not fetch.
 */
import { connectTo, createTopics, firstAcknowledgedRecord, type NodeProcess } from '@tidelog/harness';
import type { Benchmark } from '../support/benchmark.ts';
import { prepareBroker } from '../support/broker-process.ts';
import { untilCoordinated } from '../support/group-requests.ts';
import { products } from '../support/products.ts';
import type { BenchmarkResult } from '../support/result.ts';
import { groupCommits } from './groups/commits.ts';
import { topic } from './groups/constants.ts';
import { coordinatorFailover } from './groups/failover.ts';
import { groupHeartbeats } from './groups/heartbeats.ts';
import { groupJoins } from './groups/joins.ts';

export const groups: Benchmark = {
  name: 'groups',
  description: 'rebalances with 100 members, offset commits, heartbeats, and coordinator failover with 10,000 groups',
  async run(context) {
    await using brokers = new AsyncDisposableStack();
    const running: NodeProcess[] = [];
    for (const product of products(context, 'consumer groups')) {
      const broker = brokers.use(await prepareBroker(product, { 'group.initial.rebalance.delay.ms': 0 }));
      broker.spawn();
      const connection = connectTo(broker.port);
      await firstAcknowledgedRecord(connection, 'warm');
      await createTopics(connection, [topic]);
      await untilCoordinated(connection, 'warm');
      connection.close();
      running.push(broker);
    }
    const results: BenchmarkResult[] = [];
    for (const measure of [groupJoins, groupCommits, groupHeartbeats]) {
      results.push(...(await measure(running, context)));
    }
    await brokers.disposeAsync();
    return [...results, ...(await coordinatorFailover(context))];
  },
};
