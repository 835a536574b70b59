/** Tests that a node keeps making progress when its disk, or its link to the metadata quorum, is the bottleneck. */
import { must } from '@tidelog/base';
import { expect, test } from 'vitest';
import { LinkedCluster } from './linked-cluster.ts';

test('a burst that exceeds the limit of unwritten bytes is slowed down instead of rejected', async () => {
  // This memory limit allows 64 MiB of unwritten bytes.
  const cluster = new LinkedCluster(1, { 'memory.limit.bytes': String(2 ** 28) });
  const kafka = cluster.client('client');
  const node = must(cluster.sim.nodes[0]);
  await cluster.run(async () => {
    await kafka.admin.createTopics({ t: { partitions: 1 } });
    const { faults } = must(node.dataVolumes[0]);
    // With acks=0, a rejected record is missing from the log.
    const producer = kafka.producer({ acks: 0 });
    const value = Buffer.alloc(1_000_000);
    faults.delayMs = 1500;
    void cluster.sleep(1500).then(() => (faults.delayMs = 0));
    for (let count = 0; count < 72; count++) await producer.send('t', { value });
    await cluster.sleep(5000);
  });
  expect(node.node?.broker?.broker.replicas.get('t', 0)?.logEndOffset).toBe(72);
});

const snapshots = {
  'metadata.log.max.record.bytes.between.snapshots': '100000',
  'metadata.max.retention.bytes': '1',
};

test.for([
  { what: 'a snapshot', topicsPerBatch: 2, overrides: snapshots },
  { what: 'a backlog', topicsPerBatch: 2, overrides: {} },
  { what: 'one large batch', topicsPerBatch: 40, overrides: {} },
])('a voter downloads $what of metadata once at 2 Mbit/s', async ({ topicsPerBatch, overrides }) => {
  const cluster = new LinkedCluster(3, overrides);
  const { admin } = cluster.client('client');
  const { nodes } = cluster.sim;
  await cluster.run(() => cluster.sleep(5000));
  const { leaderId, leaderEpoch } = must(nodes[0]?.node).raft.state();
  const leader = must(nodes[leaderId - 1]);
  const lagging = must(nodes[leaderId % 3]);
  const other = must(nodes[(leaderId + 1) % 3]);
  const config = {
    'leader.replication.throttled.replicas': Array.from({ length: 1500 }, (_, n) => `${1e8 + n}:10000000`).join(),
  };
  await cluster.run(async () => {
    await new Promise<void>((resolve) => lagging.stop(30_000, resolve));
    for (let first = 0; first < 40; first += topicsPerBatch) {
      const names = Array.from({ length: topicsPerBatch }, (_, index) => `t${first + index}`);
      await admin.createTopics(Object.fromEntries(names.map((name) => [name, { replicationFactor: 1, config }])));
    }
  });
  if (overrides === snapshots) lagging.metadataVolume.replace();
  const { forth } = cluster.shape(leader.hostName, lagging.hostName, { rttMs: 60, mbitPerSecond: 2 });
  const before = forth.sentBytes;
  lagging.start();
  await cluster.run(async () => {
    await cluster.sleep(1000);
    other.kill();
    await cluster.sleep(9000);
  });
  const { highWatermark } = must(leader.node).raft.state();
  expect(lagging.node?.raft.state()).toMatchObject({ leaderEpoch, highWatermark: expect.closeTo(highWatermark, -1) });
  expect(forth.sentBytes - before).toBeLessThan(1_300_000);
});
