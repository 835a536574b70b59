import { Kafka } from '@tidelog/client';
import { silentLogger } from '@tidelog/base';
import { createCluster, freePorts } from '@tidelog/testing';
import { expect, test } from 'vitest';

test("a topic's cleanup_policy label follows a dynamic change of log.cleanup.policy", async () => {
  const [port] = await freePorts(1);
  const address = `http://127.0.0.1:${port}`;
  const settings = { 'http.listeners': address, 'prometheus.names': 'kminion' };
  await using cluster = await createCluster({ settings, topics: { orders: {} } });
  await using kafka = new Kafka({ brokers: cluster.bootstrap, logger: silentLogger });
  const policy = async (): Promise<string | undefined> => {
    const text = await (await fetch(`${address}/metrics`)).text();
    return /topic_name="orders".*cleanup_policy="(.*?)"/.exec(text)?.[1];
  };
  await expect.poll(policy, { timeout: 60_000 }).toBe('delete');
  await kafka.admin.alterConfig({ broker: null }, { 'log.cleanup.policy': 'compact' });
  await expect.poll(policy, { timeout: 60_000 }).toBe('compact');
});
