/** Tests that a four-broker cluster restores the replication factor after one broker is lost permanently. */
import { must } from '@tidelog/base';
import { WireClient } from '@tidelog/harness';
import type { Metadata, ResponseOf } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { createCluster } from './index.ts';

const sorted = (ids: readonly number[]): number[] => ids.toSorted((a, b) => a - b);

type Partition = ResponseOf<typeof Metadata>['topics'][number]['partitions'][number];

test('the replicas of a permanently lost broker are recreated on another broker', { timeout: 120_000 }, async () => {
  const settings = { 'balancer.mode': 'auto', 'replace.lost.replicas.after.ms': 1000 };
  await using cluster = await createCluster({ brokers: 4, settings });
  using client = new WireClient(cluster);
  await client.createTopic('t');
  for (let i = 0; i < 20; i++) await client.produce('t', `v${i}`);
  const partition = async (): Promise<Partition> => {
    const { topics } = await client.metadata(must(survivor), 't');
    return must(topics[0]?.partitions[0]);
  };
  let survivor = cluster.brokers[0]?.id;
  const { replicaNodes } = await partition();
  const lost = must(replicaNodes[1]);
  survivor = must(replicaNodes[0]);
  cluster.kill(lost);
  const others = [1, 2, 3, 4].filter((id) => id !== lost);
  await expect.poll(async () => sorted((await partition()).isrNodes)).toEqual(others);
  expect(sorted((await partition()).replicaNodes)).toEqual(others);
  await cluster.restart(lost);
  expect(await client.readAll('t')).toHaveLength(20);
  expect(sorted((await partition()).replicaNodes), 'replicas are not reassigned back').toEqual(others);
});
