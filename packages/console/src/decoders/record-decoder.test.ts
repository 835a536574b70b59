import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { createNodeWorld, Scheduler } from '@tidelog/base';
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { DecoderThread } from './decoder-thread.ts';
import { RecordDecoder } from './record-decoder.ts';
import { SchemaRegistry } from './schema-registry.ts';

const price = { type: 'record', name: 'shop.Price', fields: [{ name: 'cents', type: 'int' }] };
const order = { type: 'record', name: 'shop.Order', fields: [{ name: 'price', type: 'Price' }] };
const references = [{ name: 'shop.Price', subject: 'shop/price', version: 2 }];
const responses: Readonly<Record<string, object>> = {
  '/base/schemas/ids/1': { schema: JSON.stringify(order), references },
  '/base/subjects/shop%2Fprice/versions/2?deleted=true': { schema: JSON.stringify(price), references },
  '/base/schemas/ids/2': { schemaType: 'PROTOBUF', schema: 'syntax = "proto3"; message M { int32 id = 1; }' },
  '/base/schemas/ids/3': { schemaType: 'JSON', schema: '{}' },
  '/base/schemas/ids/4': { schemaType: 'PROTOBUF', schema: 'message {' },
  '/base/schemas/ids/5': { schema: ' '.repeat(2_000_000) },
  '/base/schemas/ids/6': { schema: '"int"', references: [{ subject: '..', version: 1 }] },
};

let requests: string[] = [];
const registry = createServer(({ url = '', headers }, response) => {
  requests.push(url);
  if (headers.authorization !== 'Bearer secret') response.writeHead(401).end();
  else if (url.endsWith('/7')) response.writeHead(302, { location: '/base/schemas/ids/3' }).end();
  else response.writeHead(url in responses ? 200 : 404).end(JSON.stringify(responses[url]));
});

beforeAll(() => once(registry.listen(0, '127.0.0.1'), 'listening'));
beforeEach(() => void (requests = []));
afterAll(() => registry.close().closeAllConnections());

function open(authorization = 'Bearer secret'): RecordDecoder {
  const url = `http://127.0.0.1:${(registry.address() as AddressInfo).port}/base/`;
  const thread = new DecoderThread();
  onTestFinished(() => thread.close());
  return new RecordDecoder(Scheduler.of(createNodeWorld()), thread, new SchemaRegistry({ url, authorization }));
}

const framed = (id: number, ...payload: readonly number[]): Buffer => Buffer.from([0, 0, 0, 0, id, ...payload]);

test('decodes Avro, Protobuf and JSON Schema payloads, and fetches each schema once', async () => {
  const decoder = open();
  const records = [
    { key: framed(2, 0, 8, 7), value: framed(1, 10) },
    { key: Buffer.from('plain text'), value: framed(3, ...Buffer.from('{"a":1}')) },
    { key: null, value: framed(1) },
    { key: null, value: framed(4, 0) },
  ];
  for (let i = 0; i < 2; i++) {
    expect(await decoder.decode('orders', records)).toEqual([
      {
        key: { format: 'Protobuf', schemaId: 2, json: '{"id":7}' },
        value: { format: 'Avro', schemaId: 1, json: '{"price":{"cents":5}}' },
      },
      { value: { format: 'JSON Schema', schemaId: 3, json: '{"a":1}' } },
      { value: { error: 'Cannot decode with Avro schema 1: the payload is truncated' } },
      { value: { error: expect.stringContaining('Cannot parse Protobuf schema 4') } },
    ]);
  }
  expect(requests).toHaveLength(5);
});

test.each([
  [5, 'larger than', undefined],
  [6, 'invalid reference', undefined],
  [7, 'unavailable', undefined],
  [8, 'has no schemas/ids/8', undefined],
  [1, 'denied access', 'Bearer wrong'],
])('reports why schema %i cannot be loaded: %s', async (id, error, authorization) => {
  const results = await open(authorization).decode('orders', [{ key: null, value: framed(id) }]);
  const isTemporary = ['unavailable', 'denied access'].includes(error) ? true : undefined;
  expect(results).toEqual([{ value: { error: expect.stringContaining(error), isTemporary } }]);
  expect(requests).toHaveLength(1);
});

test('reports an outage of the built-in registry as an outage', async () => {
  const body = JSON.stringify({ error_code: 50301, message: 'no leader' });
  const builtIn = new SchemaRegistry(() => Promise.resolve({ status: 503, body }));
  const error = 'The schema registry is unavailable (no leader). Retry later';
  expect(await builtIn.lookUp(1)).toEqual({ error, isTemporary: true });
  await expect(builtIn.read('subjects')).rejects.toMatchObject({ statusCode: 503, message: error });
});

test('limits the lookups for binary payloads that only resemble schema IDs', async () => {
  const records = Array.from({ length: 150 }, (_, i) => ({ key: framed(10 + i), value: null }));
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  await open().decode('orders', records);
  expect(requests).toHaveLength(100);
});

test('a job that exceeds the time limit fails, and its schema is rejected without another attempt', async () => {
  const thread = new DecoderThread(0);
  onTestFinished(() => thread.close());
  const fields = Array.from({ length: 15_000 }, (_, i) => `int32 f${i} = ${i + 1};`).join('');
  const schema = {
    id: 1,
    format: 'Protobuf',
    text: `syntax = "proto3"; message M {${fields}}`,
    references: [],
  } as const;
  const job = { schema, payloads: [new Uint8Array(1)] };
  const failed = [{ error: 'Cannot use Protobuf schema 1: the schema worker did not respond for 0 ms' }];
  expect(await thread.decode(job)).toEqual(failed);
  // The result of a rejected schema needs no event loop iteration.
  expect(await Promise.race([thread.decode(job), setImmediate('started again')])).toEqual(failed);
});
