import { describe, expect, test } from 'vitest';
import { bytes, double, int32, int64, json, nullable, string, textParserOf, type Serde } from './serde.ts';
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
  test("writes what Java's serializer writes, and reads it back", async () => {
    const written = await serde.serialize(value as never, context);
    expect(written?.toString('hex')).toBe(hex);
    expect(await serde.deserialize(written, context)).toEqual(value);
  });

  test('rejects a record without a value, and says how to allow it', () => {
    expect(() => serde.deserialize(null, context)).toThrow('The record has no value. Where that is allowed, wrap');
    expect(nullable(serde).deserialize(null, context)).toBeNull();
    expect(nullable(serde).serialize(null, context)).toBeNull();
  });
});

test('a number of the wrong size is rejected', () => {
  expect(() => int32.deserialize(Buffer.alloc(8), context)).toThrow('The value has 8 bytes and not 4');
});

test('json looks at values when it is told how', () => {
  const order = json((value) => {
    if (typeof value !== 'number') throw new TypeError('not an order');
    return value;
  });
  expect(() => order.deserialize(Buffer.from('"x"'), context)).toThrow('not an order');
});

test('a topic without serdes has bytes, or null', () => {
  const plain = topic('plain');
  expect(plain.value.deserialize(null, context)).toBeNull();
  expect(plain.key.deserialize(Buffer.from('k'), { topic: 'plain', part: 'key' })).toEqual(Buffer.from('k'));
});

test('who makes a serde of another one and reads in its own way is heard', () => {
  expect(textParserOf(nullable(string))?.('text')).toBe('text');
  expect(textParserOf({ ...string, deserialize: () => 'mine' })).toBeUndefined();
  expect(textParserOf(bytes)).toBeUndefined();
});
