import protobuf from 'protobufjs';
import { expect, test } from 'vitest';
import type { Schema } from './decoding.ts';
import { encode as encodeText } from './encoding.ts';
import { protobufDecoder } from './protobuf.ts';

const decode = (text: string, bytes: Iterable<number>, references: Schema['references'] = []): string =>
  protobufDecoder({ text, references })(Buffer.from([...bytes]));

function encode(text: string, name: string, value: object): Uint8Array {
  const type = protobuf.parse(text, { keepCase: true }).root.lookupType(name);
  return type.encode(type.fromObject(value)).finish();
}

const shop = `syntax = "proto3"; package a.shop;
  enum State { NEW = 0; SENT = 1; }
  message Order {
    int32 a = 1; sint32 b = 2; uint32 c = 3; fixed32 d = 4; sfixed32 e = 5; int64 f = 6; sint64 g = 7; fixed64 h = 8;
    sfixed64 i = 9; float j = 10; double k = 11; bool l = 12; string my_text = 13; bytes n = 14; State state = 15;
    repeated int32 packed = 16; repeated Order children = 17; map<int32, State> states = 18;
    optional int32 maybe = 19; oneof choice { string left = 20; int32 right = 21; }
  }
  message Outer { enum Skipped { A = 0; } message First {} message Second { uint64 id = 1; } }`;

test('decodes every type as protobufjs encodes it, and shows the defaults of fields without presence', () => {
  const numbers = { a: -1, b: -2, c: 2 ** 32 - 1, d: 4, e: -5, f: -6, g: -7, h: 2 ** 40, i: -9, j: 0.1, k: 1.5 };
  const others = { l: true, my_text: 'é"', n: '/w==', state: 'SENT', packed: [1, -2], states: { 0: 'NEW', 7: 'SENT' } };
  const order = { ...numbers, ...others, right: 0 };
  const defaults = { l: false, my_text: '', n: '', state: 'NEW', packed: [], children: [], states: {} };
  const empty = {
    ...Object.fromEntries(Object.keys(numbers).map((name) => [name, 0])),
    ...defaults,
  };
  const bytes = encode(shop, 'Order', { ...order, children: [{}] });
  expect(JSON.parse(decode(shop, [0, ...bytes]))).toEqual({ ...order, children: [empty] });
});

test.each([
  ['sint64', '-9223372036854775808'],
  ['optional double', '-0'],
  ['repeated float', '[0.1,"NaN",3.4028234663852886e+38]'],
  ['bytes', '"/w=="'],
  ['map<int64, uint64>', '{"-1":18446744073709551615}'],
  ['google.protobuf.Int64Value', '9223372036854775807'],
  ['google.protobuf.Struct', '{"a":[null,"1",10000000000000000]}'],
])('a field of type %s is produced as it is displayed', (type, value) => {
  const text = `syntax = "proto3"; import "google/protobuf/wrappers.proto"; import "google/protobuf/struct.proto";
    message M { ${type} my_field = 1; }`;
  const json = `{"my_field":${value}}`;
  const framed = encodeText({ schema: { id: 1, format: 'Protobuf', text, references: [] }, json, message: undefined });
  expect('error' in framed ? framed : decode(text, framed.subarray(5))).toBe(json);
});

test('selects a nested message by its indexes, and keeps all digits of a uint64', () => {
  const bytes = encode(shop, 'Second', { id: '18446744073709551615' });
  expect(decode(shop, [4, 2, 2, ...bytes])).toBe('{"id":18446744073709551615}');
});

test('does not mislabel a nested message whose index counts a map entry', () => {
  const schema = (type: string) => `syntax = "proto3";
    message M { map<int32, int32> m = 1; message A { int32 a = 1; } message B { ${type} b = 1; } }`;
  // Confluent's Python serializer writes these indexes for M.A, and its Node serializer for M.B.
  const payload = [4, 0, 2, 8, 1];
  expect(decode(schema('string'), payload)).toBe('{"a":1}');
  expect(() => decode(schema('int32'), payload)).toThrow('M.B or M.A');
});

test("reads a map whose entry is declared, as in the text of a Python client's descriptor", () => {
  const entry = 'message MEntry { option map_entry = true; string key = 1; int64 value = 2; }';
  const text = `syntax = "proto3"; message M { repeated MEntry m = 1; ${entry} }`;
  expect(decode(text, [0, 10, 2, 16, 1])).toBe('{"m":{"":1}}');
});

test('resolves references and built-in types, and shows unknown fields', () => {
  const text = `syntax = "proto3"; package p;
    import "money.proto"; import "google/protobuf/timestamp.proto"; import "google/type/date.proto";
    message M { Money price = 1; google.protobuf.Timestamp at = 2; google.type.Date day = 3; int32 zero = 4; }`;
  const money = 'syntax = "proto3"; package p; message Money { int32 cents = 1; }';
  const references = [{ name: 'money.proto', text: money }];
  expect(JSON.parse(decode(text, [0, 10, 2, 8, 5, 18, 2, 8, 60, 26, 2, 24, 7, 72, 9], references))).toEqual({
    price: { cents: 5 },
    at: '1970-01-01T00:01:00Z',
    day: { year: 0, month: 0, day: 7 },
    zero: 0,
    9: 9,
  });
});

test('decodes proto2 groups and omits absent fields', () => {
  const text =
    'message M { optional group G = 1 { optional int32 a = 2; } optional int32 b = 3; optional int32 c = 4; }';
  expect(decode(text, [0, 11, 16, 1, 12, 24, 2])).toBe('{"g":{"a":1},"b":2}');
});

test('shows a number that a proto2 enum lacks', () => {
  const text = 'enum E { A = 0; } message M { optional E known = 1; optional E other = 2; }';
  expect(JSON.parse(decode(text, [0, 8, 0, 16, 5]))).toEqual({ known: 'A', 2: 5 });
});

test('counts the oneofs of empty messages toward the limit', () => {
  const oneofs = Array.from({ length: 100 }, (_, at) => `oneof o${at} { int32 f${at} = ${at + 1}; }`);
  const text = `syntax = "proto3"; message M { repeated N n = 1; } message N { ${oneofs.join(' ')} }`;
  expect(() => decode(text, [0, ...Buffer.alloc(2000, Buffer.of(10, 0))])).toThrow('too many fields');
});

const nested = Array.from({ length: 120 }).reduce<Uint8Array>(
  (inner) => protobuf.Writer.create().uint32(138).bytes(inner).finish(),
  new Uint8Array(),
);

test.each<[string, Iterable<number>, RegExp]>([
  ['an unknown message index', [2, 10], /message index/],
  ['a truncated field', [0, 106, 100], /premature EOF/],
  ['a wrong wire type', [0, 13, 0, 0, 0, 0], /wire type 5/],
  ['deep nesting', [0, ...nested], /maximum recursion depth/],
  ['many unknown fields', [0, ...Buffer.alloc(1_000_000, Buffer.of(250, 1, 0)).subarray(0, -1)], /too many fields/],
  ['many empty messages', [0, ...Array.from({ length: 5000 }, () => [138, 1, 0]).flat()], /too many fields/],
])('rejects %s', (_, bytes, message) => expect(() => decode(shop, bytes)).toThrow(message));
