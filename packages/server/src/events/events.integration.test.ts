import { Kafka, routeTo } from '@tidelog/client';
import { AlterQueue, Fetch, QueueAction } from '@tidelog/protocol';
import { createCluster, freePorts, type LogLine } from '@tidelog/testing';
import { expect, test } from 'vitest';

const inTime = { timeout: 60_000 };
const messagesOf = (lines: readonly LogLine[], event: string): string[] =>
  lines.filter(({ fields }) => fields['event'] === event).map(({ message }) => message);

test('the log names the principal of each change, and a permission probe is not a denial', async () => {
  const lines: LogLine[] = [];
  const sasl = { mechanism: 'PLAIN', username: 'node', password: 'hush' } as const;
  const jaas = 'PlainLoginModule required username="node" password="hush" user_node="hush" user_shop="hush";';
  await using cluster = await createCluster({
    sasl,
    schemaRegistry: true,
    topics: { orders: {} },
    onLog: (line) => void lines.push(line),
    settings: {
      'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      'sasl.enabled.mechanisms': 'PLAIN',
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'listener.name.plaintext.plain.sasl.jaas.config': jaas,
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:node;User:ANONYMOUS',
    },
  });
  await using node = new Kafka({ brokers: cluster.bootstrap, sasl });
  await using shop = new Kafka({ brokers: cluster.bootstrap, sasl: { ...sasl, username: 'shop' } });
  await node.admin.createAcls([
    { principal: 'User:shop', operation: 'ALL', resourceType: 'TOPIC', resourceName: 'orders' },
  ]);
  await expect.poll(() => shop.admin.listTopics(), inTime).toHaveLength(1);
  const url = `${cluster.schemaRegistryUrl}/subjects/orders-value`;
  const headers = { authorization: `Basic ${btoa('shop:hush')}`, 'content-type': 'application/json' };
  const body = JSON.stringify({ schema: '"long"' });
  for (let n = 0; n < 2; n++) await fetch(`${url}/versions`, { method: 'POST', headers, body });
  await fetch(url, { method: 'DELETE', headers });
  const terminated = node.producer({ transactionalId: 'billing' }).transaction(async (transaction) => {
    await transaction.send('orders', { value: 'a' });
    await node.admin.fenceProducers(['billing']);
  });
  await expect(terminated).rejects.toThrow(/fenced/i);
  expect(lines.find(({ fields }) => fields['event'] === 'transaction-ended')?.fields['principal']).toBe('User:node');
  await shop.admin.deleteTopics(['orders']);
  expect(messagesOf(lines, 'admin-change').filter((message) => message.endsWith('User:shop'))).toEqual([
    'schema registry POST /subjects/orders-value/versions by User:shop',
    'schema registry DELETE /subjects/orders-value by User:shop',
    'DeleteTopics for orders by User:shop',
  ]);
  expect(lines.filter(({ message }) => message === 'access denied')).toEqual([]);
});

test('records deleted above a committed offset are reported, and only the first commits are logged', async () => {
  const lines: LogLine[] = [];
  const url = `http://127.0.0.1:${(await freePorts(1)).join()}`;
  await using cluster = await createCluster({
    topics: { orders: { partitions: 1 } },
    settings: { 'http.listeners': url },
    onLog: (line) => void lines.push(line),
  });
  await using kafka = new Kafka(cluster.bootstrap);
  const producer = kafka.producer();
  for (let n = 0; n < 9; n++) await producer.send('orders', { value: 'a' });
  for (let n = 0; n < 12; n++) await kafka.admin.alterConsumerGroupOffsets('billing', { orders: { 0: 2 } });
  await kafka.admin.alterConsumerGroupOffsets('current', { orders: { 0: 8 } });
  const scrape = async (): Promise<string> => await (await fetch(`${url}/metrics`)).text();
  for (const start of [5, 9]) {
    await kafka.admin.deleteRecords({ orders: { 0: start } });
    await expect.poll(scrape, inTime).toContain(`skipped_records_total{group="billing",topic="orders"} ${start - 2}`);
  }
  expect(messagesOf(lines, 'records-skipped')).toEqual(
    [3, 4].map((count) => `${count} records of orders-0 were deleted before group billing consumed them`),
  );
  expect(messagesOf(lines, 'admin-change').filter((one) => one.startsWith('OffsetCommit for billing'))).toHaveLength(
    10,
  );
});

test('a deletion by retention names its topic', async () => {
  const lines: LogLine[] = [];
  await using cluster = await createCluster({
    topics: { orders: { partitions: 1 } },
    settings: { 'log.retention.ms': '1', 'log.retention.check.interval.ms': '100' },
    onLog: (line) => void lines.push(line),
  });
  await using kafka = new Kafka(cluster.bootstrap);
  await kafka.producer().send('orders', { value: 'a' });
  const expired = () => lines.find(({ fields }) => fields['event'] === 'records-expired')?.fields;
  await expect.poll(expired, inTime).toMatchObject({ topic: 'orders', reason: 'retention.ms' });
});

test('a restart without a controlled shutdown is reported as a failure only after a crash', async () => {
  const lines: LogLine[] = [];
  await using cluster = await createCluster({
    topics: { orders: { partitions: 1 } },
    settings: { 'controlled.shutdown.enable': 'false', 'broker.session.timeout.ms': '60000' },
    onLog: (line) => void lines.push(line),
  });
  await cluster.restart(1);
  expect([...messagesOf(lines, 'broker-down'), ...messagesOf(lines, 'partition-offline')]).toEqual([]);
  cluster.kill(1);
  await cluster.restart(1);
  expect(messagesOf(lines, 'broker-down')).toEqual(['broker 1 is down']);
});

test('a consumer that a deletion overtakes is reported once, and a seek to a deleted offset is not', async () => {
  const lines: LogLine[] = [];
  const url = `http://127.0.0.1:${(await freePorts(1)).join()}`;
  await using cluster = await createCluster({
    topics: { orders: { partitions: 1 } },
    settings: { 'http.listeners': url, 'health.stall.ms': '1200' },
    onLog: (line) => void lines.push(line),
  });
  await using kafka = new Kafka({ brokers: cluster.bootstrap, clientId: 'shop' });
  const producer = kafka.producer();
  for (let n = 0; n < 9; n++) await producer.send('orders', { value: 'a' });
  const deleteAndFetch = async (logStartOffset: number, fetchOffset: number): Promise<void> => {
    await kafka.admin.deleteRecords({ orders: { 0: logStartOffset } });
    const topics = [{ topic: 'orders', partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 1 }] }];
    await kafka.cluster.requestOnce(
      routeTo.leader('orders', 0),
      Fetch,
      { maxWaitMs: 0, minBytes: 0, topics },
      { maxVersion: 12 },
    );
  };
  await deleteAndFetch(3, 1); // Starts at a deleted offset.
  await deleteAndFetch(3, 3);
  await deleteAndFetch(3, 0); // Seeks back.
  await deleteAndFetch(4, 3); // Misses one offset, which can be a transaction marker.
  expect(messagesOf(lines, 'records-skipped')).toEqual([]);

  await deleteAndFetch(8, 5);
  await deleteAndFetch(8, 5);
  const get = async (path: string): Promise<string> => await (await fetch(url + path)).text();
  await expect.poll(() => get('/metrics'), inTime).toContain('skipped_records_total{group="",topic="orders"} 3\n');
  await expect.poll(() => get('/readyz'), inTime).toContain('shop at 127.0.0.1, have missed 3 records of orders');
});

test('a request that the client retries is logged, but not as a failed change', async () => {
  const lines: LogLine[] = [];
  await using cluster = await createCluster({ brokers: 2, onLog: (line) => void lines.push(line) });
  await using kafka = new Kafka(cluster.bootstrap);
  const queue = kafka.queue('emails');
  await queue.add(1);
  const leader = kafka.cluster.metadata.image.leaderOf('emails', 0)?.nodeId;
  const request = { queue: 'emails', action: QueueAction.PAUSE, requestId: 1 };
  await kafka.cluster.requestOnce(routeTo.broker(leader === 1 ? 2 : 1), AlterQueue, request);
  await queue.pause();
  const ofQueue = lines.filter(({ fields }) => fields['api'] === 'AlterQueue');
  expect(ofQueue[0]?.message).toBe('AlterQueue for emails by User:ANONYMOUS had a temporary error');
  expect(ofQueue.flatMap(({ fields }) => fields['event'] ?? [])).toEqual(['admin-change']);
});
