/** A leader and its successor are partitioned from the other nodes, which commit more records. Clients reach all. */
import { routeTo } from '@tidelog/client';
import { errorName, Fetch, Metadata } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { LinkedCluster } from '../efficiency/linked-cluster.ts';

test.each([
  { areLinked: false, namedLeader: 2 },
  { areLinked: true, namedLeader: 1 },
])(
  'a replica with stale metadata does not make a consumer reset its position: %j',
  async ({ areLinked, namedLeader }) => {
    const cluster = new LinkedCluster(5, {}, { dedicatedControllers: true, hosts: false });
    const { network, allNodes } = cluster.sim;
    const reader = cluster.client('reader');
    await cluster.run(async () => {
      await cluster.sleep(5000);
      await reader.admin.createTopics({
        orders: { assignment: [[1, 2, 3, 4]], config: { 'min.insync.replicas': '2' } },
      });
      await reader.producer().send('orders', { value: 'first' });
      const topicId = reader.cluster.metadata.topic('orders')?.topicId;
      const isolated = ['n1', 'n2'];
      for (const host of isolated) {
        const reachable = areLinked ? isolated : [host];
        for (const { hostName: other } of allNodes.filter(({ hostName }) => !reachable.includes(hostName))) {
          network.link(host, other).cut();
          network.link(other, host).cut();
        }
      }
      await cluster.sleep(40_000);
      const producer = cluster.client('writer', { brokers: ['n3:9092'] }).producer();
      await producer.send('orders', [{ value: 'second' }, { value: 'third' }]);

      const metadata = await reader.cluster.request(routeTo.broker(1), Metadata, { topics: [{ name: 'orders' }] });
      expect(metadata.topics[0]?.partitions[0]?.leaderId).toBe(namedLeader);
      // Like kafkajs, this fetch has no leader epoch.
      const partitions = [{ partition: 0, currentLeaderEpoch: -1, fetchOffset: 3, partitionMaxBytes: 1000 }];
      const fetch = { maxWaitMs: 0, minBytes: 0, topics: [{ topic: 'orders', topicId, partitions }] };
      const { responses } = await reader.cluster.requestOnce(routeTo.broker(namedLeader), Fetch, fetch);
      expect(errorName(responses[0]?.partitions[0]?.errorCode ?? 0)).toBe('NOT_LEADER_OR_FOLLOWER');
    });
  },
);
