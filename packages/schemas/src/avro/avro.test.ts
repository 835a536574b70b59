import avsc from 'avsc';
import { stringifyExactJson } from '@tidelog/client/serde';
import { describe, expect, expectTypeOf, test } from 'vitest';
import { RegistryClient } from '../registry-client.ts';
import { avroCodec, avroFormat } from './avro-format.ts';
import { avroReader } from './avro-reader.ts';
import { parseAvro } from './avro-parser.ts';
import { avroWriter } from './avro-writer.ts';
import type { AvroInput, AvroValue } from './inference.ts';

const typeOf = (schema: unknown) => parseAvro(stringifyExactJson(schema), []);
const encode = (schema: unknown, value: unknown): Buffer => avroWriter(typeOf(schema), 'value')(value);
const decode = (writer: unknown, bytes: Buffer, reader = writer): unknown =>
  avroReader(typeOf(reader), typeOf(writer), 'value')(bytes);
const resolve = (writer: unknown, value: unknown, reader = writer) => decode(writer, encode(writer, value), reader);
const record = (...fields: object[]) => ({ type: 'record', name: 'R', fields });
const millis = { type: 'long', logicalType: 'timestamp-millis' } as const;
const max = 2n ** 63n - 1n;
const min = -(2n ** 63n);

test('the inferred types describe the values', () => {
  const schema = {
    type: 'record',
    name: 'Node',
    namespace: 'a.b',
    fields: [
      { name: 'id', type: 'long' },
      { name: 'at', type: ['null', millis, { type: 'map', values: 'bytes' }] },
      { name: 'color', type: { type: 'enum', name: 'Color', symbols: ['RED', 'BLUE'] }, default: 'RED' },
      { name: 'label', type: ['null', 'string', 'Color'] },
      { name: 'children', type: { type: 'array', items: 'a.b.Node' }, default: [] },
    ],
  } as const;
  type Color = 'RED' | 'BLUE';
  interface Node {
    id: bigint;
    at: null | Date | { [key: string]: Buffer };
    color: Color;
    label: null | { string: string } | { 'a.b.Color': Color };
    children: Node[];
  }
  expectTypeOf<AvroValue<typeof schema>>().toExtend<Node>();
  expectTypeOf<Node>().toExtend<AvroValue<typeof schema>>();
  expectTypeOf<AvroValue<'other.Type'>>().toBeUnknown();
  const child = { id: min, at: { a: Buffer.from('x') }, label: { string: 'RED' } };
  const input: AvroInput<typeof schema> = {
    id: max,
    at: new Date(5),
    label: { 'a.b.Color': 'BLUE' },
    children: [child],
  };
  const children = [{ ...child, color: 'RED', children: [] }];
  expect(resolve(schema, input)).toStrictEqual({ ...input, color: 'RED', children });
});

test.each<[unknown, unknown[]]>([
  ['int', [0, -1, 63, 64, -65, 2 ** 31 - 1, -(2 ** 31)]],
  ['long', [0n, -1n, 64n, 2n ** 32n, -(2n ** 51n)]],
  ['float', [1.5, -Infinity]],
  ['double', [0.1, -0]],
  ['boolean', [true, false]],
  ['string', ['', 'aé', 'a'.repeat(31), 'a'.repeat(64), 'é😀'.repeat(5000)]],
  [['bytes'], [Buffer.of(0, 255)]],
  [{ type: 'fixed', name: 'F', size: 2 }, [Buffer.of(1, 2)]],
  [{ type: 'enum', name: 'E', symbols: ['A', 'B'] }, ['B']],
  [{ type: 'map', values: { type: 'array', items: ['null', 'int'] } }, [{}, { a: [], é: [null, 1] }]],
])('the encoding of %j matches avsc', (schema, values) => {
  for (const value of values) {
    const bytes = avsc.Type.forSchema(schema as avsc.Schema).toBuffer(schema === 'long' ? Number(value) : value);
    expect([encode(schema, value), decode(schema, bytes)]).toStrictEqual([bytes, value]);
  }
});

test('a string is written as valid UTF-8, even if it ends in half a surrogate pair', () => {
  expect(encode('string', '😀'.slice(0, 1)).toString('hex')).toBe('06efbfbd');
});

describe('a schema that the registry accepts is readable', () => {
  const named = (name: string, ...types: unknown[]) => ({
    type: 'record',
    name,
    fields: types.map((type, at) => ({ name: `f${at}`, type })),
  });

  test.each([
    ['names outside ASCII', record({ name: 'größe', type: { type: 'enum', name: 'É', symbols: ['Ä'] } }), [0]],
    ['an alias that is not a name', { ...record(), aliases: ['a-b'] }, []],
    ['empty types', ['null', { type: 'enum', name: 'E', symbols: [] }, { type: 'array', items: [] }], [0]],
    ['a type without a namespace inside one', named('A', named('B'), named('x.C', 'B', '.B')), []],
    ['names that are taken elsewhere', [named('a.string'), named('constructor')], [2]],
  ])('with %s', (_, schema, bytes) => {
    expect(encode(schema, decode(schema, Buffer.from(bytes)))).toEqual(Buffer.from(bytes));
  });

  test('with two references that define the same type', () => {
    const schemaOf = (name: string) => JSON.stringify(named(name, named('Shared', 'int')));
    const references = ['A', 'B'].map((name) => ({ name, schema: schemaOf(name) }));
    expect(avroCodec('["A","B"]', references).decode(Buffer.of(2, 2))).toBe('{"B":{"f0":{"f0":1}}}');
  });
});

test.each([['Unknown'], [{ type: 'record', name: 'R' }], [{ type: 'array' }], [{ type: 'fixed', name: 'F' }]])(
  'the malformed schema %j is rejected',
  (schema) => expect(() => typeOf(schema)).toThrow('Invalid Avro schema'),
);

test.each([
  ['float', 1e39],
  [{ type: 'map', values: 'int' }, new Set([1])],
  [record({ name: 'a', type: 'int', default: 0 }), new Map([['a', 1]])],
  [record({ name: 'amount', type: 'int', default: 0 }), { amuont: 1 }],
  [record({ name: 'message', type: 'string' }), Object.assign(new Error('not enumerable'), { code: 1 })],
  [record({ name: 'a', type: 'int', default: 0 }), Promise.resolve({ a: 1 })],
])('a value that would change is rejected: %#', (schema, value) => {
  expect(() => encode(schema, value)).toThrow('Invalid');
});

test('a record may be a class instance with getters, bound methods and undefined properties', () => {
  class Order {
    readonly note = undefined;
    readonly describe = () => 'an order';
    get id(): number {
      return 1;
    }
  }
  expect(resolve(record({ name: 'id', type: 'int' }), new Order())).toEqual({ id: 1 });
});

test.each([
  [{ a: 1 }, 'Invalid R.a: expected null or a 64-bit bigint, got 1'],
  [{ a: max + 1n }, 'Invalid R.a: expected a 64-bit bigint, got 9223372036854775808n'],
  [{ a: null, b: [1, 2n] }, 'Invalid R.b[1]: expected int, got 2n'],
  [null, 'Invalid R: expected R, got null'],
])('an invalid value is reported with its path: %#', (value, message) => {
  const schema = record({ name: 'a', type: ['null', 'long'] }, { name: 'b', type: { type: 'array', items: 'int' } });
  expect(() => encode(schema, value)).toThrow(message);
});

describe('schema resolution', () => {
  test('applies aliases, promotions and defaults, and skips unknown fields', () => {
    const writer = record({ name: 'old', type: 'int' }, { name: 'gone', type: 'long' }, { name: 'at', type: 'long' });
    const reader = record(
      { name: 'at', type: millis },
      { name: 'renamed', aliases: ['old'], type: 'long' },
      { name: 'limit', type: 'long', default: max },
      { name: 'note', type: ['string', 'null'], default: null },
    );
    const expected = { at: new Date(7), renamed: 1n, limit: max, note: null };
    expect(resolve(writer, { old: 1, gone: max, at: 7n }, reader)).toStrictEqual(expected);
  });

  test('prefers the same type to a promotion', () => {
    expect(resolve(['double', 'long'], max)).toBe(max);
  });

  test('fails only for the records that use a symbol or branch that the reader lacks', () => {
    const colors = (...symbols: string[]) => ({ type: 'enum', name: 'Color', symbols });
    const writer = ['null', colors('RED', 'BLUE')];
    const reader = colors('RED');
    expect(resolve(writer, 'RED', reader)).toBe('RED');
    expect(resolve(writer, 'BLUE', { ...reader, default: 'RED' })).toBe('RED');
    expect(() => resolve(writer, 'BLUE', reader)).toThrow("the reader's Color lacks BLUE");
    expect(() => resolve(writer, null, reader)).toThrow('cannot read null as Color');
  });

  const decimal = (scale: number) => ({ type: 'fixed', name: 'D', size: 1, logicalType: 'decimal', scale });

  const micros = { type: 'long', logicalType: 'timestamp-micros' };

  test.each([
    [micros, new Date(1), ['null', millis], new Date(1)],
    [millis, new Date(1), micros, '1970-01-01T00:00:00.001Z'],
    [decimal(2), '0.01', decimal(3), '0.010'],
    [decimal(3), '-0.010', decimal(2), '-0.01'],
  ])('converts %j to another unit', (writer, value, reader, expected) => {
    expect(resolve(writer, value, reader)).toEqual(expected);
  });

  test.each([
    [micros, '1970-01-01T00:00:00.000001Z', ['null', millis]],
    [{ type: 'int', logicalType: 'date' }, '2026-01-02', millis],
    [decimal(3), '0.001', decimal(2)],
  ])('does not read %j in a unit that changes its value', (writer, value, reader) => {
    expect(() => resolve(writer, value, reader)).toThrow('cannot read');
  });

  test('reads a local timestamp as a timestamp of the same unit', () => {
    expect(resolve({ type: 'long', logicalType: 'local-timestamp-millis' }, '1970-01-01T00:00:00.001', millis)).toEqual(
      new Date(1),
    );
  });

  test('names a missing field that has no default', () => {
    expect(() => resolve(record(), {}, record({ name: 'a', type: 'int' }))).toThrow('the writer lacks the field R.a');
  });
});

describe('a malformed payload', () => {
  const nulls = { type: 'array', items: 'null' };
  const wide = record(...Array.from({ length: 100 }, (_, at) => ({ name: `f${at}`, type: 'null' })));
  const billion = [0x80, 0xa8, 0xd6, 0xb9, 0x07];

  test.each([
    ['a billion items of zero bytes', nulls, [...billion, 0], 'too many items'],
    ['many blocks', nulls, Array.from({ length: 1000 }, () => [0xfe, 0x7f]).flat(), 'too many items'],
    ['a billion map entries', { type: 'map', values: 'null' }, billion, 'too many items'],
    ['many fields of zero bytes', { type: 'array', items: wide }, [0x80, 0x20, 0], 'too many items'],
    ['an int of 33 bits', 'int', [0x80, 0x80, 0x80, 0x80, 0x10], 'more than 32 bits'],
    ['a long of 65 bits', 'long', [...Buffer.alloc(9, 0x80), 2], 'more than 64 bits'],
    ['a billion bytes', 'string', billion, 'truncated'],
    ['a negative length', { type: 'array', items: 'string' }, [2, 1, 0], /./],
    ['a truncated long', 'long', [0xff], 'truncated'],
    ['trailing bytes', 'int', [2, 2], '1 bytes follow'],
    ['an unknown union index', ['null', 'int'], [4], 'invalid union index'],
    ['a time outside the range of Date', millis, [...encode('long', max)], 'a Date cannot hold'],
  ])('is rejected: %s', (_, schema, bytes, message) => {
    expect(() => decode(schema, Buffer.from(bytes))).toThrow(message);
  });

  test('is bounded in a skipped field too', () => {
    const writer = record({ name: 'a', type: nulls });
    expect(() => decode(writer, Buffer.from([...billion, 0]), record())).toThrow('too many items');
  });
});

test('the names of Object.prototype are ordinary field names, and are not enum symbols', () => {
  const schema = record({ name: 'constructor', type: 'int', default: 1 }, { name: '__proto__', type: 'int' });
  expect(JSON.stringify(resolve(schema, JSON.parse('{"__proto__":2}')))).toBe('{"constructor":1,"__proto__":2}');
  expect(() => encode({ type: 'enum', name: 'E', symbols: ['A'] }, 'toString')).toThrow("expected E, got 'toString'");
});

test('__proto__ is an ordinary map key', () => {
  const value = JSON.parse('{"__proto__":{"admin":true}}') as object;
  const map = (values: unknown) => ({ type: 'map', values });
  expect(Object.entries(resolve(map(map('boolean')), value) as object)).toEqual([['__proto__', { admin: true }]]);
});

test("JSON text uses Avro's JSON encoding, with exact longs", () => {
  const fields = Object.entries({ a: ['null', 'long'], b: 'bytes', c: 'double', d: 'long' });
  const codec = avroCodec(JSON.stringify(record(...fields.map(([name, type]) => ({ name, type })))), []);
  const text = `{"a":{"long":${min}},"b":"ÿ","c":"NaN","d":${max}}`;
  expect(codec.decode(Buffer.from(codec.encode(text)))).toBe(text);
  expect(codec.encode(text.replace(`{"long":${min}}`, String(min)))).toEqual(codec.encode(text));
  expect(() => codec.encode('{"a":{"int":1}}')).toThrow('Invalid R.a: expected long, got {"int":1}');
  const ambiguous = avroCodec('["null","int","long"]', []);
  expect(() => ambiguous.encode('1')).toThrow('expected null or { "int": ... } or { "long": ... }, got 1');
  expect(() => codec.encode(text.replace('{', '{"e":1,'))).toThrow('R has no field e');
});

test("a top-level bytes value has no length, as in Confluent's serializers", async () => {
  const format = avroFormat(new RegistryClient('http://unused'), 'bytes', {});
  // These bytes would also be a valid length and value.
  const payload = Buffer.of(2, 65);
  const read = await format.decoderOf({ schemaType: 'AVRO', schema: '{"type":"bytes"}' }, 1);
  expect([await format.encode(payload), read(payload)]).toEqual([payload, payload]);
  const codec = avroCodec('"bytes"', []);
  expect(codec.encode(codec.decode(payload))).toEqual(payload);
});

test('JSON text keeps the sign of zero', () => {
  const codec = avroCodec('"double"', []);
  expect(codec.decode(Buffer.from(codec.encode('-0')))).toBe('-0');
});

test('a long is exact around every power of two', () => {
  for (let power = 1n; power < max; power *= 2n)
    for (const value of [power - 1n, power, power + 1n, -power - 1n, -power])
      expect(resolve('long', value)).toBe(value);
});

test('a getter can encode another value, and a failed write leaves no bytes behind', () => {
  const schema = record({ name: 'a', type: 'int' }, { name: 'b', type: 'bytes' });
  expect(() => encode(schema, { a: 9 })).toThrow('Invalid R.b');
  const value = {
    a: 1,
    get b() {
      return encode('int', 2);
    },
  };
  expect([...encode(schema, value)]).toEqual([2, 2, 4]);
});

test('a schema file can have comments, which the serde does not send', async () => {
  const text = '\ufeff/* "License" */ { // a "quote\r\n "type": "int", "doc": "http://a/*b*/\\"//" } // end';
  const { schema } = await avroFormat(new RegistryClient('http://unused'), text, {}).content();
  expect(JSON.parse(schema)).toEqual({ type: 'int', doc: 'http://a/*b*/"//' });
  expect(parseAvro(text, [])).toEqual({ kind: 'int' });
  expect(() => parseAvro('"int" /* open', [])).toThrow('not valid JSON');
});

describe('logical types', () => {
  const on = <const Type, const Name>(type: Type, logicalType: Name) => ({ type, logicalType });
  const fixed = (size: number, logicalType: string) => ({ ...on('fixed', logicalType), name: 'F', size });
  const money = { ...on('bytes', 'decimal'), precision: 22, scale: 2 };
  const micros = on('long', 'timestamp-micros');
  const hex = (text: string) => Buffer.from(text, 'hex');

  test.each<[object, unknown, unknown]>([
    [money, '19.99', hex('07cf')],
    [money, '0.00', hex('00')],
    [money, '1.28', hex('0080')],
    [money, '-1.28', hex('80')],
    [money, '184467440737095516.17', hex('010000000000000001')],
    [{ ...fixed(3, 'decimal'), precision: 5 }, '-5', hex('fffffb')],
    [on('bytes', 'big-decimal'), '1.999', hex('0407cf06')],
    [fixed(16, 'uuid'), '00112233-4455-6677-8899-aabbccddeeff', hex('00112233445566778899aabbccddeeff')],
    [fixed(12, 'duration'), { months: 1, days: 2, milliseconds: 3 }, hex('010000000200000003000000')],
    [on('int', 'date'), '2024-02-29', 19_782],
    [on('int', 'date'), '0001-01-01', -719_162],
    [on('int', 'date'), '-5877641-06-23', -(2 ** 31)],
    [on('int', 'time-millis'), '24:00:00.000', 86_400_000],
    [on('long', 'time-micros'), '01:02:03.000004', 3_723_000_004n],
    [micros, '1969-12-31T23:59:59.999999Z', -1n],
    [micros, '+294247-01-10T04:00:54.775807Z', max],
    [on('long', 'timestamp-nanos'), '2262-04-11T23:47:16.854775807Z', max],
    [on('long', 'local-timestamp-millis'), '1970-01-01T00:00:00.001', 1n],
    [on('long', 'local-timestamp-micros'), '1970-01-01T00:00:00.000001', 1n],
    [on('long', 'local-timestamp-nanos'), '1970-01-01T00:00:00.000000001', 1n],
    [on('int', 'timestamp-millis'), 5, 5],
    [on('string', 'unknown'), 'a', 'a'],
  ])('%j holds %j, as a value and as JSON text', (schema, value, underlying) => {
    const plain = { ...schema, logicalType: undefined };
    const bytes = encode(plain, underlying);
    const codec = avroCodec(JSON.stringify(schema), []);
    expect([encode(schema, value), codec.encode(JSON.stringify(value))]).toEqual([bytes, bytes]);
    expect([decode(schema, bytes), JSON.parse(codec.decode(bytes)), resolve(['null', schema], value)]).toEqual([
      value,
      value,
      value,
    ]);
    expect(decode(schema, bytes, plain)).toEqual(underlying);
  });

  test.each<[object, unknown]>([
    [money, '19.999'],
    [money, '1e20'],
    [money, '1e999999999'],
    [money, 19.99],
    [fixed(1, 'decimal'), '128'],
    [fixed(16, 'uuid'), 'abc'],
    [fixed(12, 'duration'), { months: -1, days: 0, milliseconds: 0 }],
    [on('int', 'date'), '2023-02-29'],
    [on('int', 'date'), new Date(0)],
    [on('int', 'time-millis'), '25:00:00'],
    [on('int', 'time-millis'), '00:00:00.0001'],
    [micros, '2026-01-02T03:04:05'],
    [on('long', 'timestamp-nanos'), '2263-01-01T00:00:00Z'],
    [on('long', 'local-timestamp-millis'), '2026-01-02T03:04:05Z'],
  ])('%j rejects %j', (schema, value) => {
    expect(() => encode(record({ name: 'a', type: schema }), { a: value })).toThrow('Invalid R.a: expected');
  });

  test.each([
    [money, '12345678901234567890.1', '12345678901234567890.10'],
    [money, '1.500e1', '15.00'],
    [millis, '1500', '1970-01-01T00:00:01.500Z'],
    [millis, '"2026-01-02T03:04:05+01:30"', '2026-01-02T01:34:05.000Z'],
  ])('JSON text for %j can be %s', (schema, text, printed) => {
    const codec = avroCodec(JSON.stringify(schema), []);
    expect(codec.decode(Buffer.from(codec.encode(text)))).toBe(`"${printed}"`);
  });

  test('defaults have the underlying type, and the inferred types describe the values', () => {
    const fields = [
      { name: 'total', type: money, default: '1' },
      { name: 'at', type: ['null', micros], default: null },
      { name: 'either', type: [money, 'string'], default: '' },
    ] as const;
    const schema = { type: 'record', name: 'R', fields } as const;
    expectTypeOf<AvroValue<typeof schema>>().toEqualTypeOf<{
      total: string;
      at: string | null;
      either: { bytes: string } | { string: string };
    }>();
    const defaults = { total: '0.49', at: null, either: { bytes: '0.00' } };
    expect(resolve(record(), {}, schema)).toEqual(defaults);
    const input: AvroInput<typeof schema> = { at: new Date(1) };
    expect(resolve(schema, input)).toEqual({ ...defaults, at: '1970-01-01T00:00:00.001Z' });
  });

  test('a huge decimal is invalid', () => {
    expect(() => decode(money, Buffer.alloc(1001))).toThrow('a decimal exceeds');
  });
});
