import { Kafka } from '@tidelog/client';
import { silentLogger } from '@tidelog/base';
import { SchemaRegistry } from '@tidelog/schemas';
import { createCluster, freePorts, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import type { RecordPage } from '../api/records.ts';
import { adminOptions } from '../testing/admin-options.ts';
import { openAdmin, type AdminOptions } from './admin-endpoint.ts';

let cluster: TestCluster;
let kafka: Kafka;
let address: string;
/** What the console showed before the first registration, and the topics that existed after that. */
let whileEmpty: unknown[];
let ids: { price: number; order: number; secret: number };

const pollOptions = { timeout: 60_000, interval: 10 };
const basic = (user: string) => ({ authorization: `Basic ${btoa(`${user}:pw`)}` });
const record = (name: string, field: string, type: string): string =>
  JSON.stringify({ type: 'record', name, fields: [{ name: field, type }] });
const references = [{ name: 'Price', subject: 'shop/price', version: 1 }];
const acl = (operation: 'READ' | 'DESCRIBE', resourceName: string) =>
  ({ permission: 'ALLOW', resourceType: 'TOPIC', principal: 'User:alice', operation, resourceName }) as const;

async function write(method: string, path: string, body: object): Promise<number> {
  const headers = { ...basic('admin'), 'content-type': 'application/json' };
  const response = await fetch(cluster.schemaRegistryUrl + path, { method, headers, body: JSON.stringify(body) });
  expect(response.status).toBe(200);
  return ((await response.json()) as { id: number }).id;
}

const register = (subject: string, schema: string, more: object = {}): Promise<number> =>
  write('POST', `/subjects/${encodeURIComponent(subject)}/versions`, { schema, ...more });

async function get(user: string, path: string, base = address): Promise<unknown> {
  return await (await fetch(`${base}/api${path}`, { headers: user === '' ? {} : basic(user) })).json();
}

async function valuesFor(user: string): Promise<unknown[]> {
  const { records } = (await get(user, '/topics/orders/records?from=oldest')) as RecordPage;
  return records.map(({ value }) => value?.decoded?.json ?? value?.decodeError);
}

/** Opens another console, which needs no credentials. */
async function open(options: Partial<AdminOptions>, bootstrap = 'localhost:1'): Promise<string> {
  const endpoint = await openAdmin({ ...adminOptions(), ...options }, bootstrap);
  onTestFinished(() => endpoint?.close());
  return `http://127.0.0.1:${endpoint?.port}`;
}

beforeAll(async () => {
  address = `http://127.0.0.1:${(await freePorts(1))[0]}`;
  const settings = {
    'admin.listeners': address,
    'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'listener.name.plaintext.plain.sasl.jaas.config':
      'PlainLoginModule required username="admin" password="pw" user_admin="pw" user_alice="pw";',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:admin;User:ANONYMOUS',
  };
  cluster = await createCluster({ schemaRegistry: true, settings });
  const sasl = { mechanism: 'PLAIN', username: 'admin', password: 'pw' } as const;
  kafka = new Kafka({ brokers: cluster.bootstrap, sasl, logger: silentLogger });
  await kafka.admin.createAcls([acl('READ', 'orders'), acl('DESCRIBE', 'shop/price')]);
  await vi.waitFor(async () => expect(await get('admin', '/topics')).toEqual([]), pollOptions);
  const shown = [await get('admin', '/subjects'), await get('admin', '/subjects?id=1')];
  whileEmpty = [...shown, await get('admin', '/topics/__schema_registry')];
  // The first write creates the registry's topic, which can time out on a busy machine.
  await vi.waitFor(() => write('PUT', '/config/orders-value', { compatibility: 'NONE' }), pollOptions);
  await register('orders-value', '"int"');
  ids = {
    price: await register('shop/price', record('Price', 'cents', 'int')),
    order: await register('orders-value', record('Order', 'price', 'Price'), { references }),
    secret: await register('secret-value', record('Secret', 'salary', 'int')),
  };
  const values = [ids.order, ids.secret, 200].map((id) => ({ value: Buffer.from([0, 0, 0, 0, id, 10]) }));
  await kafka.admin.createTopics({ orders: { partitions: 1 } });
  await kafka.producer().send('orders', values);
  await vi.waitFor(async () => expect(await get('alice', '/topics')).toHaveLength(1), pollOptions);
});

afterAll(async () => {
  await kafka.close();
  await cluster.close();
});

test('lists the subjects that the user may describe, by name, topic or schema ID', async () => {
  const orders = { subject: 'orders-value', version: 2, id: ids.order, schemaType: 'AVRO', compatibility: 'NONE' };
  const price = { subject: 'shop/price', version: 1, id: ids.price, schemaType: 'AVRO', compatibility: 'BACKWARD' };
  expect(await get('alice', '/subjects')).toEqual({ subjects: [orders, price], more: 0 });
  expect(await get('admin', '/subjects?search=PRI')).toEqual({ subjects: [price], more: 0 });
  expect(await get('admin', '/subjects?topic=orders')).toEqual({ subjects: [orders], more: 0 });
  expect(await get('alice', '/subjects?id=1')).toEqual({ subjects: [{ ...orders, version: 1, id: 1 }], more: 0 });
  expect(await get('alice', `/subjects?id=${ids.secret}`)).toMatchObject({ status: 403 });
});

test('returns a version with its references and the other versions', async () => {
  expect(await get('alice', '/subjects/orders-value')).toMatchObject({ version: 2, versions: [1, 2], references });
  expect(await get('alice', '/subjects/orders-value?version=1')).toMatchObject({ schema: '"int"', references: [] });
  expect(await get('alice', '/subjects/shop%2Fprice')).toMatchObject({ id: ids.price });
  expect(await get('alice', '/subjects/orders-value?version=3')).toMatchObject({ title: 'SCHEMA_NOT_FOUND' });
  expect(await get('admin', '/subjects/secret-value')).toMatchObject({ id: ids.secret });
  expect(await get('alice', '/subjects/secret-value')).toMatchObject({ status: 403 });
});

test("decodes records with each user's permissions, even after another user has decoded them", async () => {
  const order = '{"price":{"cents":5}}';
  const secret = '{"salary":5}';
  const unknown = expect.stringContaining('not found');
  expect(await valuesFor('admin')).toEqual([order, secret, unknown]);
  expect(await valuesFor('alice')).toEqual([order, expect.stringContaining('is denied'), unknown]);
  expect(await get('alice', '/topics/orders/records?text=salary')).toMatchObject({ records: [] });
  expect(await valuesFor('admin')).toEqual([order, secret, unknown]);
});

test('browsing neither creates the topic of the registry nor appends to it', async () => {
  expect(whileEmpty).toMatchObject([{ subjects: [] }, { status: 404 }, { status: 404 }]);
  const endOffsets = () => kafka.admin.listOffsets({ __schema_registry: { 0: 'latest' } });
  const before = await endOffsets();
  await valuesFor('admin');
  expect(await endOffsets()).toEqual(before);
});

test('a live stream stops decoding a schema when the permission for it is revoked', async () => {
  await kafka.admin.createAcls([acl('READ', 'live'), acl('DESCRIBE', 'secret')]);
  await kafka.admin.createTopics({ live: { partitions: 1 } });
  await expect.poll(() => get('alice', '/topics/live'), pollOptions).toMatchObject({ name: 'live' });
  const { body } = await fetch(`${address}/api/topics/live/live`, { headers: basic('alice') });
  const reader = body?.pipeThrough(new TextDecoderStream()).getReader();
  onTestFinished(() => reader?.cancel());
  const next = async (): Promise<string> => {
    await kafka.producer().send('live', { value: Buffer.from([0, 0, 0, 0, ids.secret, 10]) });
    let text = '';
    while (!text.includes('"headers"')) text += (await reader?.read())?.value;
    return text;
  };
  expect(await next()).toContain('salary');
  await kafka.admin.deleteAcls(acl('DESCRIBE', 'secret'));
  await expect.poll(() => get('alice', '/subjects/secret-value'), pollOptions).toMatchObject({ status: 403 });
  expect(await next()).toContain('is denied');
});

async function produce(topic: string, body: object, base = address): Promise<unknown> {
  const headers = { ...basic('admin'), 'content-type': 'application/json' };
  const request = { method: 'POST', headers, body: JSON.stringify(body) };
  return await (await fetch(`${base}/api/topics/${topic}/records`, request)).json();
}

async function download(topic: string, offset: number, part: string): Promise<Buffer> {
  const url = `${address}/api/topics/${topic}/records/0/${offset}/${part}`;
  return Buffer.from(await (await fetch(url, { headers: basic('admin') })).arrayBuffer());
}

test.each([
  ['AVRO', 'Price', record('Price', 'cents', 'int'), record('Order', 'price', 'Price')],
  [
    'JSON',
    'price.json',
    '{"properties":{"cents":{"type":"integer"}}}',
    '{"properties":{"price":{"$ref":"price.json"}}}',
  ],
  [
    'PROTOBUF',
    'price.proto',
    'syntax = "proto3"; message Price { int32 cents = 1; }',
    'syntax = "proto3"; import "price.proto"; message Other {} message Order { Price price = 1; }',
  ],
])('a produced value is encoded with its %s schema, or rejected', async (schemaType, name, price, order) => {
  const topic = schemaType;
  await kafka.admin.createTopics({ [topic]: { partitions: 1 } });
  await register(name, price, { schemaType });
  await register(`${topic}-value`, order, { schemaType, references: [{ name, subject: name, version: 1 }] });
  const rejection = await produce(topic, { value: '{"price":{"cents":"x"}}', valueMessage: 'Order' });
  expect(rejection).toMatchObject({ status: 400, detail: expect.stringContaining('cents') });
  const value = '{"price":{"cents":5}}';
  expect(await produce(topic, { key: 'plain', value, valueMessage: 'Order' })).toMatchObject({ offset: 0 });
  const registry = new SchemaRegistry({ url: cluster.schemaRegistryUrl, auth: { username: 'admin', password: 'pw' } });
  const expected = await registry.dynamic({ message: 'Order' }).serialize(value, { topic, part: 'value' });
  expect(await download(topic, 0, 'value')).toEqual(expected);
  expect(String(await download(topic, 0, 'key'))).toBe('plain');
});

test('a Protobuf key is selected by name, and logical types are produced as they are displayed', async () => {
  await kafka.admin.createTopics({ sales: { partitions: 1 } });
  await register('sales-key', 'syntax = "proto3"; message A {} message Key { int32 id = 1; }', {
    schemaType: 'PROTOBUF',
  });
  const total = { name: 'total', type: { type: 'bytes', logicalType: 'decimal', precision: 30, scale: 2 } };
  const fields = [total, { name: 'at', type: { type: 'long', logicalType: 'timestamp-micros' } }];
  await register('sales-value', JSON.stringify({ type: 'record', name: 'Sale', fields }));
  const key = '{"id":1}';
  const value = '{"total":12345678901234567890.12,"at":"2026-01-02T03:04:05.000006Z"}';
  await produce('sales', { key, value, keyMessage: 'Key' });
  const records = [{ key: { decoded: { json: key } }, value: { decoded: { json: value } } }];
  expect(await get('admin', '/topics/sales/records?from=oldest')).toMatchObject({ records });
});

test('while the registry is unavailable, the error explains how to produce plain text', async () => {
  await using plain = await createCluster({ topics: { plain: {} } });
  const schemaRegistry = { url: 'http://127.0.0.1:1', authorization: undefined };
  const base = await open({ schemaRegistry }, plain.bootstrap);
  expect(await produce('plain', { value: 'a' }, base)).toMatchObject({
    status: 503,
    detail: expect.stringContaining('Ignore schemas'),
  });
  expect(await produce('plain', { value: 'a', ignoreSchemas: true }, base)).toMatchObject({ offset: 0 });
});

test("a tombstone's key is encoded, unless the request ignores schemas", async () => {
  await kafka.admin.createTopics({ keyed: { partitions: 1 } });
  const id = await register('keyed-key', '"long"');
  await register('keyed-value', '"long"');
  for (const ignoreSchemas of [false, true]) await produce('keyed', { key: '5', value: null, ignoreSchemas });
  expect(await download('keyed', 0, 'key')).toEqual(Buffer.from([0, 0, 0, 0, id, 10]));
  expect(String(await download('keyed', 1, 'key'))).toBe('5');
});

test('a record is still decoded after its schema and its reference are soft deleted', async () => {
  for (const subject of ['orders-value', 'shop%2Fprice']) await write('DELETE', `/subjects/${subject}`, {});
  expect((await valuesFor('admin'))[0]).toBe('{"price":{"cents":5}}');
});

test('lists 50 subjects and counts the others', async () => {
  await Promise.all(Array.from({ length: 52 }, (_, n) => register(`many${n}`, '"int"')));
  expect(await get('admin', '/subjects?search=many')).toMatchObject({ subjects: { length: 50 }, more: 2 });
});

test('an external registry takes precedence, and its outage gets status 503', async () => {
  const builtInRegistry = () => Promise.resolve({ status: 200, body: '[]' });
  const base = await open({ builtInRegistry, schemaRegistry: { url: 'http://127.0.0.1:1', authorization: undefined } });
  expect(await get('', '/subjects', base)).toMatchObject({ status: 503, title: 'SCHEMA_REGISTRY_UNAVAILABLE' });
});

test('without a registry, the error names the settings that enable one', async () => {
  const detail = expect.stringContaining('schema.registry.listeners');
  expect(await get('', '/subjects', await open({}))).toMatchObject({ title: 'SCHEMA_REGISTRY_DISABLED', detail });
});
