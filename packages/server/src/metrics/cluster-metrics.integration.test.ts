import { Kafka } from '@tidelog/client';
import { silentLogger } from '@tidelog/base';
import { createCluster, freePorts } from '@tidelog/testing';
import { expect, test } from 'vitest';

test('the topic metrics follow a change of the metadata', async () => {
  const [port] = await freePorts(1);
  const address = `http://127.0.0.1:${port}`;
  const settings = { 'http.listeners': address, 'prometheus.names': 'kafka-exporter' };
  await using cluster = await createCluster({ settings, topics: { orders: {} } });
  await using kafka = new Kafka({ brokers: cluster.bootstrap, logger: silentLogger });
  const scrape = async (): Promise<string> => await (await fetch(`${address}/metrics`)).text();
  await expect.poll(scrape, { timeout: 60_000 }).toContain('kafka_topic_partitions{topic="orders"}');
  await kafka.admin.createTopics({ payments: { partitions: 3 } });
  await expect.poll(scrape, { timeout: 60_000 }).toContain('kafka_topic_partitions{topic="payments"} 3');
});
