import { create, createFileRegistry, fromBinary, type MessageInitShape, toBinary } from '@bufbuild/protobuf';
import { FieldDescriptorProto_Type, type FileDescriptorProto, FileDescriptorProtoSchema } from '@bufbuild/protobuf/wkt';
import { describe, expect, test } from 'vitest';
import { InvalidSchemaError, StepBudget } from '../format.ts';
import { builtInFile } from './built-in-files.ts';
import { type ParsedProtobuf, protobufFormat } from './protobuf-format.ts';
import { corpus, parse } from './testing/corpus.ts';

const proto3 = (body: string): string => `syntax = "proto3"; ${body}`;
const times = (count: number, item: (n: number) => string): string =>
  Array.from({ length: count }, (_, index) => item(index + 1)).join('');

function descriptor(init: MessageInitShape<typeof FileDescriptorProtoSchema>): string {
  return Buffer.from(toBinary(FileDescriptorProtoSchema, create(FileDescriptorProtoSchema, init))).toString('base64');
}

function rejection(text: string, files?: Record<string, string>): string {
  try {
    parse(text, files);
  } catch (error) {
    if (error instanceof InvalidSchemaError) return error.message;
    throw error;
  }
  return 'accepted';
}

/** Loads a descriptor as Confluent's Node client does. */
function load(schema: ParsedProtobuf) {
  const decode = (base64: string): FileDescriptorProto =>
    fromBinary(FileDescriptorProtoSchema, Buffer.from(base64, 'base64'));
  const loadFile = (file: FileDescriptorProto, name: string): ReturnType<typeof createFileRegistry> =>
    createFileRegistry(Object.assign(file, { name }), (dependency) => {
      if (!loaded.has(dependency)) {
        const file = decode(parse(corpus[dependency] ?? builtInFile(dependency)!).serialized);
        loaded.set(dependency, loadFile(file, dependency));
      }
      return loaded.get(dependency)!.getFile(dependency);
    });
  return loadFile(decode(schema.serialized), 'default');
}
const loaded = new Map<string, ReturnType<typeof createFileRegistry>>();

function expectRoundTrip(schema: ParsedProtobuf): void {
  const fromCanonical = parse(schema.canonical);
  const fromDescriptor = parse(schema.serialized);
  expect(fromCanonical.canonical).toBe(schema.canonical);
  expect(fromCanonical.normalized).toBe(schema.normalized);
  expect(fromDescriptor.normalized).toBe(schema.normalized);
  expect(parse(schema.normalized).normalized).toBe(schema.normalized);
  expect(protobufFormat.compare(fromDescriptor, schema, { budget: new StepBudget(), isLenient: false })).toEqual([]);
  load(schema);
}

describe('the responses of Confluent 8.3.1', () => {
  const mapText = 'syntax="proto3";package p;/* note */ message A{map<string,int64> by_name=1;message C{} C c=2;}';
  const mapDescriptor =
    'CgdkZWZhdWx0EgFwIlsKAUESGgoHYnlfbmFtZRgBIAMyC0J5TmFtZUVudHJ5EgoKAWMYAigLMgFDGgMKAUMaKQoLQnlOYW1lRW50cnkSCQoDa2V5' +
    'GAEoCRILCgV2YWx1ZRgCKAM6AjgBYgZwcm90bzM=';

  test.each([
    [
      'syntax="proto3";package p;import "common/b.proto";import "google/type/money.proto";' +
        'message A{B b=1;google.type.Money m=2;}',
      'import "common/b.proto";\nimport "google/type/money.proto";\n\n' +
        'message A {\n  B b = 1;\n  google.type.Money m = 2;\n}\n',
    ],
    [mapText, 'message A {\n  map<string, int64> by_name = 1;\n  C c = 2;\n\n  message C {}\n}\n'],
    [
      mapDescriptor,
      'message A {\n  repeated ByNameEntry by_name = 1;\n  C c = 2;\n\n  message C {}\n  message ByNameEntry {\n' +
        '    option map_entry = true;\n  \n    string key = 1;\n    int64 value = 2;\n  }\n}\n',
    ],
    [
      'syntax="proto3";package p;message A{oneof o{int32 a=1;int32 b=2;}}',
      'message A {\n  oneof o {\n    int32 a = 1;\n    int32 b = 2;\n  }\n}\n',
    ],
  ])('canonical text %#', (text, body) => {
    const { canonical } = parse(text, { 'common/b.proto': proto3('package p; message B {}') });
    expect(canonical).toBe(`syntax = "proto3";\npackage p;\n\n${body}`);
  });

  test('a text and its descriptor have the same normalized form', () => {
    expect(parse(mapDescriptor).normalized).toBe(parse(mapText).normalized);
  });

  test("the serialized form has resolved types, without which protobuf-es cannot load Confluent's", () => {
    expect(
      load(parse(mapText))
        .getMessage('p.A')
        ?.fields.map((it) => it.fieldKind),
    ).toEqual(['map', 'message']);
  });
});

describe('identity', () => {
  test.each(Object.entries(corpus))('%s survives the round trips', (_, text) => expectRoundTrip(parse(text)));

  test.each([
    ['message A { int32 a = 1; A b = 2; }', 'message A { .A b = 0x2; int32 a = 1 [json_name = "a"]; }'],
    ['message A { reserved 3, 1 to 2; reserved "b", "a"; }', 'message A { reserved "a", "b"; reserved 1 to 3; }'],
    ['import "base.proto"; import public "names.proto";', 'import public "names.proto"; import "base.proto";'],
    ['enum E { Z = 0; B = 2; A = 1; } enum D { Y = 0; }', 'enum D { Y = 0; } enum E { Z = 0; A = 1; B = 2; }'],
    ['option (confluent.file_meta).doc = "\\x61";', "option (.confluent.file_meta) = { doc: 'a' };"],
  ])('%s has the normalized form of %s', (one, other) => {
    expect(parse(proto3(one)).normalized).toBe(parse(proto3(other)).normalized);
  });

  test.each([
    ['message A {} message B {}', 'message B {} message A {}'],
    ['enum E { A = 1; B = 2; }', 'enum E { B = 2; A = 1; }'],
    ['message A { message B {} optional group G = 1 {} }', 'message A { optional group G = 1 {} message B {} }'],
  ])('%s differs from %s', (one, other) => {
    expect(parse(one).normalized).not.toBe(parse(other).normalized);
  });
});

describe('imports', () => {
  const googleTypes =
    'calendar_period color date datetime dayofweek decimal expr fraction interval latlng localized_text money month ' +
    'phone_number postal_address quaternion timeofday';
  const wellKnown = 'any api descriptor duration empty field_mask source_context struct timestamp type wrappers';

  test('the files of google/protobuf, google/type and confluent need no references', () => {
    const names = [
      ...googleTypes.split(' ').map((name) => `google/type/${name}`),
      ...wellKnown.split(' ').map((name) => `google/protobuf/${name}`),
      ...['meta', 'type/decimal', 'types/decimal', 'types/variant'].map((name) => `confluent/${name}`),
    ];
    const imports = names.map((name) => `import "${name}.proto";`).join('');
    const text = proto3(`${imports} message A { confluent.type.Decimal a = 1; google.type.DateTime b = 2; }`);
    expect(rejection(text, {})).toBe('accepted');
  });

  test('the name of the reference identifies an import, and overrides a built-in file', () => {
    const files = { 'google/type/date.proto': descriptor({ name: 'other.proto', messageType: [{ name: 'Day' }] }) };
    expect(rejection(proto3('import "google/type/date.proto"; message A { Day a = 1; }'), files)).toBe('accepted');
    expect(rejection('import "other.proto";', files)).toContain('the import "other.proto" is not found');
  });

  test('an error in a reference names the reference', () => {
    expect(rejection('import "a";', { a: '\nmessage {' })).toContain('invalid Protobuf import "a" at line 2');
    expect(rejection('import "a";', { a: 'import "b";', b: 'import "a";' })).toContain('cycle: a -> b -> a');
  });
});

describe('invalid schemas', () => {
  test('an error has the line of the mistake', () => {
    expect(rejection('syntax = "proto3";\n/*\n*/ message A {\n  B b = 1;\n}')).toBe(
      'invalid Protobuf schema at line 4: the type "B" in A is not defined. ' +
        'Define it, or import the file that defines it',
    );
  });

  test.each([
    ['message A { int32 a = 1; int32 b = 1; }', 'A.b reuses field number 1 of A.a'],
    ['message A { int32 a = 0; }', 'has field number 0'],
    ['message A { int32 a = 536870912; }', 'expected 1 to 536870911'],
    ['message A { int32 a = 4294967297; }', 'expected a 32-bit integer'],
    ['message A { int32 a = 19000; }', 'reserves 19000 to 19999'],
    ['message A { reserved 1 to 9; int32 a = 9; }', 'number 9 of a conflicts with the reserved range 1 to 9'],
    ['message A { reserved "a"; int32 a = 9; }', 'the name of A.a is reserved'],
    ['message A { reserved 9 to 1; }', 'is empty or out of bounds'],
    ['message A { int32 a = 1; message a {} }', 'A.a is already defined'],
    ['enum E { A = 0; } enum F { A = 0; }', 'A is already defined'],
    ['package base; import "base.proto"; message Id {}', 'already defined in Protobuf import "base.proto"'],
    ['import "orders.proto"; message A { base.Id a = 1; }', 'which this file must import'],
    ['message B { message C {} } message A { message B {} B.C c = 1; }', 'the type "B.C" in A is not defined'],
    ['import "base.proto"; import "base.proto";', 'is listed twice'],
    ['message A { int32 a_b = 1; int32 aB = 2; }', 'reuses the JSON name "aB"'],
    ['enum E { A = 1; }', 'must be 0, but is 1'],
    ['enum E {}', 'has no values'],
    ['enum E { A = 0; B = 0; }', 'allow_alias'],
    ['message A { oneof o {} }', 'has no fields'],
    ['message A { oneof o { repeated int32 a = 1; } }', 'cannot be repeated'],
    ['message A { map<float, A> a = 1; }', 'must be an integer, a bool or a string'],
    ['message A { map<bool, A> a = 1; repeated AEntry b = 2; }', 'uses the map entry A.AEntry of another field'],
    ['message A { required int32 a = 1; }', 'not allowed in proto3'],
    ['message A { int32 a = 1 [default = 1]; }', 'a default is not allowed'],
    ['message A { repeated string a = 1 [packed = true]; }', 'is not a repeated numeric field'],
    ['import "legacy.proto"; message A { legacy.Defaults.Kind a = 1; }', 'uses the proto2 enum'],
    ['import "legacy.proto"; extend legacy.Groups { int32 a = 1; }', 'not in an extension range'],
    ['import "legacy.proto"; extend legacy.Groups { int32 a = 100; }', 'reuses extension number 100'],
    ['enum E { A = 0; } service S { rpc R (E) returns (E); }', 'expected a message'],
    ['option (unknown) = 1;', '(unknown) is not an extension of google.protobuf.FileOptions'],
    ['option java_package = 1;', "expects a value of type string, but found '1'"],
    ['option deprecated = true; option deprecated = true;', 'deprecated is set twice'],
    ['import "options.proto"; option (opt.big) = 18446744073709551616;', 'expects a value of type uint64'],
    ['option java_package = "\\q";', 'valid escape sequences'],
    ['message A {', 'found the end of the text'],
    ['/* a', 'unterminated string or comment'],
  ])('%s', (body, problem) => expect(rejection(proto3(body))).toContain(problem));

  const field = { name: 'a', number: 1, type: FieldDescriptorProto_Type.INT32 };
  const withField = (extra: object): string =>
    descriptor({ messageType: [{ name: 'A', field: [{ ...field, ...extra }] }] });

  test.each([
    ['an empty text', ' ', 'expected a declaration'],
    ['a proto2 field without a label', 'message A { int32 a = 1; }', 'expected optional, required or repeated'],
    ['a word', 'nonsense', 'expected source text or a base64 file descriptor'],
    ['source text in a name', descriptor({ messageType: [{ name: 'A {} message B' }] }), 'is not a valid name'],
    ['source text in a default', withField({ defaultValue: '1]; //' }), 'expects a value of type int32'],
    ['a missing oneof', withField({ oneofIndex: 3 }), 'is in oneof 3, which does not exist'],
    ['a scalar with a type name', withField({ typeName: '.A' }), 'contradicts its type name'],
    ['a group of its own message', withField({ type: FieldDescriptorProto_Type.GROUP, typeName: '.A' }), 'is a group'],
    ['a missing public import', descriptor({ publicDependency: [1] }), 'public import 1'],
    ['an unknown syntax', descriptor({ syntax: 'proto4' }), 'unsupported syntax "proto4"'],
  ])('%s', (_, text, problem) => expect(rejection(text)).toContain(problem));
});

describe('hostile input', () => {
  const nested = (depth: number): string => 'message A {'.repeat(depth) + '}'.repeat(depth);
  const rule = (value: string): string => `import "options.proto"; message A { option (opt.rule)${value}; }`;
  const nestedDescriptor = (depth: number): { name: string; nestedType: object[] } => ({
    name: 'A',
    nestedType: depth > 1 ? [nestedDescriptor(depth - 1)] : [],
  });

  const manyIds = times(3000, (n) => `optional base.Id b${n} = ${n};`);

  test('100 levels of messages are allowed', () => {
    const { canonical, serialized } = parse(nested(100));
    expect(parse(serialized).canonical).toBe(canonical);
  });

  test.each([
    ['messages', nested(101)],
    ['groups', `message A { ${'optional group A = 1 {'.repeat(20_000)}`],
    ['aggregates', rule(` = ${'{ next '.repeat(20_000)}`)],
    ['option names', rule(`${'.next'.repeat(20_000)} = {}`)],
    ['option names with aggregates', rule(`${'.next'.repeat(90)} = ${'{ next '.repeat(90)}{}${'}'.repeat(90)}`)],
    ['messages in a descriptor', descriptor({ messageType: [nestedDescriptor(101)] })],
    ['many messages in a descriptor', descriptor({ messageType: [nestedDescriptor(300)] })],
  ])('deeply nested %s are rejected', (_, text) => expect(rejection(text)).toContain('depth'));

  test('a long name is rejected with a short message', () => {
    const message = rejection(`package ${'a'.repeat(500_000)};`);
    expect(message).toContain('is longer than 2000 characters');
    expect(message.length).toBeLessThan(700);
  });

  test.each([
    ['scopes', `package ${'a.'.repeat(900)}a; import "base.proto"; message A { ${manyIds} }`],
    ['range options', `message A { extensions ${times(5000, (n) => `${n},`)} 9999 [(a) = "${'a'.repeat(200_000)}"]; }`],
  ])('text that multiplies %s exhausts the budget', (_, text) => {
    expect(rejection(text)).toContain('the schema is too complex');
  });

  test('the steps are proportional to the number of fields', () => {
    const text = proto3(`message A { ${times(5000, (n) => `optional A field_${n} = ${n} [deprecated = true];`)} }`);
    const { serialized } = protobufFormat.parse({ text, references: [] }, new StepBudget(5000 * 30));
    expect(() => protobufFormat.parse({ text: serialized, references: [] }, new StepBudget(5000 * 50))).not.toThrow();
  });
});

describe('mutations are either rejected as invalid or survive the round trips', () => {
  function randomBelow(seed: number): (limit: number) => number {
    let state = seed;
    return (limit) => (state = (state * 48_271) % 2_147_483_647) % limit;
  }

  function fuzz<T>(seeds: T[][], join: (parts: T[]) => string, count: number): void {
    const below = randomBelow(49);
    const pool = seeds.flat();
    let accepted = 0;
    for (let round = 0; round < count; round++) {
      const parts = [...seeds[round % seeds.length]!];
      const source = below(2) ? parts : pool;
      const start = below(source.length);
      const length = below(3) ? 1 : below(8);
      parts.splice(below(parts.length), below(3) ? length : below(2), ...source.slice(start, start + length));
      const text = join(parts);
      if (rejection(text) !== 'accepted') continue;
      accepted++;
      expectRoundTrip(parse(text));
    }
    expect(accepted).toBeGreaterThan(count / 50);
  }

  test('of text', () => {
    const seeds = Object.values(corpus).map((text) => [...text.match(/(?:\/\/.*\n|"[^"]*"|[\w.]+|\S)\s*/g)!]);
    fuzz(seeds, (tokens) => tokens.join(''), 600);
  });

  test('of descriptors', () => {
    const seeds = Object.values(corpus).map((text) => [...Buffer.from(parse(text).serialized, 'base64')]);
    fuzz(seeds, (bytes) => Buffer.from(bytes).toString('base64'), 200);
  });
});
