import { Kafka, routeTo } from '@tidelog/client';
import { AlterBalancer } from '@tidelog/protocol';
import { createCluster, freePorts } from '@tidelog/testing';
import { expect, test } from 'vitest';

test("the active controller exports the balancer's waits", async () => {
  const [port] = await freePorts(1);
  const address = `http://127.0.0.1:${port}`;
  await using cluster = await createCluster({ settings: { 'http.listeners': address } });
  await using kafka = new Kafka(cluster.bootstrap);
  await cluster.createTopics({ orders: {} });
  await kafka.cluster.request(routeTo.controller, AlterBalancer, { drainBrokers: [1], replicationFactors: [] });
  const scrape = async (): Promise<string> => await (await fetch(`${address}/metrics`)).text();
  const wait = 'tidelog_balancer_waits{cause="drain",obstacle="too-few-brokers"} 1';
  await expect.poll(scrape, { timeout: 60_000 }).toContain(wait);
  expect(await scrape()).toContain('tidelog_balancer_remaining_partitions{cause="drain"} 0');
});
