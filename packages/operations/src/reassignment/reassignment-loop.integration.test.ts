import { Kafka } from '@tidelog/client';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { readClusterSnapshot } from './cluster-snapshot.ts';
import { replicationFactorGoal } from './core/goals.ts';
import { ReassignmentLoop } from './reassignment-loop.ts';
import { listReassignments } from './reassignments.ts';

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });
let cluster: TestCluster;
let kafka: Kafka;

beforeAll(async () => {
  cluster = await createCluster({
    brokers: 3,
    settings: { 'replica.fetch.max.bytes': 1000, 'replication.quota.window.num': 3 },
  });
  kafka = new Kafka(cluster.bootstrap);
});

afterAll(async () => {
  await kafka.close();
  await cluster.close();
});

const eventually = <T>(read: () => Promise<T>) => expect.poll(read, { timeout: 60_000 });
const moving = async () => [...(await listReassignments(kafka.admin)).keys()];
const throttledOf = async (topic: string) =>
  (await kafka.admin.describeConfig({ topic }))['leader.replication.throttled.replicas']?.value;

/** Creates a topic on broker 1. Partition 0 has too many batches to be copied at one byte per second. */
async function createTopic(topic: string, partitions = 1): Promise<void> {
  const assignment = Array.from({ length: partitions }, () => [1]);
  await kafka.admin.createTopics({ [topic]: { assignment, config: { 'min.insync.replicas': 2 } } });
  onTestFinished(() => kafka.admin.deleteTopics([topic]));
  for (let n = 0; n < 60; n++) await cluster.produce(topic, [{ partition: 0, value: 'x'.repeat(1000) }]);
}

async function grow(topic: string, throttle: number | undefined) {
  const goal = replicationFactorGoal(await readClusterSnapshot(kafka), new Set([topic]), 3);
  const stopping = new AbortController();
  const options = { goal, throttle, stallTimeoutMs: 300_000, signal: stopping.signal, onProgress: () => undefined };
  const outcome = new ReassignmentLoop(kafka, options).run();
  onTestFinished(async () => {
    stopping.abort();
    await Promise.allSettled([outcome]);
  });
  return { outcome };
}

test('a moved partition is unthrottled, so that its traffic does not starve the others', async () => {
  await createTopic('partly', 2);
  await grow('partly', 1);
  await eventually(() => throttledOf('partly')).toBe('0:1');
});

test("a run does not start if a broker's own rate would override the throttle", async () => {
  await createTopic('overridden');
  const key = 'leader.replication.throttled.rate';
  const setRate = async (rate: string | null): Promise<void> => {
    await kafka.admin.incrementalAlterConfigs([{ resource: { broker: 1 }, configs: { [key]: rate } }]);
    const isSet = async () => (await kafka.admin.describeConfig({ broker: 1 }))[key]?.value === '9000000';
    await eventually(isSet).toBe(rate !== null);
  };
  await setRate('9000000');
  onTestFinished(() => setRate(null));
  const { outcome } = await grow('overridden', 1_000_000);
  await expect(outcome).rejects.toThrow(`--broker 1 --delete-config ${key}`);
  expect(await moving()).toEqual([]);
});

test('a run stops instead of restarting a reassignment that an operator has canceled', async () => {
  await createTopic('canceled');
  const { outcome } = await grow('canceled', 1);
  await eventually(moving).toEqual(['canceled-0']);
  await kafka.admin.alterPartitionReassignments({ canceled: { 0: null } });
  expect(await outcome).toMatchObject({ left: 1, reasons: [expect.stringContaining('canceled-0 was canceled')] });
  expect(await moving()).toEqual([]);
  await eventually(() => throttledOf('canceled')).toBe('');
});
