import { expect, test } from 'vitest';
import { StepBudget } from '../format.ts';
import { type ParsedProtobuf, protobufFormat } from './protobuf-format.ts';
import { parse } from './testing/corpus.ts';

function compare(reader: ParsedProtobuf, writer: ParsedProtobuf, budget = new StepBudget()): string[] {
  return protobufFormat.compare(reader, writer, { budget, isLenient: false }).map((it) => `${it.type} ${it.path}`);
}

function check(header: string, writer: string, reader: string, expected: string): void {
  const schema = (body: string) => parse(`${header} message A { ${body} } message B {} enum E { Z = 0; }`);
  expect(compare(schema(reader), schema(writer)).join(', ')).toBe(expected);
}

const proto3 = 'syntax = "proto3";';
const both = 'int32 a = 1; int32 b = 2;';

test.each([
  ['int32 a = 1;', 'int32 b = 1;', ''],
  ['int32 a = 1;', '', ''],
  ['int32 a = 1;', 'int64 a = 1;', ''],
  ['int32 a = 1;', 'sint32 a = 1;', 'FIELD_SCALAR_KIND_CHANGED A.a'],
  ['string a = 1;', 'bytes a = 1;', ''],
  ['string a = 1;', 'repeated string a = 1;', ''],
  ['int32 a = 1;', 'repeated int32 a = 1;', ''],
  ['int32 a = 1;', 'oneof o { int32 a = 1; }', ''],
  [both, `oneof o { ${both} }`, 'MULTIPLE_FIELDS_MOVED_TO_ONEOF A.b'],
  [`oneof o { ${both} }`, 'oneof o { int32 a = 1; }', 'ONEOF_FIELD_REMOVED A.b'],
  ['message N {}', '', 'MESSAGE_REMOVED A.N'],
])('as recorded from Confluent: { %s } read as { %s }', (...row) => check(proto3, ...row));

test.each([
  ['E a = 1;', 'uint32 a = 1;', ''],
  ['fixed32 a = 1;', 'sfixed32 a = 1;', ''],
  ['fixed32 a = 1;', 'float a = 1;', 'FIELD_SCALAR_KIND_CHANGED A.a'],
  ['B a = 1;', 'bytes a = 1;', 'FIELD_KIND_CHANGED A.a'],
  ['B a = 1;', 'A a = 1;', 'FIELD_NAMED_TYPE_CHANGED A.a'],
  ['A a = 1;', 'repeated A a = 1;', ''],
  ['repeated int32 a = 1;', 'int32 a = 1;', 'FIELD_NUMERIC_LABEL_CHANGED A.a'],
  ['map<string, B> a = 1;', 'map<string, B> b = 1;', ''],
  ['map<string, B> a = 1;', '', ''],
  ['map<string, B> a = 1;', 'map<int32, B> a = 1;', 'FIELD_SCALAR_KIND_CHANGED A.AEntry.key'],
  ['optional int32 a = 1; optional int32 b = 2;', 'optional int32 a = 1;', ''],
  [`oneof o { ${both} }`, `oneof p { ${both} string c = 3; }`, ''],
  [`oneof o { ${both} }`, both, ''],
  [`oneof o { ${both} }`, 'oneof p { int32 a = 1; }', 'ONEOF_FIELD_REMOVED A.b'],
  ['int32 a = 1; oneof o { int32 b = 2; }', `oneof o { ${both} }`, 'FIELD_MOVED_TO_EXISTING_ONEOF A.a'],
])('proto3: { %s } read as { %s }', (...row) => check(proto3, ...row));

const extension = (type: string): string => `extensions 9; extend A { optional ${type} x = 9; }`;

test.each([
  ['', 'required int32 a = 1;', 'REQUIRED_FIELD_ADDED A.a'],
  ['optional int32 a = 1;', 'required int32 a = 1;', 'REQUIRED_FIELD_ADDED A.a'],
  ['required int32 a = 1;', '', 'REQUIRED_FIELD_REMOVED A.a'],
  ['required int32 a = 1;', 'optional int32 a = 1;', ''],
  ['optional group G = 1 {}', 'message G {} optional G g = 1;', 'FIELD_KIND_CHANGED A.g'],
  [extension('int32'), extension('string'), 'FIELD_SCALAR_KIND_CHANGED A.x'],
])('proto2: { %s } read as { %s }', (...row) => check('', ...row));

test.each([
  ['', 'int32 a = 1 [features.field_presence = LEGACY_REQUIRED];', 'REQUIRED_FIELD_ADDED A.a'],
  ['B a = 1;', 'B a = 1 [features.message_encoding = DELIMITED];', 'FIELD_KIND_CHANGED A.a'],
])('editions: { %s } read as { %s }', (...row) => check('edition = "2023";', ...row));

test('a changed package is the only reason that is reported', () => {
  expect(compare(parse('package b; message A {}'), parse('package a; message A {}'))).toEqual(['PACKAGE_CHANGED a']);
});

test('a change in a recursive type of an indirect reference is reported once, with both types', () => {
  const schema = (type: string): ParsedProtobuf =>
    parse(`${proto3} import "b"; message A { B first = 1; B second = 2; }`, {
      c: `${proto3} message C { C next = 1; ${type} amount = 2; }`,
      b: `${proto3} import "c"; message B { C c = 1; }`,
    });
  const options = { budget: new StepBudget(), isLenient: false };
  expect(protobufFormat.compare(schema('double'), schema('int64'), options)).toEqual([
    {
      type: 'FIELD_SCALAR_KIND_CHANGED',
      path: 'C.amount',
      description: 'C.amount (field 2) is double for the reader, but int64 for the writer. Use a new field number.',
    },
  ]);
});

test('a long chain of types takes steps in proportion to its length, and no recursion', () => {
  const chain = Array.from({ length: 5000 }, (_, n) => `message M${n} { M${n + 1} a = 1; M${n + 1} b = 2; }`);
  const schema = parse(`${proto3} ${chain.join('')} message M5000 {}`);
  expect(compare(schema, schema, new StepBudget(5000 * 12))).toEqual([]);
  expect(() => compare(schema, schema, new StepBudget(5000))).toThrow('too complex');
});
