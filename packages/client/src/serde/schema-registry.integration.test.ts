import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { SchemaRegistry } from '@kafkajs/confluent-schema-registry';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { Kafka } from '../kafka.ts';
import { InvalidRecordError } from './invalid-record.ts';
import { confluentRegistry, kafkajsRegistry } from './schema-registry.ts';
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
async function listeningRegistry(
  outage?: number | 'reset',
): Promise<AsyncDisposable & { readonly host: string; readonly requested: string[] }> {
  const responses: Record<string, unknown> = {
    '/subjects/orders-value/versions/latest': { subject: 'orders-value', version: 1, id: 7, schema },
    '/schemas/ids/7': { schema },
  };
  const requested: string[] = [];
  const server = createServer(({ url = '' }, response) => {
    requested.push(url);
    if (outage !== undefined) {
      if (outage === 'reset') response.destroy();
      else response.writeHead(outage).end('<h1>Not Found</h1>');
      return;
    }
    const missing = url.startsWith('/schemas/') ? [40403, 'Schema 8 not found'] : [40401, 'Subject not found.'];
    response.writeHead(url in responses ? 200 : 404, { 'content-type': 'application/json' });
    response.end(JSON.stringify(responses[url] ?? { error_code: missing[0], message: missing[1] }));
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

const context = { topic: 'orders', part: 'value' } as const;
/** The order of one `a`, with schema 7. */
const validHex = '0000000007026102';

async function failureOf(host: string, hex: string): Promise<unknown> {
  const serde = kafkajsRegistry(new SchemaRegistry({ host, retry: { retries: 0 } }));
  return await Promise.resolve(serde.deserialize(Buffer.from(hex, 'hex'), context)).then(
    () => undefined,
    (error: unknown) => error,
  );
}

test.each([
  ['a wrong magic byte', '7b2261223a317d'],
  ['a truncated prefix', '0000'],
  ['an unknown schema ID', '0000000008026102'],
  ['a truncated payload', '000000000708'],
])('a record with %s is invalid', async (_, hex) => {
  await using server = await listeningRegistry();
  expect(await failureOf(server.host, validHex)).toBeUndefined();
  expect(await failureOf(server.host, hex)).toBeInstanceOf(InvalidRecordError);
});

const outages = [200, 401, 403, 404, 429, 500, 503, 'reset', 'ECONNREFUSED'] as const;

test.each(outages)('the registry outage %s is temporary', async (outage) => {
  await using server = await listeningRegistry(outage === 'ECONNREFUSED' ? undefined : outage);
  const failure = await failureOf(outage === 'ECONNREFUSED' ? 'http://127.0.0.1:1' : server.host, validHex);
  expect(failure).toBeInstanceOf(Error);
  expect(failure).not.toBeInstanceOf(InvalidRecordError);
});

// The errors are those of @confluentinc/schemaregistry 1.10, which is too large to be a dependency of the tests.
test.each([
  [true, new Error('truncated buffer')],
  [true, new Error('premature EOF')],
  [true, new TypeError('The encoded data was not valid for encoding utf-8')],
  [true, Object.assign(new Error('Schema 7 not found; Error code: 40403'), { status: 404 })],
  [false, Object.assign(new Error('Unauthorized; Error code: 401'), { status: 401 })],
  [false, new Error('rule encrypt failed: connect ETIMEDOUT')],
  [false, new SyntaxError('"undefined" is not valid JSON')],
])('confluentRegistry decides isInvalid = %s for %s', async (isInvalid, error) => {
  const fail = (): Promise<never> => Promise.reject(error);
  const serde = confluentRegistry({ serializer: { serialize: fail }, deserializer: { deserialize: fail } });
  const failure = await Promise.resolve(serde.deserialize(Buffer.from(validHex, 'hex'), context)).catch(
    (e: unknown) => e,
  );
  expect(failure instanceof InvalidRecordError).toBe(isInvalid);
});
