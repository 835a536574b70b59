import { avroCodec } from '@tidelog/schemas/text-codecs';
import avsc from 'avsc';
import { expect, test } from 'vitest';
import { avroDecoder } from './avro.ts';

const decode = (schema: unknown, bytes: Buffer | readonly number[]): string =>
  avroDecoder({ text: JSON.stringify(schema), references: [] })(Buffer.from(bytes));
const encode = (schema: unknown, value: unknown): Buffer => avsc.Type.forSchema(schema as avsc.Schema).toBuffer(value);
const record = (name: string, fields: Readonly<Record<string, unknown>>): object => {
  return { type: 'record', name, fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })) };
};

test('decodes every type as avsc encodes it', () => {
  const schema = record('shop.Order', {
    id: 'long',
    count: { type: 'int' },
    paid: 'boolean',
    weight: 'float',
    total: 'double',
    state: { type: 'enum', name: 'State', symbols: ['NEW', 'SENT'] },
    before: ['null', 'shop.State'],
    tags: { type: 'map', values: { type: 'array', items: 'string' } },
    next: ['null', 'Order'],
  });
  const last = { id: -1, count: 0, paid: false, weight: 0, total: 0, state: 'NEW', before: null, tags: {}, next: null };
  const scalars = { id: 2 ** 50, count: -300, paid: true, weight: 0.1, total: 1e-7, state: 'SENT', before: 'NEW' };
  const order = { ...scalars, tags: { 'é"': ['a', ''], b: [] }, next: last };
  expect(JSON.parse(decode(schema, encode(schema, order)))).toEqual(order);
});

test.each<[object, unknown, string]>([
  [['bytes'], Buffer.from([255]), '"ÿ"'],
  [{ type: 'double' }, NaN, '"NaN"'],
  [[{ type: 'bytes', logicalType: 'decimal', scale: 3 }], Buffer.from([0xff, 0xfb]), '-0.005'],
  [{ type: 'fixed', name: 'F', size: 2, logicalType: 'decimal', scale: 2 }, Buffer.from([0x30, 0x39]), '123.45'],
  [{ type: 'int', logicalType: 'date' }, -1, '"1969-12-31"'],
  [{ type: 'long', logicalType: 'timestamp-millis' }, 1500, '"1970-01-01T00:00:01.500Z"'],
  [{ type: 'long', logicalType: 'timestamp-micros' }, -1, '"1969-12-31T23:59:59.999999Z"'],
  [{ type: 'int', logicalType: 'time-millis' }, 1500, '"00:00:01.500"'],
  [{ type: 'long', logicalType: 'local-timestamp-millis' }, 1500, '"1970-01-01T00:00:01.500"'],
])('formats %j', (schema, value, json) => expect(decode(schema, encode(schema, value))).toBe(json));

const optionalMap = ['null', { type: 'map', values: 'int' }];

test.each<[unknown, string, string?]>([
  [record('R', { a: ['null', 'string'], b: ['int', 'null'] }), '{"a":{"string":"x"},"b":null}', '{"a":"x","b":null}'],
  [['null', 'long'], '{"long":9223372036854775807}', '9223372036854775807'],
  [['null', 'double'], '{"double":"NaN"}', '"NaN"'],
  [['null', { type: 'bytes', logicalType: 'decimal', scale: 2 }], '{"bytes":"1.50"}', '1.50'],
  [['null', { type: 'array', items: ['null', 'int'] }], '{"array":[{"int":1},null]}', '[1,null]'],
  [optionalMap, '{"map":{"null":1}}', '{"null":1}'],
  [optionalMap, '{"map":{"map":1}}'],
  [['null', record('R', { R: 'int' })], '{"R":{"R":1}}'],
  [['int', 'long'], '{"long":1}'],
  [[record('a.A', { id: 'int' }), record('a.B', { id: 'int' })], '{"a.B":{"id":1}}'],
  [record('R', { a: 'bytes', b: { type: 'fixed', name: 'F', size: 2 } }), '{"a":"abcd","b":"\\u0000ÿ"}'],
  [record('R', { a: 'float', b: 'double', c: 'float' }), '{"a":-0,"b":-0,"c":0.1}'],
])('the displayed text encodes to the same bytes: %j %s', (schema, standard, shown = standard) => {
  const codec = avroCodec(JSON.stringify(schema), []);
  const bytes = Buffer.from(codec.encode(standard));
  expect(decode(schema, bytes)).toBe(shown);
  expect(codec.encode(shown)).toEqual(bytes);
});

test('keeps all digits of a long, and reads blocks that have a size', () => {
  expect(decode('long', [0xfe, ...Array.from({ length: 8 }, () => 0xff), 1])).toBe('9223372036854775807');
  expect(decode({ type: 'array', items: 'int' }, [3, 4, 2, 4, 2, 6, 0])).toBe('[1,2,3]');
});

test('a top-level bytes value has no length, however the schema is written', () => {
  for (const schema of ['bytes', { type: 'bytes' }]) expect(decode(schema, [2, 65])).toBe('"\\u0002A"');
});

test('treats names in a schema as data', () => {
  const name = '"]);process.exit(1);//';
  expect(decode(record(name, { [name]: 'null' }), [])).toBe(JSON.stringify({ [name]: null }));
});

const longDecimal = { type: 'fixed', name: 'D', size: 1, logicalType: 'decimal', scale: 200 };
const doubling = Array.from({ length: 60 }).reduce<object>(
  (inner, _, level) => record(`R${level + 1}`, { a: inner, b: `R${level}` }),
  record('R0', {}),
);

test.each<[string, unknown, Buffer | number[], string | RegExp]>([
  ['a huge array of nulls', { type: 'array', items: 'null' }, encode('long', 2 ** 30), 'too many items'],
  ['an exponential number of empty records', doubling, [], 'too many items'],
  ['many long names', { type: 'array', items: record('R', { ['a'.repeat(1000)]: 'null' }) }, [126, 0], 'exceeds'],
  ['long decimals before reading them all', { type: 'array', items: longDecimal }, Buffer.alloc(4000, 126), 'exceeds'],
  ['infinite recursion', record('R', { self: 'R' }), [], /too many items|call stack/],
  ['deep nesting', record('R', { self: ['null', 'R'] }), [...Buffer.alloc(100, 2), 0], 'nested more than'],
  ['a huge string', 'string', encode('long', 2 ** 30), 'truncated'],
  ['a negative length', 'string', [1], 'truncated'],
  ['an unknown branch', ['null'], [2], 'invalid union index'],
  ['trailing bytes', 'int', [0, 0], '1 bytes follow'],
  ['an unknown type', 'constructor', [], 'unknown type'],
])('rejects %s', (_, schema, bytes, message) => expect(() => decode(schema, bytes)).toThrow(message));
