import { Kafka, routeTo } from '@tidelog/client';
import { DeleteRecords } from '@tidelog/protocol';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { BrokerEvents } from './broker-events.ts';

test('the events of all brokers are collected, and those from the metadata log appear once', async () => {
  await using servers = await createCluster({ brokers: 2, topics: { orders: { partitions: 1 } } });
  await using kafka = new Kafka(servers.bootstrap);
  for (const id of [1, 2]) {
    const topics = [{ name: `missing${id}`, partitions: [{ partitionIndex: 0, offset: 0 }] }];
    await kafka.cluster.requestOnce(routeTo.broker(id), DeleteRecords, { topics, timeoutMs: 60_000 });
  }
  await using reader = new Kafka(servers.bootstrap);
  const events = new BrokerEvents(reader.cluster);
  const titles = async () =>
    (await events.read())
      .map(({ title }) => title)
      .filter((title) => /^(Delete|Topic orders)/.test(title))
      .sort();
  await expect
    .poll(titles, { timeout: 60_000 })
    .toEqual([
      'DeleteRecords for missing1 by User:ANONYMOUS failed',
      'DeleteRecords for missing2 by User:ANONYMOUS failed',
      'Topic orders was created with 1 partition',
    ]);
});
