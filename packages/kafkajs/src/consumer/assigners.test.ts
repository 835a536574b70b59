import kafkajs from 'kafkajs';
import { expect, test } from 'vitest';
import { createLogger } from '../logger.ts';
import type { Cluster } from './cluster.ts';
import { PartitionAssigners } from './assigners.ts';

test('the round-robin assigner matches kafkajs when called directly', async () => {
  const partitions: Record<string, number> = { constructor: 14, orders: 5 };
  const cluster = {
    findTopicPartitionMetadata: (topic: string) =>
      Array.from({ length: partitions[topic] ?? 0 }, (_, partitionId) => ({ partitionId })),
  };
  const options = { cluster: cluster as unknown as Cluster & kafkajs.Cluster, groupId: 'g', logger: createLogger({}) };
  const group = { members: ['c', 'a', 'd', 'b'].map((memberId) => ({ memberId })), topics: Object.keys(partitions) };
  const assignments = [PartitionAssigners, kafkajs.PartitionAssigners].map(({ roundRobin }) => {
    return roundRobin(options).assign(group as Parameters<ReturnType<typeof roundRobin>['assign']>[0]);
  });
  const [ours, theirs] = await Promise.all(assignments);
  expect(ours).toEqual(theirs);
});
