import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { SchemaRegistry } from '@kafkajs/confluent-schema-registry';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { Kafka } from '../kafka.ts';
import { kafkajsRegistry } from './schema-registry.ts';
import { nullable } from './serde.ts';
import { topic } from './topic.ts';

interface Order {
  readonly item: string;
  readonly amount: number;
}

const fields = [
  { name: 'item', type: 'string' },
  { name: 'amount', type: 'int' },
];
const schema = JSON.stringify({ type: 'record', name: 'Order', namespace: 'shop', fields });

/** Starts a fake schema registry that has one schema, with ID 7, for the subject `orders-value`. */
async function listeningRegistry(): Promise<AsyncDisposable & { readonly host: string; readonly requested: string[] }> {
  const responses: Record<string, unknown> = {
    '/subjects/orders-value/versions/latest': { subject: 'orders-value', version: 1, id: 7, schema },
    '/schemas/ids/7': { schema },
  };
  const requested: string[] = [];
  const server = createServer(({ url = '' }, response) => {
    requested.push(url);
    response.writeHead(url in responses ? 200 : 404, { 'content-type': 'application/json' });
    response.end(JSON.stringify(responses[url] ?? { error_code: 40401, message: 'Subject not found.' }));
  });
  await new Promise<void>((done) => void server.listen(0, '127.0.0.1', done));
  return {
    host: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    requested,
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections();
      await new Promise((done) => void server.close(done));
    },
  };
}

test('records round-trip through a schema registry in order', async () => {
  await using cluster = await createCluster({ brokers: 1 });
  await using server = await listeningRegistry();
  const value = nullable(kafkajsRegistry<Order>(new SchemaRegistry({ host: server.host })));
  const orders = topic('orders', { value });
  await using kafka = new Kafka(cluster.bootstrap);
  const sent = [1, 2, 3].map((amount) => ({ item: 'pizza', amount }));
  await kafka.producer().send(orders, [...sent.map((order) => ({ value: order })), { value: null }]);
  const received: (Order | null)[] = [];
  for await (const message of kafka.consumer({ topics: [orders], stopAtEnd: true })) received.push(message.value);
  expect(received.map((order) => order && { ...order })).toEqual([...sent, null]);
  // The Confluent wire format: a zero magic byte followed by the schema ID.
  for await (const { value: raw } of kafka.consumer({ topics: ['orders'], stopAtEnd: true })) {
    expect(raw?.subarray(0, 5).toString('hex')).toBe('0000000007');
    break;
  }
  expect(server.requested.filter((url) => url.startsWith('/subjects'))).toHaveLength(1);
});

test('serialization fails for an unknown subject, and the failure is not cached', async () => {
  await using server = await listeningRegistry();
  const serde = kafkajsRegistry<Order>(new SchemaRegistry({ host: server.host, retry: { maxRetryTimeInSecs: 0 } }));
  const write = async (): Promise<unknown> =>
    await serde.serialize({ item: 'pizza', amount: 1 }, { topic: 'bills', part: 'value' });
  await expect(write()).rejects.toThrow('Subject not found');
  await expect(write()).rejects.toThrow('Subject not found');
  expect(server.requested).toHaveLength(2);
});
