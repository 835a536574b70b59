import { Fetch, type RequestOf } from '@tidelog/protocol';
import { createCluster } from '@tidelog/testing';
import prometheus from 'prom-client';
import { expect, test } from 'vitest';
import type { RequestEvent } from '../cluster/request-event.ts';
import { Kafka } from '../index.ts';

test('consumed records are counted for their topic even if the fetch request lists no topics', async () => {
  await using servers = await createCluster({ brokers: 1 });
  const register = new prometheus.Registry();
  let hasEmptyFetch = false;
  const onCompleted = ({ api, request }: RequestEvent): void => {
    hasEmptyFetch ||= api.name === Fetch.name && (request as RequestOf<typeof Fetch>).topics.length === 0;
  };
  const metrics = { ...prometheus, register };
  await using kafka = new Kafka({ brokers: servers.bootstrap, metrics, requestListener: { onCompleted } });
  await kafka.admin.createTopics({ late: {} });
  const messages = kafka.consumer({ topics: ['late'], maxFetchWaitMs: 50 }).batches();
  const reading = messages.next();
  await expect.poll(() => hasEmptyFetch).toBe(true);
  await kafka.producer().send('late', { value: 'a' });
  await reading;
  await messages.return();
  expect(await register.metrics()).toContain('records_consumed_total{client_id="tidelog-client",topic="late"} 1');
});

test('clients that share a registry report throughput, lag and errors by client ID', async () => {
  await using servers = await createCluster({ brokers: 1 });
  const register = new prometheus.Registry();
  const metrics = { ...prometheus, register };
  const valueOf = async (line: string): Promise<number> => {
    const found = (await register.metrics()).split('\n').find((one) => one.startsWith(`${line} `));
    return Number(found?.slice(line.length));
  };
  // @ts-expect-error the option takes the module, not a registry
  expect(() => new Kafka({ brokers: servers.bootstrap, metrics: register })).toThrow('{ ...prometheus, register }');
  await using writer = new Kafka({ brokers: servers.bootstrap, clientId: 'writer', metrics });
  await writer.admin.createTopics({ counted: { partitions: 2 } });
  await writer.producer().send('counted', [{ value: 'a' }, { value: 'b', partition: 0 }, { value: 'c', partition: 1 }]);
  expect(await valueOf('kafka_producer_topic_record_send_total{client_id="writer",topic="counted"}')).toBe(3);
  expect(await valueOf('kafka_producer_topic_byte_total{client_id="writer",topic="counted"}')).toBeGreaterThan(100);
  expect(
    await valueOf('kafka_client_request_duration_seconds_count{client_id="writer",request="Produce"}'),
  ).toBeGreaterThan(0);

  await using reader = new Kafka({ brokers: servers.bootstrap, clientId: 'reader', metrics });
  const consumer = reader.consumer({ group: 'readers', topics: ['counted'] });
  let left = 3;
  for await (const { partition } of consumer) {
    const lag = `kafka_consumer_fetch_manager_records_lag{client_id="reader",group="readers",topic="counted"`;
    expect(await valueOf(`${lag},partition="${partition}"}`)).toBeGreaterThan(0);
    if (--left === 0) break;
  }
  const received = 'kafka_consumer_fetch_manager_records_consumed_total{client_id="reader",topic="counted"}';
  expect(await valueOf(received)).toBe(3);
  expect(await valueOf('kafka_consumer_coordinator_rebalance_total{client_id="reader"}')).toBeGreaterThan(0);
  await consumer.close();
  expect(await register.metrics()).not.toContain('records_lag{');
  expect(await register.metrics(), 'a canceled fetch must not count as an error').not.toContain('NETWORK_EXCEPTION');

  await writer.admin.createTopics({ narrow: { partitions: 1, config: { 'max.message.bytes': 100 } } });
  await expect(writer.producer().send('narrow', { value: 'x'.repeat(1000) })).rejects.toThrow('MESSAGE_TOO_LARGE');
  const rejected = 'kafka_client_request_errors_total{client_id="writer",request="Produce",error="MESSAGE_TOO_LARGE"}';
  expect(await valueOf(rejected)).toBe(1);
  expect(await register.metrics()).not.toContain('topic="narrow"');
});

test('a client drops the series of a deleted topic, and keeps those of a topic that it no longer uses', async () => {
  await using servers = await createCluster({ topics: { deleted: { partitions: 1 }, idle: { partitions: 1 } } });
  const register = new prometheus.Registry();
  await using kafka = new Kafka({
    brokers: servers.bootstrap,
    metrics: { ...prometheus, register },
    metadataMaxAgeMs: 50,
  });
  for (const name of ['deleted', 'idle']) {
    await using producer = kafka.producer();
    await producer.send(name, { value: 'a' });
    await Array.fromAsync(kafka.consumer({ topics: [name], stopAtEnd: true }));
    kafka.cluster.onDeadLetter('billing', name);
  }
  const seriesOf = async (name: string) => (await register.metrics()).split(`topic="${name}"`).length - 1;
  expect(await seriesOf('deleted')).toBe(6);
  await using other = new Kafka(servers.bootstrap);
  await other.admin.deleteTopics(['deleted']);
  await expect.poll(() => seriesOf('deleted'), { timeout: 60_000 }).toBe(0);
  expect(await seriesOf('idle')).toBe(6);
});
