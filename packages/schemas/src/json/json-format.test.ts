import { InvalidRecordError } from '@tidelog/client';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { RegistryClient } from '../registry-client.ts';
import { jsonCodec, jsonFormat } from './json-format.ts';

const client = new RegistryClient('http://unused');

async function roundTrip(validator: z.ZodType, value: unknown): Promise<[string, unknown]> {
  const format = jsonFormat(client, validator, {});
  const payload = Buffer.from(await format.encode(value));
  const decode = await format.decoderOf({ schemaType: 'JSON', schema: '{}' }, 1);
  return [String(payload), await decode(payload)];
}

test('an integer is a bigint where the validator expects one, whatever its size', async () => {
  const tree = z.object({
    id: z.int64().nullable(),
    pair: z.tuple([z.number(), z.uint64()]),
    sums: z.record(z.string(), z.bigint()),
    get children() {
      return z.array(tree);
    },
  });
  const leaf = { id: 1n, pair: [1, 2n], sums: {}, children: [] };
  const value = { id: -(2n ** 63n), pair: [1e19, 2n ** 64n - 1n], sums: { a: 0n }, children: [leaf] };
  const [text, read] = await roundTrip(tree, value);
  expect(text).toContain('{"id":-9223372036854775808,"pair":[10000000000000000000,18446744073709551615]');
  expect(read).toStrictEqual(value);
});

test('a bigint is registered as a plain integer', async () => {
  const { schema } = await jsonFormat(client, z.int64(), {}).content();
  expect(JSON.parse(schema)).toEqual({ $schema: 'http://json-schema.org/draft-07/schema#', type: 'integer' });
});

test('an integer without a declared type is a bigint only if a number cannot hold it', async () => {
  expect((await roundTrip(z.unknown(), [1n, 2n ** 53n + 1n]))[1]).toEqual([1, 2n ** 53n + 1n]);
});

test("the payload is the validator's output, which the closed schema describes", async () => {
  const order = z.object({ amount: z.number().default(1) });
  expect((await roundTrip(order, { extra: true }))[0]).toBe('{"amount":1}');
  expect(JSON.parse((await jsonFormat(client, order, {}).content()).schema)).toMatchObject({
    additionalProperties: false,
  });
});

test('the producer rejects a value that a consumer would reject', async () => {
  await expect(roundTrip(z.string().transform(Number), '5')).rejects.toThrow('expected string');
});

test('JSON text is validated against the schema and its references, and is not rounded', () => {
  const references = [{ name: 'id.json', schema: '{"type":"integer"}' }];
  const codec = jsonCodec('{"properties":{"id":{"$ref":"id.json"}}}', references);
  expect(codec.decode(Buffer.from(codec.encode('{\n  "id": 9223372036854775807\n}')))).toBe(
    '{"id": 9223372036854775807}',
  );
  expect(() => codec.encode('{"id":"1"}')).toThrow('at #/id');
});

const drafts = ['draft-04', 'draft-06', 'draft-07'].map((draft) => `http://json-schema.org/${draft}/schema#`);
const dialects = [undefined, ...drafts, 'https://json-schema.org/draft/2020-12/schema', 'https://example.com/dialect'];

test.each(dialects)('a schema of dialect %s can reference a schema of any dialect, with any $id', (dialect) => {
  for (const $schema of dialects) {
    for (const name of ['id.json', 'common/id.json', 'com.example.Id', 'https://example.com/id.json']) {
      for (const $id of [undefined, 'order.json', 'https://example.com/orders/order.json', 'urn:example:order']) {
        if ($id?.startsWith('urn:') && !URL.canParse(name)) continue;
        const root = { $schema: dialect, $id, properties: { id: { $ref: name }, note: { $schema, type: 'string' } } };
        const codec = jsonCodec(JSON.stringify(root), [{ name, schema: JSON.stringify({ $schema, type: 'integer' }) }]);
        expect(() => codec.encode('{"id":1,"note":""}')).not.toThrow();
        expect(() => codec.encode('{"id":"1"}')).toThrow('at #/id');
        expect(() => codec.encode('{"note":1}')).toThrow('at #/note');
      }
    }
  }
});

// Since version 4.6, @cfworker/json-schema disagrees with the registry in such cases, so we stay on 4.2.
test('a schema without a dialect has the keywords of all drafts', () => {
  const codec = jsonCodec('{"prefixItems":[{"type":"integer"}],"items":false}', []);
  expect(() => codec.encode('[1]')).not.toThrow();
  expect(() => codec.encode('["1"]')).toThrow('does not match the schema');
});

test('references are resolved by name, whatever their $id', () => {
  const codec = jsonCodec('{"$ref":"customer.json"}', [
    { name: 'id.json', schema: '{"type":"integer"}' },
    { name: 'customer.json', schema: '{"$id":"https://example.com/c.json","properties":{"id":{"$ref":"id.json"}}}' },
  ]);
  expect(() => codec.encode('{"id":1}')).not.toThrow();
  expect(() => codec.encode('{"id":"1"}')).toThrow('at #/id');
});

test('the producer rejects a value that a consumer would change', async () => {
  const toCents = z.number().transform((dollars) => dollars * 100);
  await expect(roundTrip(toCents.pipe(z.int()), 5)).rejects.toThrow('would read 500 as 50000');
});

test.each([
  { kind: 'small', size: 1 },
  { kind: 'large', size: 1n },
  { unit: 'm', size: 1 },
])('each branch of a union of objects has its own type of integer: %#', async (value) => {
  const large = z.object({ kind: z.enum(['large', 'huge']), size: z.bigint() }).meta({ id: 'Large' });
  const small = z.object({ kind: z.literal('small'), size: z.number() });
  const union = z.union([small, large, z.object({ unit: z.string(), size: z.int() })]);
  expect((await roundTrip(union, value))[1]).toStrictEqual(value);
});

test('an old record that lacks a property with a default still selects its branch', async () => {
  const current = z.object({ id: z.bigint(), note: z.string().default('') }).nullable();
  const decode = await jsonFormat(client, current, {}).decoderOf({ schemaType: 'JSON', schema: '{}' }, 1);
  expect(decode(Buffer.from('{"id":1}'))).toEqual({ id: 1n, note: '' });
});

test.each([
  ['overflows the stack', z.json(), '['.repeat(20_000) + ']'.repeat(20_000)],
  ['makes a synchronous check throw', z.string().refine((text) => new URL(text).host !== ''), '"no URL"'],
])('a payload that %s is invalid, and is not retried', async (_, validator: z.ZodType, text) => {
  const decode = await jsonFormat(client, validator, {}).decoderOf({ schemaType: 'JSON', schema: '{}' }, 1);
  await expect(decode(Buffer.from(text))).rejects.toThrow(InvalidRecordError);
});

test.each([NaN, Infinity, new Map([['a', 1]]), new Set([1]), Promise.resolve(1), new ArrayBuffer(1)])(
  '%s is not written as null or empty',
  async (value) => {
    await expect(roundTrip(z.object({ data: z.unknown() }), { data: value })).rejects.toThrow('Invalid data');
  },
);

const registered = async (validator: z.ZodType): Promise<unknown> =>
  JSON.parse((await jsonFormat(client, validator, {}).content()).schema);
const at = new Date(1e12);
const iso = at.toISOString();
const toDate = (value: string | number) => new Date(value);
const dateTime = { type: 'string', format: 'date-time' };

test.each<[string, z.ZodType, unknown, object]>([
  ['z.date', z.date().min(new Date(0)), at, dateTime],
  ['z.coerce.date', z.coerce.date(), iso, dateTime],
  ['a default', z.date().default(at), undefined, dateTime],
  ['a union', z.union([z.date(), z.literal('never')]), at, { anyOf: [dateTime, { const: 'never' }] }],
  ['a pipe', z.string().pipe(z.coerce.date()), iso, dateTime],
  ['a transform', z.iso.datetime().transform(toDate), iso, dateTime],
  [
    'a codec',
    z.codec(z.iso.datetime(), z.date(), { decode: toDate, encode: (date) => date.toISOString() }),
    iso,
    dateTime,
  ],
  ['a codec for epoch time', z.codec(z.int(), z.date(), { decode: toDate, encode: Number }), 1e12, { type: 'integer' }],
])('a Date survives with %s, and its record matches the registered schema', async (_, field, given, expected) => {
  const validator = z.object({ at: field, note: z.string() }).array();
  const [text, read] = await roundTrip(validator, [{ at: given, note: iso }]);
  expect(read).toEqual([{ at, note: iso }]);
  const schema = await registered(validator);
  expect(schema).toMatchObject({ items: { properties: { at: expected }, additionalProperties: false } });
  expect(() => jsonCodec(JSON.stringify(schema), []).encode(text)).not.toThrow();
});

test('z.date reads only a valid timestamp with a zone', async () => {
  const decode = await jsonFormat(client, z.date(), {}).decoderOf({ schemaType: 'JSON', schema: '{}' }, 1);
  expect(decode(Buffer.from('"2001-09-09T03:46:40.000000+02:00"'))).toEqual(at);
  for (const text of ['"2001-02-30T00:00:00Z"', '"2001-09-09T01:46:40"', '"1"', 'null'])
    expect(() => decode(Buffer.from(text))).toThrow(InvalidRecordError);
});

test('a pattern in the metadata is registered', async () => {
  const email = z.email().meta({ pattern: '^a' });
  for (const validator of [email, email.max(50), email.describe('An address'), email.optional()])
    expect(await registered(validator)).toMatchObject({ format: 'email', pattern: '^a' });
});

test.for([
  [String.raw`^[\w-.]+$`, 'a-1.b', 'a,b'],
  [String.raw`^[.-\d]+$`, '1-.', '/'],
  [String.raw`^[a-z]+\-\d{2}\_\ \@$`, 'a-12_ @', 'a-1_ @'],
  [String.raw`^[\p{L}\:\\-]+\:$`, 'é\\-:', '1:'],
  ['^{[a-z]+}]$', '{a}]', 'a'],
  [String.raw`\Aa\z`, 'a', 'Aaz'],
  ['(?i)^a|^b', 'B', 'c'],
  ['^(?i)ab$', 'aB', 'cab'],
  [String.raw`^\p{Alnum}+[\p{Punct}\p{Digit}-]+\p{XDigit}$`, 'a1`9-F', 'é1`9-F'],
  [String.raw`^\p{IsLatin}[\p{IsAlphabetic}\h]+\R$`, 'éя \r\n', 'яя \r\n'],
  [String.raw`^\Q1.0 [a]\E\\Q$`, '1.0 [a]\\Q', '1x0 [a]\\Q'],
] as const)('the pattern %s can be used, although the u flag rejects it', ([pattern, good, bad]) => {
  const references = [{ name: 'code.json', schema: JSON.stringify({ pattern }) }];
  const properties = { own: { pattern }, referenced: { $ref: 'code.json' }, data: { const: { pattern } } };
  const schema = { properties, patternProperties: { [pattern]: {} }, additionalProperties: false };
  const codec = jsonCodec(JSON.stringify(schema), references);
  expect(() =>
    codec.encode(JSON.stringify({ own: good, referenced: good, data: { pattern }, [good]: 1 })),
  ).not.toThrow();
  for (const value of [{ own: bad }, { referenced: bad }, { [bad]: 1 }])
    expect(() => codec.encode(JSON.stringify(value))).toThrow('does not match the schema');
});
