import { expect, test } from 'vitest';
import type { Schema } from './decoding.ts';
import { encode } from './encoding.ts';
import { exampleOf } from './example.ts';

/** Returns the example, after checking that the schema accepts it. */
function validExample(format: Schema['format'], text: string, references: Schema['references'] = []): unknown {
  const schema = { id: 1, format, text, references };
  const example = exampleOf(schema);
  if ('error' in example) throw new Error(example.error);
  expect(encode({ schema, json: example.json, message: example.message })).toBeInstanceOf(Uint8Array);
  return JSON.parse(example.json);
}

const record = (name: string, fields: Record<string, unknown>) => {
  return { type: 'record', name, fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })) };
};

test('an Avro example has every field, and ends a recursion with null or an empty collection', () => {
  const order = record('Order', {
    note: ['null', 'string'],
    either: ['int', 'string'],
    tags: ['null', { type: 'map', values: 'long' }],
    state: { type: 'enum', name: 'State', symbols: ['NEW', 'PAID'] },
    hash: { type: 'fixed', name: 'Hash', size: 2 },
    at: { type: 'long', logicalType: 'timestamp-millis' },
    total: { type: 'bytes', logicalType: 'decimal', precision: 5, scale: 2 },
    items: { type: 'array', items: record('Item', { isGift: 'boolean' }) },
    parent: ['null', record('Link', { order: 'Order' })],
    children: { type: 'array', items: 'Order' },
  });
  expect(validExample('Avro', JSON.stringify(order))).toEqual({
    note: '',
    either: { int: 0 },
    tags: { map: { key: 0 } },
    state: 'NEW',
    hash: '00',
    at: expect.stringMatching(/^1970-01-01T/),
    total: '0',
    items: [{ isGift: false }],
    parent: null,
    children: [],
  });
});

test('a Protobuf example is of the first message, and has one field of each oneof', () => {
  const text = `syntax = "proto3"; package shop; import "google/protobuf/timestamp.proto";
    message Order {
      int64 order_id = 1; repeated Item items = 2; map<int32, string> notes = 3; State state = 4; Order parent = 5;
      oneof payment { string card = 6; bool cash = 7; }
      google.protobuf.Timestamp at = 8;
    }
    message Item { bytes image = 1; }
    enum State { NEW = 0; }`;
  expect(validExample('Protobuf', text)).toEqual({
    order_id: 0,
    items: [{ image: '' }],
    notes: { 0: '' },
    state: 'NEW',
    card: '',
    at: '1970-01-01T00:00:00Z',
  });
});

test('a JSON Schema example follows references, and meets simple constraints', () => {
  const properties = {
    id: { type: 'string', format: 'uuid' },
    name: { type: ['null', 'string'], minLength: 2 },
    count: { type: 'integer', exclusiveMinimum: 0 },
    state: { enum: ['new'] },
    price: { $ref: 'price.json' },
    nodes: { type: 'array', items: { $ref: '#/$defs/node' } },
    either: { anyOf: [{ type: 'boolean' }, { type: 'null' }] },
  };
  const node = { type: 'object', properties: { next: { $ref: '#/$defs/node' } } };
  const text = JSON.stringify({ type: 'object', properties, $defs: { node } });
  expect(validExample('JSON Schema', text, [{ name: 'price.json', text: '{"type":"number","minimum":5}' }])).toEqual({
    id: '00000000-0000-0000-0000-000000000000',
    name: 'xx',
    count: 1,
    state: 'new',
    price: 5,
    nodes: [{}],
    either: false,
  });
});

test('a schema whose example grows exponentially is rejected', () => {
  let type: object = record('R0', {});
  for (let level = 1; level < 30; level++) type = record(`R${level}`, { a: type, b: `R${level - 1}` });
  const example = exampleOf({ id: 1, format: 'Avro', text: JSON.stringify(type), references: [] });
  expect(example).toEqual({ error: expect.stringContaining('more than 10000 values') });
});
