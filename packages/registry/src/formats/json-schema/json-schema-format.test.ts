import { describe, expect, test } from 'vitest';
import { InvalidSchemaError, StepBudget } from '../format.ts';
import { jsonSchemaFormat } from './json-schema-format.ts';

/** A string is taken as JSON text. */
const textOf = (schema: unknown) => (typeof schema === 'string' ? schema : JSON.stringify(schema));

function parse(schema: unknown, named: Record<string, unknown> = {}) {
  const references = Object.entries(named).map(([name, reference]) => ({ name, text: textOf(reference) }));
  return jsonSchemaFormat.parse({ text: textOf(schema), references }, new StepBudget());
}

function compare(reader: unknown, writer: unknown, isLenient = false) {
  return jsonSchemaFormat.compare(parse(reader), parse(writer), { budget: new StepBudget(), isLenient });
}

const paths = (reader: unknown, writer: unknown, isLenient = false) => [
  ...new Set(compare(reader, writer, isLenient).map(({ path }) => path)),
];

const [string, integer, number, nil] = ['string', 'integer', 'number', 'null'].map((type) => ({ type }));
const open = (properties: object, ...required: string[]) => ({ type: 'object', properties, required });
const closed = (properties: object, ...required: string[]) => ({
  ...open(properties, ...required),
  additionalProperties: false,
});
const ref = (name: string | number) => ({ $ref: `#/$defs/${name}` });
const draft = (name: string) => ({ $schema: `http://json-schema.org/draft-${name}/schema#` });
const times = <T>(length: number, create: (index: number) => T) => Array.from({ length }, (_, index) => create(index));
const defs = (length: number, create: (index: number) => unknown, last: unknown) => ({
  ...ref(0),
  $defs: Object.fromEntries([...times(length, create), last].entries()),
});

describe('recorded responses of Confluent 8.3.1', () => {
  const openA = '{"type":"object","properties":{"a":{"type":"string"}}}';
  const openAB = '{"type":"object","properties":{"a":{"type":"string"},"b":{"type":"string"}}}';
  const close = (text: string) => `${text.slice(0, -1)},"additionalProperties":false}`;

  test.each([openA, openAB, close(openA), close(openAB)])('stores %s however it is formatted', (text) => {
    expect(parse(JSON.stringify(JSON.parse(text), null, 2)).canonical).toBe(text);
  });

  test('an open object gains a property only under the lenient policy', () => {
    const description = expect.stringMatching(/"b".*is open.*"additionalProperties": false.*LENIENT/);
    expect(compare(openAB, openA)).toEqual([
      { type: 'PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL', path: '$.b', description },
    ]);
    expect(compare(openAB, openA, true)).toEqual([]);
  });

  test('a closed object can gain a property but cannot lose one', () => {
    expect(compare(close(openAB), close(openA))).toEqual([]);
    expect(compare(close(openA.replace('"a"', '"b"')), close(openAB))).toMatchObject([
      { type: 'PROPERTY_NOT_ALLOWED', path: '$.a' },
    ]);
  });
});

describe('text', () => {
  test('keeps large numbers exact', () => {
    const text = '{"maximum":9223372036854775807,"default":0.10000000000000000001}';
    expect(parse(text).canonical).toBe(text);
    expect(parse(text).normalized).toBe('{"default":10000000000000000001e-20,"maximum":9223372036854775807}');
  });

  test('normalizes only order and spelling that have no meaning', () => {
    const { normalized } = parse('{"required":["b","\\u0061"],"enum":[1.50,1e2],"const":{"required":["b","a"]}}');
    expect(normalized).toBe('{"const":{"required":["b","a"]},"enum":[1.5,100],"required":["a","b"]}');
    expect(parse(normalized).normalized).toBe(normalized);
  });
});

describe('compatibility', () => {
  const pet = (kind: string, extra = {}) => closed({ name: string, kind: { const: kind }, ...extra }, 'name', 'kind');
  const pets = (...oneOf: object[]) => closed({ pet: { oneOf } });
  const tree = (value: unknown) => closed({ children: { type: 'array', items: { $ref: '#' } }, value });
  const optionalTag = (kind: string) => open({ kind: { const: kind, default: kind } });
  const subtype = (kind: string) => ({ allOf: [open({ id: integer }), open({ kind: { const: kind } }, 'kind')] });
  const nullable = (schema: unknown) => ({ anyOf: [schema, nil] });
  const record = (value: unknown) => ({ type: 'object', propertyNames: string, additionalProperties: value });
  const patterned = (value: unknown) => ({ ...closed({}), patternProperties: { '^x': value } });
  const conditional = (a: unknown) => `{"if":{"required":["a"]},"then":false,"properties":{"a":${textOf(a)}}}`;

  test.each<[name: string, narrow: unknown, wide: unknown, ...paths: string[]]>([
    ['integer to number', integer, number, '$'],
    ['nullable as anyOf', closed({ a: string }), closed({ a: nullable(string) }), '$.a'],
    ['nullable as a type array', closed({ a: string }), closed({ a: { type: ['string', 'null'] } }), '$.a'],
    ['nullable as oneOf', pet('cat'), { oneOf: [nil, pet('cat')] }, '$'],
    ['a nullable object', nullable(open({ a: string }, 'a')), nullable(open({ a: nullable(string) }, 'a')), '$.a'],
    ['an optional property', closed({ a: string }, 'a'), closed({ a: string }), '$.a'],
    ['a new enum value', { enum: ['a'] }, { ...string, enum: ['a', 'b'] }, '$'],
    ['an enum to a string', { enum: ['😀'] }, { ...string, maxLength: 1 }, '$'],
    ['a 64-bit bound', '{"maximum":9223372036854775806}', '{"maximum":9223372036854775807}', '$'],
    ['a 64-bit constant', '{"const":9007199254740993}', '{"enum":[9007199254740993,9007199254740992]}', '$'],
    ['an exclusive bound of draft 4', { ...draft('04'), minimum: 0, exclusiveMinimum: true }, { minimum: 0 }, '$'],
    ['a decimal divisor', { multipleOf: 0.3 }, { multipleOf: 0.1 }, '$'],
    ['a removed pattern', { pattern: '^(a+)+$' }, {}, '$'],
    ['a removed format', { ...string, format: 'uuid' }, string, '$'],
    ['a new union branch', pets(pet('cat'), pet('dog')), pets(pet('ant'), pet('dog'), pet('cat')), '$.pet'],
    ['a union branch', pets(pet('cat'), pet('dog')), pets(pet('cat'), pet('dog', { age: integer })), '$.pet.age'],
    ['a new subtype', { anyOf: [subtype('a')] }, { anyOf: [subtype('b'), subtype('a')] }, '$.kind'],
    ['a recursive type', tree(integer), tree(number), '$.value'],
    ['a record', record(integer), record(number), '$.*'],
    ['pattern properties', patterned(integer), patterned(number), '$./^x/'],
    ['a tuple', { items: [integer], additionalItems: false }, { prefixItems: [number], items: nil }, '$[*]', '$[0]'],
    ['a sibling of a conditional', conditional(integer), conditional(number), '$.a'],
    ['a negation', { not: number }, { not: integer }, '$'],
    ['an impossible branch', { anyOf: [{ not: {} }, integer] }, number, '$'],
    ['__proto__', closed({}), closed({ ['__proto__']: string }), '$.__proto__'],
    [
      'a sibling of overlapping branches',
      closed({ a: integer, pet: { oneOf: [optionalTag('cat'), optionalTag('dog')] } }),
      closed({ a: number, pet: { oneOf: [optionalTag('dog'), optionalTag('cat')] } }),
      '$.a',
    ],
  ])('widening is compatible and narrowing is not: %s', (_name, narrow, wide, ...expected) => {
    expect(compare(wide, narrow)).toEqual([]);
    expect(paths(narrow, wide)).toEqual(expected);
  });

  test.each<[name: string, a: unknown, b: unknown]>([
    ['nullable', nullable(string), { type: ['null', 'string'] }],
    ['a definition', closed({ a: string }), { ...closed({ a: { ...ref('A'), title: 'A' } }), $defs: { A: string } }],
    ['an integer bound', { ...integer, exclusiveMinimum: -1 }, { ...integer, minimum: 0 }],
    ['a boolean', { type: 'boolean' }, { enum: [true, false] }],
    ['an enum', { enum: ['a', 'b'] }, { oneOf: [{ const: 'a' }, { const: 'b' }] }],
    ['a closed object', closed({ a: string }), { ...open({ a: string }), unevaluatedProperties: false }],
    ['a sibling of $ref in draft 7', { ...draft('07'), ...ref('A'), maxLength: 1, $defs: { A: string } }, string],
  ])('two spellings are compatible in both directions: %s', (_name, a, b) => {
    expect([compare(a, b), compare(b, a)]).toEqual([[], []]);
  });

  test('names the discriminator of a removed branch', () => {
    expect(compare(pets(pet('cat'), pet('dog')), pets(pet('cat'), pet('ant')))).toMatchObject([
      { type: 'UNION_NARROWED', description: expect.stringContaining('"kind": "ant"') },
    ]);
  });

  test('rejects a oneOf whose new branch overlaps an old one', () => {
    expect(compare({ oneOf: [integer, number] }, integer)).toMatchObject([{ type: 'ONE_OF_AMBIGUOUS' }]);
  });

  test.each(['dependentRequired', 'dependencies'])('names a changed "%s"', (keyword) => {
    expect(compare({ [keyword]: { a: ['b'] } }, { [keyword]: { a: ['c'] } })[0]?.description).toContain(keyword);
  });

  test('detects a change behind a $ref in a keyword that is compared for equality', () => {
    const containing = (A: unknown) => ({ contains: ref('A'), $defs: { A } });
    expect(compare(containing(string), containing(integer))).toMatchObject([{ type: 'KEYWORD_CHANGED' }]);
  });

  test('does not keep a result that relied on a false assumption about a cycle', () => {
    const schema = (value: unknown, first: unknown) => ({
      ...closed({ first, second: ref('B') }),
      $defs: { A: closed({ b: ref('B'), value }), B: closed({ a: ref('A') }) },
    });
    expect(paths(schema(integer, { anyOf: [ref('A'), {}] }), schema(number, ref('A')))).toEqual(['$.second.a.value']);
  });

  test('the lenient policy still rejects a changed type and a new required property', () => {
    expect(paths(open({ a: integer, b: string }, 'b'), open({ a: string }), true)).toEqual(['$.b', '$.a']);
  });

  test('a dynamic reference with several targets is compatible only if nothing changed', () => {
    const list = { $id: 'list', items: { $dynamicRef: '#item' }, $defs: { item: { $dynamicAnchor: 'item' } } };
    const listOf = (item: unknown) => ({
      $ref: 'list',
      $defs: { list, item: { $dynamicAnchor: 'item', allOf: [item] } },
    });
    expect(compare(listOf(string), listOf(string))).toEqual([]);
    expect(paths(listOf(string), listOf(integer))).toEqual(['$[*]']);
  });
});

describe('references', () => {
  test.each<[name: string, create: (target: object) => [unknown, Record<string, unknown>?]]>([
    ['an escaped pointer', (x) => [{ $ref: '#/$defs/a~1b%20c', $defs: { 'a/b c': x } }]],
    ['a pointer into an unknown keyword', (x) => [{ $ref: '#/components/0', components: [x] }]],
    ['an anchor', (x) => [{ $ref: '#a', $defs: { a: { $anchor: 'a', ...x } } }]],
    ['an id of draft 4', (x) => [{ ...draft('04'), allOf: [{ $ref: '#a' }], definitions: { a: { id: '#a', ...x } } }]],
    ['a relative $id', (x) => [{ $id: 'https://x.test/a/b', $ref: '/a/c', $defs: { c: { $id: 'c', ...x } } }]],
    ['a dynamic anchor', (x) => [{ $dynamicRef: '#a', $defs: { a: { $dynamicAnchor: 'a', ...x } } }]],
    ['a name', (x) => [{ $id: 'urn:root', $ref: 'a.json#/$defs/a' }, { 'a.json': { $defs: { a: x } } }]],
    ['an indirect name', (x) => [{ $ref: './dir/a.json' }, { 'b.json': x, 'dir/a.json': { $ref: 'b.json' } }]],
    ['the $id of a reference', (x) => [{ $ref: 'https://x.test/a' }, { a: { $id: 'https://x.test/a', ...x } }]],
  ])('resolves %s', (_name, create) => {
    const narrow = parse(...create({ type: 'integer' }));
    const wide = parse(...create({ type: 'number' }));
    const options = { budget: new StepBudget(), isLenient: false };
    expect(jsonSchemaFormat.compare(wide, narrow, options)).toEqual([]);
    expect(jsonSchemaFormat.compare(narrow, wide, options)).toMatchObject([{ type: 'TYPE_NARROWED' }]);
  });

  test('names the reference that is invalid', () => {
    expect(() => parse({ $ref: 'a.json' }, { 'a.json': { type: 1 } })).toThrow('at a.json#/type');
  });
});

describe('bad input', () => {
  test.each<[message: string, schema: unknown]>([
    ['not valid JSON', '{"type":'],
    ['at #: expected a schema, found null', 'null'],
    ['at #/properties/a/type: expected a JSON Schema type', open({ a: { type: 'int' } })],
    ['at #/required: expected an array of strings, found true', { required: true }],
    ['at #/minLength: expected a non-negative integer', { minLength: 1.5 }],
    ['at #/multipleOf: expected a positive number', { multipleOf: 0 }],
    ['at #/anyOf: expected a non-empty array', { anyOf: [] }],
    ['at #/exclusiveMinimum: expected a number', { ...draft('07'), exclusiveMinimum: true }],
    ['at #/items: expected a schema', { $schema: 'https://json-schema.org/draft/2020-12/schema', items: [] }],
    ['at #/items/$ref: cannot resolve "https://x.test/a"', { items: { $ref: 'https://x.test/a' } }],
    ['cannot resolve "#/__proto__"', { $ref: '#/__proto__' }],
    ['cannot resolve "#/%"', { $ref: '#/%' }],
    ['"a" is ambiguous', { $ref: 'a', $defs: { a: { $id: 'a' }, b: { $id: 'a', ...string } } }],
    ['at #: a $ref cycle', { $ref: '#' }],
    ['at #/$defs/a/anyOf/1: a $ref cycle', { $defs: { a: { anyOf: [string, ref('a')] } } }],
    ['more than 400 digits', '{"minimum":1e999999999}'],
    ['the schema is nested more than 100 levels', '['.repeat(500_000)],
    ['/items: nested more than 100 levels', `${'{"items":'.repeat(101)}{}${'}'.repeat(101)}`],
    ['combinators are nested more than 100 levels', defs(200, (index) => ref(index + 1), string)],
  ])('rejects with: %s', (message, schema) => {
    expect(() => parse(schema)).toThrow(InvalidSchemaError);
    expect(() => parse(schema)).toThrow(message);
  });

  test('compares a chain of 2,000 definitions without recursion', () => {
    const chain = (last: unknown) => defs(2000, (index) => ({ type: 'array', items: ref(index + 1) }), last);
    expect(paths(chain(integer), chain(number))).toEqual([`$${'[*]'.repeat(2000)}`]);
  });

  test('compares each pair of shared definitions once', () => {
    const doubling = (last: unknown) => defs(60, (index) => closed({ a: ref(index + 1), b: ref(index + 1) }), last);
    expect(compare(doubling(number), doubling(integer))).toEqual([]);
  });

  test('does not multiply a recursive union with itself', () => {
    const link = { properties: { a: { $ref: '#' } } };
    const writer = { ...link, required: ['a'], anyOf: times(4, () => ({ allOf: [link, link] })) };
    expect(compare(link, writer)).toEqual([]);
  });

  test('stops an exponential comparison when the budget is spent', () => {
    const writer = parse({ allOf: times(40, (index) => ({ anyOf: [{ minimum: index }, { maximum: index }] })) });
    const options = { budget: new StepBudget(50_000), isLenient: false };
    expect(() => jsonSchemaFormat.compare(parse(string), writer, options)).toThrow('too complex');
  });

  test('charges the budget for a long name that many findings repeat', () => {
    const writer = { anyOf: times(500, (index) => ({ type: 'object', minProperties: index })) };
    expect(() => compare(open({ ['x'.repeat(400_000)]: string }), writer)).toThrow('too complex');
  });

  test('never runs a pattern', () => {
    const pattern = '^(a+)+$';
    const name = `${'a'.repeat(80)}!`;
    const reader = { patternProperties: { [pattern]: { pattern } } };
    expect(compare(reader, closed({ [name]: { const: name } }))).toMatchObject([{ type: 'KEYWORD_CHANGED' }]);
  });
});
