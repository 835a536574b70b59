import { Kafka, routeTo } from '@tidelog/client';
import { must } from '@tidelog/base';
import { CreateTopics, ErrorCode } from '@tidelog/protocol';
import { createCluster } from '@tidelog/testing';
import { expect, test, vi } from 'vitest';

vi.setConfig({ testTimeout: 120_000 });

/** Longer than the test's own timeout, so the test cannot pass by waiting for a request to time out. */
const timeoutMs = 600_000;

test('a request forwarded to an unreachable controller is retried on the new controller', async () => {
  await using servers = await createCluster({ brokers: 3, settings: { 'request.timeout.ms': timeoutMs } });
  await using kafka = new Kafka({ brokers: servers.bootstrap, requestTimeoutMs: timeoutMs });
  await expect.poll(() => servers.controllerId, { timeout: 60_000 }).toBeDefined();
  const controller = must(servers.controllerId);
  const [forwarder = 0, third = 0] = [1, 2, 3].filter((id) => id !== controller);
  const create = async (name: string): Promise<number | undefined> => {
    const request = {
      topics: [{ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }],
      timeoutMs,
    };
    return (await kafka.cluster.requestOnce(routeTo.broker(forwarder), CreateTopics, request)).topics[0]?.errorCode;
  };
  // Establish the controller connection first, because connection setup has its own short timeout.
  expect(await create('before')).toBe(ErrorCode.NONE);
  servers.partition([controller], [forwarder, third]);
  expect(await create('after')).toBe(ErrorCode.NONE);
  servers.heal();
});
