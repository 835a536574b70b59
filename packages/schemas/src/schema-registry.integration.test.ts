/** Tests the client and the serdes against the built-in registry. A proxy in front of it causes outages. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, request as forward, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { create } from '@bufbuild/protobuf';
import { InvalidRecordError, Kafka, nullable, string, topic, type Serde } from '@tidelog/client';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, describe, expect, expectTypeOf, onTestFinished, test, vi } from 'vitest';
import { z } from 'zod';
import { SchemaRegistry, SchemaRegistryError, type Schema } from './index.ts';
import { Payment_CardSchema, PaymentSchema, RefundSchema, type Payment } from './testdata/payment_pb.ts';

let cluster: TestCluster;
let registry: SchemaRegistry;

beforeAll(async () => {
  cluster = await createCluster({ schemaRegistry: true });
  registry = new SchemaRegistry(cluster.schemaRegistryUrl);
});

afterAll(() => cluster.close());

const max = 2n ** 63n - 1n;
const valueOf = (topic: string) => ({ topic, part: 'value' }) as const;
const avro = (schema: unknown): Schema => ({ schemaType: 'AVRO', schema: JSON.stringify(schema) });
const recordOf = (name: string, ...fields: object[]) => avro({ type: 'record', name, fields });
const eventually = (check: () => unknown) => vi.waitFor(check, { timeout: 30_000, interval: 5 });

async function encode<Input>(serde: Serde<unknown, Input>, topic: string, value: Input): Promise<Buffer> {
  return (await serde.serialize(value, valueOf(topic))) as Buffer;
}

async function decode<T>(serde: Serde<T, never>, bytes: Buffer): Promise<T> {
  return await serde.deserialize(bytes, valueOf('any'));
}

type Fault = (response: ServerResponse) => void;

const respond = (status: number, body: string) => (response: ServerResponse) =>
  void response.writeHead(status).end(body);

const outages = {
  'a reset connection': (response) => void response.destroy(),
  'a truncated response': (response) => void response.writeHead(200).write('{', () => response.destroy()),
  'status 503': respond(503, '{"error_code":50301,"message":"unavailable"}'),
  'status 429': respond(429, ''),
  "a proxy's 404": respond(404, '<h1>Not Found</h1>'),
  "a gateway's 404": respond(404, '{"error_code":404,"message":"no route"}'),
  'status 401': respond(401, '{"error_code":401,"message":"Unauthorized"}'),
  'status 403': respond(403, '{"error_code":40301,"message":"denied"}'),
  'a login page': respond(200, '<html>'),
  'unrelated JSON': respond(200, '{"status":"ok"}'),
  'a corrupt schema': respond(200, '{"schema":"{"}'),
} satisfies Record<string, Fault>;

/** Forwards requests to the registry, except while `fault` is set. */
async function startProxy(fault?: Fault) {
  const requests: IncomingMessage[] = [];
  const server = createServer((request, response) => {
    const { url, method, headers } = request;
    requests.push(request);
    if (proxy.fault !== undefined) return proxy.fault(response);
    const upstream = forward(`${cluster.schemaRegistryUrl}${url}`, { method, headers }, (reply) => {
      reply.pipe(response.writeHead(reply.statusCode ?? 502));
    });
    request.pipe(upstream.on('error', () => response.destroy()));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const proxy = { url, requests, fault, registry: new SchemaRegistry({ url, attempts: 1 }) };
  return proxy;
}

describe('the REST client', () => {
  test('registers, finds, checks and deletes the versions of a subject', async () => {
    const subject = 'a/b c';
    const first = recordOf('A');
    const second = recordOf('A', { name: 'a', type: 'int', default: 0 });
    const id = await registry.register(subject, first);
    await registry.register(subject, second);
    expect(await registry.listSubjects({ prefix: 'a/' })).toEqual([subject]);
    expect(await registry.getSchema(id)).toMatchObject(first);
    expect(await registry.lookup(subject, first)).toMatchObject({ subject, id, version: 1 });
    expect(await registry.getVersion(subject)).toMatchObject({ ...second, version: 2 });

    const broken = recordOf('A', { name: 'amount', type: 'int' });
    const { isCompatible, messages } = await registry.checkCompatibility(subject, broken);
    expect([isCompatible, messages.join()]).toEqual([false, expect.stringContaining('amount')]);
    await expect(registry.register(subject, broken)).rejects.toMatchObject({ status: 409, retriable: false });

    const states = async () =>
      (await Array.fromAsync(registry.allVersions())).flatMap((one) => (one.subject === subject ? one.deleted : []));
    await registry.deleteVersion(subject, 1);
    expect(await states()).toEqual([true, false]);
    await registry.deleteSubject(subject);
    expect(await states()).toEqual([true, true]);
    expect(await registry.deleteSubject(subject, { permanent: true })).toEqual([1, 2]);
    await expect(registry.listVersions(subject)).rejects.toMatchObject({ status: 404, errorCode: 40401 });
  });

  test('sets and removes the config and mode of a subject, and imports a schema', async () => {
    const settings = async () => [await registry.getConfig('moved'), await registry.getMode('moved')];
    await registry.setConfig('moved', { compatibility: 'FULL' });
    await registry.setMode('moved', 'IMPORT');
    expect(await settings()).toEqual([{ compatibility: 'FULL' }, 'IMPORT']);
    const identity = { id: 5000, version: 3, guid: '74eac7ad-f8e9-b2da-013c-1887a2f89163' };
    await registry.register('moved', recordOf('Moved'), identity);
    expect(await registry.getVersion('moved')).toMatchObject(identity);
    await Promise.all([registry.deleteConfig('moved'), registry.deleteMode('moved')]);
    expect(await settings()).toEqual([undefined, undefined]);
    await expect(registry.setConfig('', { compatibility: 'NONE' })).rejects.toThrow('Invalid subject');
    expect(await registry.getConfig()).toMatchObject({ compatibility: 'BACKWARD' });
  });

  test('lists all subjects of a registry that limits the length of a list', async () => {
    const subjects = ['a', 'b', 'c'];
    const limited = await startProxy((response) => {
      const offset = Number(URL.parse(response.req.url ?? '', 'http://any')?.searchParams.get('offset'));
      response.end(JSON.stringify(subjects.slice(offset, offset + 2)));
    });
    const withoutPages = await startProxy(respond(200, JSON.stringify(subjects)));
    for (const proxy of [limited, withoutPages]) expect(await proxy.registry.listSubjects()).toEqual(subjects);
  });

  test('fails over to the next URL, and stays there', async () => {
    const down = await startProxy(outages["a proxy's 404"]);
    const client = new SchemaRegistry({ url: `${down.url},${cluster.schemaRegistryUrl}`, attempts: 1 });
    expect([await client.getMode(), await client.getMode(), down.requests.length]).toEqual([
      'READWRITE',
      'READWRITE',
      1,
    ]);
  });

  test.each([
    ['status 503', 2],
    ['status 401', 1],
  ] as const)('with one retry, %s causes %i requests', async (outage, count) => {
    const { url, requests } = await startProxy(outages[outage]);
    await expect(new SchemaRegistry({ url, attempts: 2 }).getMode()).rejects.toThrow(SchemaRegistryError);
    expect(requests).toHaveLength(count);
  });

  test('rejects an unknown option', () => {
    expect(() => new SchemaRegistry({ url: 'http://localhost', retries: 1 } as never)).toThrow('"retries"');
  });

  test('times out while it waits for a response, its body or a token', async () => {
    const silent = await startProxy(() => undefined);
    const stalled = await startProxy((response) => void response.write('{'));
    const auth = { token: () => new Promise<string>(() => undefined) };
    for (const options of [{ url: silent.url }, { url: stalled.url }, { url: silent.url, auth }]) {
      const client = new SchemaRegistry({ ...options, attempts: 1, requestTimeoutMs: 20 });
      await expect(client.getMode()).rejects.toThrow('no response in 20 ms');
    }
  });

  test('stops reading an endless response', async () => {
    const chunk = Buffer.alloc(1024 * 1024);
    const proxy = await startProxy((response) => void response.on('drain', () => response.write(chunk)).write(chunk));
    await expect(proxy.registry.getMode()).rejects.toThrow('the response exceeds');
  });

  test('sends credentials, and keeps them out of errors', async () => {
    const { url, requests } = await startProxy(outages['status 401']);
    for (const options of [
      { url: url.replace('//', '//ann:s%40cret@') },
      { url, auth: { username: 'ann', password: 's@cret' } },
      { url, auth: { token: () => Promise.resolve('secret') } },
    ])
      expect(String(await new SchemaRegistry(options).getMode().catch((error: unknown) => error))).not.toContain(
        'cret',
      );
    const basic = `Basic ${btoa('ann:s@cret')}`;
    expect(requests.map(({ headers }) => headers.authorization)).toEqual([basic, basic, 'Bearer secret']);
  });
});

describe('serdes', () => {
  const payment = { id: 2n ** 64n - 1n, amount: { units: max }, fees: { card: -max } };
  const formats = {
    avro: [(client: SchemaRegistry) => client.avro('long'), max, `${max}`],
    json: [(client: SchemaRegistry) => client.json(z.int64()), max, `${max}`],
    protobuf: [
      (client: SchemaRegistry) => client.protobuf(PaymentSchema),
      create(PaymentSchema, payment),
      `{"id":"${payment.id}","amount":{"units":"${max}","currency":""},"fees":{"card":"${-max}"}}`,
    ],
  } as Record<string, [(client: SchemaRegistry) => Serde<unknown>, unknown, string]>;

  describe.each(Object.entries(formats))('%s', (name, [serdeOf, value, text]) => {
    test('keeps 64-bit values, and is synchronous once the ID is cached', async () => {
      const serde = serdeOf(registry);
      const bytes = await encode(serde, name, value);
      expect(await decode(serde, bytes)).toEqual(value);
      expect([serde.serialize(value, valueOf(name)), serde.deserialize(bytes, valueOf(name))]).toEqual([bytes, value]);
    });

    test('is interchangeable with the dynamic serde', async () => {
      const bytes = await encode(serdeOf(registry), name, value);
      expect(await decode(registry.dynamic(), bytes)).toBe(text);
      const message = name === 'protobuf' ? 'Payment' : undefined;
      expect(await encode(registry.dynamic({ message }), name, text)).toEqual(bytes);
      expect(await encode(registry.dynamic({ message, id: bytes.readInt32BE(1) }), 'other', text)).toEqual(bytes);
      await expect(encode(registry.dynamic({ message }), name, '"text"')).rejects.toThrow(/expected|cannot decode/i);
    });

    test('finds a record invalid if its prefix, ID, schema type or payload is wrong', async () => {
      const bytes = await encode(serdeOf(registry), name, value);
      const other = await encode(name === 'avro' ? registry.json(z.int()) : registry.avro('int'), `not-${name}`, 1);
      const unknownIds = ['00000000', '7fffffff', 'ffffffff'].map((id) => Buffer.from(`00${id}00`, 'hex'));
      const malformed = Buffer.concat([bytes, Buffer.of(0xff)]);
      for (const invalid of [Buffer.of(), Buffer.from('plain'), ...unknownIds, other, malformed])
        await expect(decode(serdeOf(registry), invalid)).rejects.toThrow(InvalidRecordError);
    });
  });

  test('an error that a validator marks as retriable does not make the record invalid', async () => {
    const error = Object.assign(new Error('the allow list is still loading'), { retriable: true });
    const validate = () => {
      throw error;
    };
    const serde = registry.json({ '~standard': { ...z.int()['~standard'], validate } });
    await expect(decode(serde, await encode(registry.json(z.int()), 'retriable', 1))).rejects.toBe(error);
  });

  test('concurrent records share one request', async () => {
    const proxy = await startProxy();
    const serde = proxy.registry.avro('int', { subject: ({ topic }) => `shared-${topic}` });
    const records = await Promise.all([1, 2, 3].map((value) => encode(serde, 'a', value)));
    expect(await Promise.all(records.map((bytes) => decode(serde, bytes)))).toEqual([1, 2, 3]);
    expect(proxy.requests.map(({ url }) => url)).toEqual(['/subjects/shared-a/versions', expect.any(String)]);
  });

  test('without autoRegister, writing fails until the subject has the schema', async () => {
    const serde = registry.protobuf(RefundSchema, { autoRegister: false });
    await expect(encode(serde, 'refunds', {})).rejects.toMatchObject({ errorCode: 40401 });
    const bytes = await encode(registry.protobuf(RefundSchema), 'refunds', {});
    expect(await encode(serde, 'refunds', {})).toEqual(bytes);
  });

  test('Protobuf imports become references, and message indexes identify the type', async () => {
    expectTypeOf(
      await decode(registry.protobuf(PaymentSchema), await encode(registry.protobuf(PaymentSchema), 'cards', payment)),
    ).toEqualTypeOf<Payment>();
    const bytes = await encode(registry.protobuf(Payment_CardSchema), 'cards', { number: 1n });
    expect([...bytes.subarray(5, 8)]).toEqual([4, 0, 0]);
    const name = 'common/money.proto';
    expect((await registry.getVersion('cards-value')).references).toEqual([{ name, subject: name, version: 1 }]);
    expect(await encode(registry.dynamic({ message: 'Payment.Card' }), 'cards', '{"number":1}')).toEqual(bytes);
    await expect(decode(registry.protobuf(RefundSchema), bytes)).rejects.toThrow('shop.Refund, got shop.Payment.Card');
  });

  test('a registered Protobuf import is only looked up, which needs no Write permission', async () => {
    const schema = readFileSync(new URL('testdata/common/money.proto', import.meta.url), 'utf8');
    await registry.register('common/money.proto', { schemaType: 'PROTOBUF', schema });
    const proxy = await startProxy();
    await encode(proxy.registry.protobuf(PaymentSchema), 'imports', {});
    expect(proxy.requests.map(({ url }) => url)).toEqual([
      '/subjects/common%2Fmoney.proto',
      '/subjects/imports-value',
      '/subjects/imports-value/versions',
    ]);
  });

  test("a Protobuf producer keeps its version after the owner has extended the subject's source text", async () => {
    const read = (file: string) => readFileSync(new URL(`testdata/${file}`, import.meta.url), 'utf8');
    const name = 'common/money.proto';
    await registry.register('money', { schemaType: 'PROTOBUF', schema: read(name) });
    const references = [{ name, subject: 'money', version: 1 }];
    const register = (more: string) =>
      registry.register('owned-value', { schemaType: 'PROTOBUF', schema: read('payment.proto') + more, references });
    const id = await register('');
    await register('message Added {}');
    expect((await encode(registry.protobuf(PaymentSchema, { references }), 'owned', {})).readInt32BE(1)).toBe(id);
  });

  test('the registry and the serdes both use the first reference with a name', async () => {
    const amount = { name: 'amount', type: 'int' };
    await registry.register('cost', recordOf('Cost', amount));
    await registry.register('cost', recordOf('Cost', amount, { name: 'tax', type: 'int', default: 0 }));
    const cost = (version: number) => ({ name: 'Cost', subject: 'cost', version });
    await registry.register('line', { ...recordOf('Line', { name: 'cost', type: 'Cost' }), references: [cost(2)] });
    const references = [cost(1), { name: 'Line', subject: 'line', version: 1 }];
    const bill = recordOf('Bill', { name: 'total', type: 'Cost' });
    const bytes = await encode(registry.avro(bill.schema, { references }), 'bills', { total: { amount: 1 } });
    const url = `${cluster.schemaRegistryUrl}/schemas/ids/${bytes.readInt32BE(1)}?format=resolved`;
    const resolved = (await (await fetch(url)).json()) as Schema;
    expect(await decode(registry.avro(resolved.schema), bytes)).toEqual({ total: { amount: 1 } });
  });

  test('an Avro reader resolves an older schema with references', async () => {
    await registry.register('address', recordOf('geo.Address', { name: 'zip', type: 'long' }));
    const references = [{ name: 'geo.Address', subject: 'address', version: 1 }];
    const home = { name: 'home', type: 'geo.Address' } as const;
    const writer = registry.avro({ type: 'record', name: 'User', fields: [home] }, { references });
    const fields = [home, { name: 'age', type: 'int', default: 0 }] as const;
    const reader = registry.avro({ type: 'record', name: 'User', fields }, { references });
    const bytes = await encode(writer, 'users', { home: { zip: max } });
    expect(await decode(reader, bytes)).toEqual({ home: { zip: max }, age: 0 });

    // A 404 for a reference does not prove that the record is invalid.
    const proxy = await startProxy((response) => {
      const isReference = response.req.url?.startsWith('/subjects') === true;
      if (isReference) respond(404, '{"error_code":40403}')(response);
      else respond(200, JSON.stringify({ schema: '"geo.Address"', references }))(response);
    });
    await expect(decode(proxy.registry.dynamic(), bytes)).rejects.toThrow(SchemaRegistryError);
  });
});

describe('useLatestVersion', () => {
  const options = { useLatestVersion: true };
  const proto = (text: string): Schema => ({
    schemaType: 'PROTOBUF',
    schema: `syntax = "proto3"; package shop; ${text}`,
  });
  const json = (properties: object): Schema => ({
    schemaType: 'JSON',
    schema: JSON.stringify({ properties, additionalProperties: false }),
  });
  const id = { name: 'id', type: 'int' };
  const serdes: Record<Schema['schemaType'], [() => Serde<unknown>, unknown]> = {
    AVRO: [() => registry.avro(recordOf('R', id).schema, options), { id: 1 }],
    JSON: [() => registry.json(z.object({ id: z.int() }), options), { id: 1 }],
    PROTOBUF: [() => registry.protobuf(RefundSchema, options), { paymentId: 1n }],
  };
  let nextTopic = 0;

  async function writeTo(latest: Schema, [serdeOf, value] = serdes[latest.schemaType]): Promise<string> {
    const name = `latest-${nextTopic++}`;
    const latestId = await registry.register(`${name}-value`, latest);
    const bytes = await encode(serdeOf(), name, value);
    expect([bytes.readInt32BE(1), await registry.listVersions(`${name}-value`)]).toEqual([latestId, [1]]);
    return await decode(registry.dynamic(), bytes);
  }

  test.each([
    ['{"note":"none","id":1}', recordOf('R', { name: 'note', type: 'string', default: 'none' }, id)],
    ['{"id":1}', recordOf('R', { ...id, type: 'long' })],
    ['{"id":{"long":1}}', recordOf('R', { ...id, type: ['null', 'long'] })],
    ['{"key":1}', recordOf('R', { ...id, name: 'key', aliases: ['id'], default: 0 })],
    ['{"id":1}', json({ id: { type: 'number' }, note: {} })],
    ['{"id":"1","note":""}', proto('message Refund { uint64 id = 1; string note = 2; }')],
  ])("writes %s with the owner's schema", async (text, latest) => expect(await writeTo(latest)).toBe(text));

  test.each([
    ['R has no field id', recordOf('R')],
    ['Invalid R.note', recordOf('R', id, { name: 'note', type: 'string' })],
    ['at #/id', json({ id: { minimum: 2 } })],
    ['Property "id"', json({})],
    ['has no field 1', proto('message Refund {}')],
    ['has sint64, got uint64', proto('message Refund { sint64 payment_id = 1; }')],
    ['has no message shop.Refund', proto('message Other {}')],
  ])('rejects a value that does not fit: %s', async (message, latest) => {
    await expect(writeTo(latest)).rejects.toThrow(message);
  });

  test('omits a null for an Avro field that the owner has removed', async () => {
    expect(await writeTo(recordOf('R', id), [serdes.AVRO[0], { id: 1, note: null }])).toBe('{"id":1}');
  });

  test('rejects a subject of another format', async () => {
    await expect(writeTo(json({}), serdes.AVRO)).rejects.toThrow('expected AVRO, got JSON');
  });
});

describe('during an outage', () => {
  const client = () => {
    const logger = { debug() {}, info() {}, warn() {}, error() {} };
    return new Kafka({ brokers: cluster.bootstrapBrokers, logger, retryBackoffMs: 1, retryBackoffMaxMs: 1 });
  };

  type Read = (kafka: Kafka, name: string, value: Serde<bigint>, report: (outcome: unknown) => void) => unknown;
  const optionsOf = (name: string, value: Serde<bigint>, report: (outcome: unknown) => void) => {
    return { group: name, topics: [topic(name, { value })], onInvalid: () => report('invalid') };
  };
  const readers: Record<string, Read> = {
    run: (kafka, name, value, report) =>
      kafka
        .consumer(optionsOf(name, value, report))
        .run((one) => report(one.value), { attempts: 2, deadLetter: 'dead' }),
    transform: (kafka, name, value, report) =>
      kafka
        .consumer(optionsOf(name, value, report))
        .transform(kafka.producer({ transactionalId: name }), ({ messages }) => report(messages[0]?.value)),
    share: (kafka, name, value, report) =>
      kafka.shareConsumer(optionsOf(name, value, report)).run((one) => report(one.value)),
    queue: (kafka, name, value, report) =>
      kafka.queue(name, { value, attempts: 1 }).work((job) => report(job.value), { onFailed: () => report('dead') }),
  };

  test.each(Object.entries(readers))('%s retries every kind of failure, then reads the record', async (name, read) => {
    await using kafka = client();
    const value = registry.avro('long');
    await kafka.admin.alterConfig({ group: 'share' }, { 'share.auto.offset.reset': 'earliest' });
    if (name === 'queue') await kafka.queue(name, { value, attempts: 1 }).add(max);
    else await kafka.producer().send(topic(name, { value }), { value: max });
    const remaining: Fault[] = Object.values(outages);
    const proxy = await startProxy((response) => {
      remaining.shift()?.(response);
      if (remaining.length === 0) proxy.fault = undefined;
    });
    const outcomes: unknown[] = [];
    void read(kafka, name, proxy.registry.avro('long'), (outcome) => void outcomes.push(outcome));
    await eventually(() => expect(outcomes).not.toEqual([]));
    expect([outcomes, remaining]).toEqual([[max], []]);
  });

  test("the registry client's backoff holds no handler slot, and the waiting records follow later", async () => {
    await using kafka = client();
    const proxy = await startProxy();
    const value = new SchemaRegistry({ url: proxy.url, attempts: 1000 }).dynamic();
    const known = await encode(registry.avro('int'), 'known', 1);
    const unknown = await encode(registry.avro('string'), 'unknown', 'late');
    await decode(value, known);
    proxy.fault = outages['status 503'];
    const records = [unknown, unknown, known].map((bytes, key) => ({ key: `${key}`, value: bytes, partition: 0 }));
    await kafka.producer().send('slots', records);
    const values: string[] = [];
    const consumer = kafka.consumer({ group: 'slots', topics: [topic('slots', { value })] });
    void consumer.run((one) => void values.push(one.value), { orderBy: 'key' });
    await eventually(() => expect(values).toEqual(['1']));
    proxy.fault = undefined;
    await eventually(() => expect(values).toEqual(['1', '"late"', '"late"']));
  });

  test('only a caller that retries gets the first failure of a shared load, and none after a failover', async () => {
    const bytes = await encode(registry.avro('int'), 'known', 1);
    const retried = { ...valueOf('any'), isRetried: true };
    const proxy = await startProxy(outages['status 503']);
    const failingOver = new SchemaRegistry([proxy.url, cluster.schemaRegistryUrl]).avro('int');
    expect(await failingOver.deserialize(bytes, retried)).toBe(1);
    const serde = new SchemaRegistry({ url: proxy.url, attempts: 1000 }).avro('int');
    const patient = decode(serde, bytes);
    await expect(serde.deserialize(bytes, retried)).rejects.toMatchObject({ status: 503, retriable: true });
    proxy.fault = undefined;
    expect([await patient, serde.deserialize(bytes, retried)]).toEqual([1, 1]);
  });

  test('send fails with the reason, and succeeds after the outage', async () => {
    await using kafka = client();
    const proxy = await startProxy(outages['status 503']);
    const send = () => kafka.producer().send(topic('sent', { value: proxy.registry.avro('long') }), { value: 1n });
    await expect(send()).rejects.toThrow(`POST ${proxy.url}/subjects/sent-value/versions failed with error 50301`);
    proxy.fault = undefined;
    expect(await send()).toMatchObject({ offset: 0 });
  });
});

test('token() runs in the context of the constructor, and subject() in that of each write', async () => {
  const caller = new AsyncLocalStorage<string>();
  const seen = new Set<string>();
  const noting = (name: string) => (): string => (seen.add(`${name} in ${caller.getStore()}`), name);
  const options = { url: cluster.schemaRegistryUrl, auth: { token: noting('token') } };
  const serde = caller.run('new', () => new SchemaRegistry(options).avro('"string"', { subject: noting('subject') }));
  await Promise.all(['a', 'b'].map((value) => caller.run(value, () => encode(serde, 'contexts', value))));
  expect(seen).toEqual(new Set(['token in new', 'subject in a', 'subject in b']));
});

test('a table needs keyBy for registry keys, finds the rows of every schema ID and registers nothing', async () => {
  await using kafka = new Kafka(cluster.bootstrap);
  await cluster.createTopics({ customers: { partitions: 1 } });
  const customers = <Type extends 'int' | 'long'>(type: Type, doc: string) =>
    ({ type: 'record', name: 'Key', doc, fields: [{ name: 'id', type }] }) as const;
  const value = nullable(string);
  const producer = kafka.producer();
  await kafka.admin.alterConfig({ topic: 'customers' }, { 'cleanup.policy': 'compact' });
  const before = topic('customers', { key: registry.avro(customers('int', 'owner')), value });
  const after = topic('customers', { key: registry.avro(customers('long', 'owner')), value });
  for (const id of [1, 2, 3]) await producer.send(before, { key: { id }, value: 'old' });
  await producer.send(after, { key: { id: 2n }, value: 'new' });
  await producer.send(after, { key: { id: 3n }, value: null });

  const own = topic('customers', { key: registry.avro(customers('long', 'reader')), value });
  const serdes: Serde<unknown>[] = [own.key, after.key, nullable(own.key), registry.dynamic()];
  for (const key of serdes) await expect(kafka.table({ ...own, key })).rejects.toThrow('set keyBy');
  const consumer = kafka.consumer({ group: 'customers', topics: [own] });
  await expect(consumer.transform(producer, () => undefined, { state: own })).rejects.toThrow('schema registry');
  const table = await kafka.table(own, { keyBy: (key) => key.id });
  expect([1n, 2n, 3n].map((id) => table.get({ id }))).toEqual(['old', 'new', undefined]);
  expect(await registry.listVersions('customers-key')).toEqual([1, 2]);
});

test("the test kit writes and reads a topic with the registry's serdes", async () => {
  const schema = { type: 'record', name: 'Refund', fields: [{ name: 'cents', type: 'int' }] } as const;
  const refunds = topic('kit-refunds', { key: string, value: registry.avro(schema) });
  await cluster.produce(refunds, [{ key: 'r-1', value: { cents: 250 } }]);
  const found = await cluster.waitForRecords(refunds, { where: ({ value }) => value.cents === 250 });
  expect(found).toMatchObject([{ key: 'r-1', value: { cents: 250 } }]);
  expect(await registry.listVersions('kit-refunds-value')).toEqual([1]);
});
