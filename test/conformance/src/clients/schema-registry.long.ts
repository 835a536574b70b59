/** Confluent's Python and Node serializers and ours read each other's records, using the built-in registry. */
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { request } from 'node:http';
import { createServer } from 'node:https';
import { createRequire } from 'node:module';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { createMutableRegistry, fromJsonString, toJsonString, type DescMessage } from '@bufbuild/protobuf';
import { SchemaRegistry as KafkajsRegistry, SchemaType } from '@kafkajs/confluent-schema-registry';
import { confluentRegistry, InvalidRecordError, kafkajsRegistry, type Serde } from '@tidelog/client';
import { toolPath } from '@tidelog/harness';
import { parseExactJson, SchemaRegistry, type Schema } from '@tidelog/schemas';
import { createCertificateAuthority, issueCertificate } from '@tidelog/security';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import { Payment_CardSchema, PaymentSchema, Refund_LineSchema, RefundSchema } from '@tidelog/schemas/testdata';
import { root } from '../support/installed-packages.ts';
import { requireTools } from '../support/requirements.ts';
import { runProgram } from '../support/run-program.ts';

const max = 2n ** 63n - 1n;
const avroReferences = [{ name: 'geo.Address', subject: 'address.avsc', version: 1 }];
const jsonReferences = [{ name: 'address.json', subject: 'address.json', version: 1 }];
const avroUser = {
  type: 'record',
  name: 'User',
  fields: [
    { name: 'id', type: 'long' },
    { name: 'homes', type: { type: 'array', items: 'geo.Address' } },
  ],
} as const;
const jsonUser = z.object({ id: z.bigint(), home: z.object({ zip: z.int() }).meta({ $ref: 'address.json' }) });
const schemas = {
  avro: { schemaType: 'AVRO', schema: JSON.stringify(avroUser), references: avroReferences },
  json: {
    schemaType: 'JSON',
    schema: '{"title":"User","type":"object","properties":{"id":{"type":"integer"},"home":{"$ref":"address.json"}}}',
    references: jsonReferences,
  },
} satisfies Record<string, Schema>;
const messages: Record<string, DescMessage> = {
  payment: PaymentSchema,
  refund: RefundSchema,
  line: Refund_LineSchema,
  card: Payment_CardSchema,
};

/** One value of each kind, as JSON text. */
const values: Record<string, string> = {
  avro: `{"id":${max},"homes":[{"zip":${-max - 1n}}]}`,
  json: `{"id":${max},"home":{"zip":7}}`,
  payment:
    `{"id":"${2n ** 64n - 1n}","amount":{"units":"${max}","currency":"EUR"},"fees":{"a":"${-max}"},` +
    `"paidAt":"2026-01-02T03:04:05Z","card":{"number":"${max}"}}`,
  refund: `{"paymentId":"${max}"}`,
  line: `{"amount":"${-max}"}`,
  card: `{"number":"${max}"}`,
};

type Records = Record<string, { readonly topic: string; readonly hex: string }>;

/** `write` returns each kind's record as hex, and `read` returns each kind's value as JSON text. */
interface Client {
  readonly write: () => Promise<Record<string, string>>;
  readonly read: (records: Records) => Promise<Record<string, string>>;
}

const directory = mkdtempSync(join(tmpdir(), 'tidelog-serializers-'));
let cluster: TestCluster;
let registry: SchemaRegistry;

beforeAll(async () => {
  cluster = await createCluster({ schemaRegistry: true });
  registry = new SchemaRegistry(cluster.schemaRegistryUrl);
  const address = { type: 'record', name: 'geo.Address', fields: [{ name: 'zip', type: 'long' }] };
  await registry.register('address.avsc', { schemaType: 'AVRO', schema: JSON.stringify(address) });
  const schema = '{"type":"object","properties":{"zip":{"type":"integer"}}}';
  await registry.register('address.json', { schemaType: 'JSON', schema });
  const args = ['-I', 'src/testdata', `--python_out=${directory}`, 'payment.proto', 'common/money.proto'];
  await runProgram({ program: 'node_modules/.bin/protoc', args, cwd: join(root, 'packages/schemas') });
});

afterAll(async () => {
  await cluster.close();
  rmSync(directory, { recursive: true });
});

const valueOf = (topic: string) => ({ topic, part: 'value' }) as const;

async function mapValues<T, U>(from: Record<string, T>, map: (value: T, kind: string) => U | Promise<U>) {
  const result: Record<string, U> = {};
  for (const [kind, value] of Object.entries(from)) result[kind] = await map(value, kind);
  return result;
}

function parse(text: string, kind: string): unknown {
  return messages[kind] === undefined ? parseExactJson(text) : fromJsonString(messages[kind], text);
}

function format(value: unknown, kind: string): string {
  if (messages[kind] !== undefined) return toJsonString(messages[kind], value as never);
  const text = JSON.stringify(value, (_, one: unknown) => (typeof one === 'bigint' ? `${one}n` : one));
  return text.replaceAll(/"(-?\d+)n"/g, '$1');
}

function clientOf(name: string, serdeOf: (kind: string) => Serde<unknown> | Promise<Serde<unknown>>): Client {
  return {
    write: () =>
      mapValues(values, async (text, kind) => {
        const value = name === 'node' && kind === 'json' ? JSON.parse(text) : parse(text, kind);
        return (await (await serdeOf(kind)).serialize(value, valueOf(`${name}-${kind}`)))?.toString('hex') ?? '';
      }),
    read: (records) =>
      mapValues(records, async ({ topic, hex }, kind) =>
        format(await (await serdeOf(kind)).deserialize(Buffer.from(hex, 'hex'), valueOf(topic)), kind),
      ),
  };
}

function ourSerde(kind: string): Serde<unknown> {
  if (kind === 'avro') return registry.avro(avroUser, { references: avroReferences }) as Serde<unknown>;
  if (kind === 'json') return registry.json(jsonUser, { references: jsonReferences }) as Serde<unknown>;
  return registry.protobuf(messages[kind] as DescMessage);
}

/** Confluent's Node serializers, through the client's adapter. */
async function nodeSerde(kind: string, url = cluster.schemaRegistryUrl): Promise<Serde<unknown>> {
  const require = createRequire(join(toolPath('confluent-node-serializers'), 'index.js'));
  // The package's index loads an encryption library that does not load under this repository's `source` condition.
  const files = ['schemaregistry-client', 'serde/serde', 'serde/avro', 'serde/json', 'serde/protobuf'];
  const dist = './node_modules/@confluentinc/schemaregistry/dist';
  const confluent = Object.assign({}, ...files.map((file) => require(`${dist}/${file}.js`)));
  const client = new confluent.SchemaRegistryClient({ baseURLs: [url], maxRetries: 0 });
  const create = (prefix: string, config: object) =>
    confluentRegistry({
      serializer: new confluent[`${prefix}Serializer`](client, confluent.SerdeType.VALUE, config),
      deserializer: new confluent[`${prefix}Deserializer`](client, confluent.SerdeType.VALUE, {
        ...config,
        useLatestVersion: false,
      }),
    });
  if (kind !== 'avro' && kind !== 'json')
    return create('Protobuf', {
      autoRegisterSchemas: true,
      registry: createMutableRegistry(...Object.values(messages)),
    });
  await client.register(`node-${kind}-value`, schemas[kind]);
  if (kind === 'json') return create('Json', { useLatestVersion: true, validate: true });
  const long = require('avsc').types.LongType.__with({
    fromBuffer: (bytes: Buffer) => bytes.readBigInt64LE(),
    toBuffer: (value: bigint) => Buffer.from(BigInt64Array.of(value).buffer),
    fromJSON: BigInt,
    toJSON: Number,
    isValid: (value: unknown) => typeof value === 'bigint',
    compare: (a: bigint, b: bigint) => Number(a - b),
  });
  return create('Avro', { useLatestVersion: true, typeHook: (type: unknown) => (type === 'long' ? long : undefined) });
}

async function python(command: string, argument: object): Promise<Record<string, string>> {
  const script = join(import.meta.dirname, '../programs/registry-serializers.py');
  const args = [script, cluster.schemaRegistryUrl, JSON.stringify(schemas), command, JSON.stringify(argument)];
  const environment = { PYTHONPATH: [toolPath('confluent-python-serializers'), directory].join(delimiter) };
  return JSON.parse(await runProgram({ program: 'python3', args, environment })) as Record<string, string>;
}

const clients: Record<string, Client> = {
  python: { write: () => python('write', values), read: (records) => python('read', records) },
  node: clientOf('node', nodeSerde),
  tidelog: clientOf('tidelog', ourSerde),
};

const tools = requireTools('confluent-python-serializers', 'confluent-node-serializers');

describe.for(Object.entries(clients))('the records from %s', tools, ([writer, { write }]) => {
  let records: Records;

  beforeAll(async () => {
    records = await mapValues(await write(), (hex, kind) => ({ topic: `${writer}-${kind}`, hex }));
  });

  async function expectValues(read: Record<string, string>, reader: string): Promise<void> {
    // Confluent's Node serializers use JSON.parse and JSON.stringify, which round 64-bit integers.
    const isRounded = writer === 'node' || reader === 'node';
    const comparable = (text: string, kind: string): unknown =>
      kind === 'json' && isRounded ? JSON.parse(text) : parse(text, kind);
    expect(await mapValues(read, comparable)).toEqual(await mapValues(values, comparable));
  }

  test.for(Object.entries(clients))('are read by %s', async ([reader, { read }]) => {
    // Python counts the map entry before Payment.Card in its index and Node does not, whichever registry they use.
    if (writer !== 'python' || reader !== 'node') return await expectValues(await read(records), reader);
    const { card, ...others } = records;
    await expect(read({ card } as Records)).rejects.toThrow('message index 1 out of range');
    await expectValues({ ...(await read(others)), card: values['card'] ?? '' }, reader);
  });

  test('are read by the dynamic serde', async () => {
    const read = await mapValues(records, ({ topic, hex }) =>
      registry.dynamic().deserialize(Buffer.from(hex, 'hex'), valueOf(topic)),
    );
    await expectValues(read, 'dynamic');
  });
});

test("the adapter for Confluent's Node serializers tells an unknown ID from an outage", tools, async () => {
  const read = async (url?: string): Promise<unknown> =>
    await (await nodeSerde('payment', url)).deserialize(Buffer.from('007000000000', 'hex'), valueOf('any'));
  await expect(read()).rejects.toThrow(InvalidRecordError);
  for (const url of ['http://127.0.0.1:1', `${cluster.schemaRegistryUrl}/no-route`])
    await expect(read(url)).rejects.not.toBeInstanceOf(InvalidRecordError);
});

test("Confluent's Node serializers and ours agree on a top-level bytes value", tools, async () => {
  const value = Buffer.of(2, 65);
  const context = valueOf('raw');
  const ours = await registry.avro('bytes').serialize(value, context);
  expect(await (await nodeSerde('avro')).serialize(value, context)).toEqual(ours);
});

describe('@kafkajs/confluent-schema-registry', () => {
  const counter = {
    type: 'record',
    name: 'Counter',
    namespace: 'a',
    fields: [{ name: 'count', type: 'int' }],
  } as const;
  const client = () => new KafkajsRegistry({ host: cluster.schemaRegistryUrl });

  test.for([
    [SchemaType.AVRO, JSON.stringify(counter)],
    [SchemaType.JSON, '{"type":"object","properties":{"count":{"type":"integer"}}}'],
    [SchemaType.PROTOBUF, 'syntax = "proto3"; package a; message Counter { int32 count = 1; }'],
  ] as const)('registers, writes and reads %s', async ([type, schema]) => {
    const topic = `kafkajs-${type}`;
    await client().register({ type, schema } as never, { subject: `${topic}-value` });
    const bytes = await kafkajsRegistry(client()).serialize({ count: 5 }, valueOf(topic));
    expect(await kafkajsRegistry(client()).deserialize(bytes, valueOf(topic))).toEqual({ count: 5 });
    const reading = registry.dynamic().deserialize(bytes, valueOf(topic));
    if (type === SchemaType.PROTOBUF) await expect(reading).rejects.toThrow('The producer may omit them');
    else expect(await reading).toBe('{"count":5}');
  });

  test('reads our Avro records, and finds an unknown ID invalid', async () => {
    const read = async (bytes: Buffer | null) => await kafkajsRegistry(client()).deserialize(bytes, valueOf('any'));
    expect(await read(await registry.avro(counter).serialize({ count: 5 }, valueOf('counters')))).toEqual({ count: 5 });
    await expect(read(Buffer.from('007000000000', 'hex'))).rejects.toThrow(InvalidRecordError);
  });
});

test('our client verifies a TLS server with a custom CA', async () => {
  const options = { commonName: 'registry', organization: 'test', days: 1 };
  const authority = await createCertificateAuthority({ ...options, commonName: 'ca' });
  const server = createServer(await issueCertificate(authority, { ...options, hosts: ['127.0.0.1'] }), (from, to) => {
    request(`${cluster.schemaRegistryUrl}${from.url}`, (reply) => reply.pipe(to)).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  expect(await new SchemaRegistry({ url, tls: { ca: authority.cert } }).getMode()).toBe('READWRITE');
  await expect(new SchemaRegistry({ url, attempts: 1 }).getMode()).rejects.toThrow('certificate');
});
