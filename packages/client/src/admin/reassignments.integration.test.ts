import { expect, test } from 'vitest';
import { shareCluster } from '../testing/shared-cluster.ts';

const shared = shareCluster({ brokers: 3 });

test('a reassignment moves the log to the new brokers and a preferred election moves the leader', async () => {
  const { admin } = shared.kafka;
  await admin.createTopics({ moved: { assignment: [[1, 2]] } });
  await shared.kafka.producer().send('moved', { value: 'x'.repeat(1000) });

  await admin.alterPartitionReassignments({ moved: { 0: [3, 2] } });
  await expect.poll(() => admin.listPartitionReassignments(), { timeout: 30_000 }).toEqual({});
  const whereIsIt = async (): Promise<string[]> => {
    const directories = Object.entries(await admin.describeLogDirs());
    return directories
      .filter(([, found]) => found.some(({ replicas }) => replicas.some((one) => one.topic === 'moved')))
      .map(([nodeId]) => nodeId);
  };
  await expect.poll(whereIsIt, { timeout: 30_000 }).toEqual(['2', '3']);
  const [directory] = (await admin.describeLogDirs({ brokers: [3] }))[3] ?? [];
  expect(directory).toMatchObject({ error: null, isCordoned: false });
  expect(directory?.replicas.find(({ topic }) => topic === 'moved')?.bytes).toBeGreaterThan(1000);

  await admin.electLeaders('preferred');
  const leader = async () => (await admin.describeTopics(['moved']))['moved']?.partitions[0]?.leaderId;
  await expect.poll(leader, { timeout: 30_000 }).toBe(3);
  expect(await admin.electLeaders('preferred', { partitions: { moved: [0] } })).toEqual([]);
});

test('failed reassignments and elections report an error for each partition', async () => {
  const { admin } = shared.kafka;
  await admin.createTopics({ stays: { partitions: 2 } });
  await expect(admin.alterPartitionReassignments({ stays: { 0: [1, 99], 1: null } })).rejects.toMatchObject({
    failures: {
      'stays-0': { code: 'INVALID_REPLICA_ASSIGNMENT' },
      'stays-1': { code: 'NO_REASSIGNMENT_IN_PROGRESS' },
    },
  });
  const partitions = { stays: [0, 7] };
  await expect(admin.electLeaders('preferred', { partitions })).rejects.toMatchObject({
    failures: { 'stays-7': { code: 'UNKNOWN_TOPIC_OR_PARTITION' } },
  });
});
