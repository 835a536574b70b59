import { describe, expect, test } from 'vitest';
import {
  bytes,
  double,
  int32,
  int64,
  json,
  nullable,
  serializeWith,
  string,
  textParserOf,
  type Serde,
} from './serde.ts';
import { topic } from './topic.ts';

const context = { topic: 't', part: 'value' } as const;

describe.each<[string, Serde<never>, unknown, string]>([
  ['string', string as Serde<never>, 'grün', '6772c3bc6e'],
  ['json', json<never>(), { a: [1, null] }, Buffer.from('{"a":[1,null]}').toString('hex')],
  ['int32', int32 as Serde<never>, -2, 'fffffffe'],
  ['int64', int64 as Serde<never>, 258n, '0000000000000102'],
  ['double', double as Serde<never>, 1.5, '3ff8000000000000'],
  ['bytes', bytes as Serde<never>, Buffer.from([7]), '07'],
])('%s', (_name, serde, value, hex) => {
  test('serializes like the Java serializer and round-trips', async () => {
    const written = await serde.serialize(value as never, context);
    expect(written?.toString('hex')).toBe(hex);
    expect(await serde.deserialize(written, context)).toEqual(value);
  });

  test('rejects a null value unless wrapped in nullable', () => {
    expect(() => serde.deserialize(null, context)).toThrow('The record has no value. To allow null, wrap');
    expect(nullable(serde).deserialize(null, context)).toBeNull();
    expect(nullable(serde).serialize(null, context)).toBeNull();
  });
});

test('int32 rejects a value of the wrong length', () => {
  expect(() => int32.deserialize(Buffer.alloc(8), context)).toThrow('Invalid value length: expected 4 bytes, got 8');
});

test('json runs the validator on deserialized values', () => {
  const order = json((value) => {
    if (typeof value !== 'number') throw new TypeError('not an order');
    return value;
  });
  expect(() => order.deserialize(Buffer.from('"x"'), context)).toThrow('not an order');
});

test('a topic without serdes passes through bytes and null', () => {
  const plain = topic('plain');
  expect(plain.value.deserialize(null, context)).toBeNull();
  expect(plain.key.deserialize(Buffer.from('k'), { topic: 'plain', part: 'key' })).toEqual(Buffer.from('k'));
});

test('overriding deserialize on a copied serde disables the text fast path', () => {
  expect(textParserOf(nullable(string))?.('text')).toBe('text');
  expect(textParserOf({ ...string, deserialize: () => 'mine' })).toBeUndefined();
  expect(textParserOf(bytes)).toBeUndefined();
});

test('the producer takes the text of a text-based serde, unless a copy overrides serialize', () => {
  expect(serializeWith(json(), { a: 'ü' }, context)).toBe('{"a":"ü"}');
  expect(serializeWith(nullable(json()), [], context)).toBe('[]');
  expect(serializeWith(nullable(string), null, context)).toBeNull();
  expect(serializeWith({ ...json(), serialize: () => Buffer.of(7) }, 1, context)).toEqual(Buffer.of(7));
});

test.for([null, 1])('the string serde does not write %s', (value) => {
  expect(() => serializeWith(string, value as never, context)).toThrow(TypeError);
});
