import { MessageHeaders } from '@tidelog/client';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { recordOfJson } from './json-record.ts';
import { jsonLine } from './record-format.ts';

test('JSON lines are accepted in the output format of consume and in a simple handwritten form', () => {
  const printed = { topic: 't', partition: 3, offset: 9, timestamp: 5, key: null, valueBase64: '/w==' };
  expect(recordOfJson(Buffer.from(JSON.stringify({ ...printed, headers: [{ key: 'a', value: '1' }] })))).toEqual({
    key: null,
    value: Buffer.from([0xff]),
    headers: [['a', '1']],
    timestamp: 5,
  });
  const written = recordOfJson(Buffer.from('{"key":"k","value":{"amount":1},"headers":{"a":"1"}}'));
  expect(written).toEqual({ key: 'k', value: '{"amount":1}', headers: [['a', '1']] });
  expect(() => recordOfJson(Buffer.from('{"key":"k"}'))).toThrow('a JSON object with a "value" field');
  expect(() => recordOfJson(Buffer.from('hello'))).toThrow('invalid JSON: hello');
});

test('numbers in a JSON key or value keep their exact digits', () => {
  const value = '{"id":1234567890123456789,"price":1.10,"far":1e999}';
  const record = recordOfJson(Buffer.from(`{"key":9007199254740993,"value":${value},"timestamp":5}`));
  expect(record).toMatchObject({ key: '9007199254740993', value, timestamp: 5 });
});

test('a JSON line is rejected if it is truncated, or lacks the partition to keep', () => {
  expect(() => recordOfJson(Buffer.from('{"truncated":true,"value":"a"}'))).toThrow('a truncated record');
  expect(() => recordOfJson(Buffer.from('{"value":"a"}'), { keepPartition: true })).toThrow('"partition" field');
});

test('a generated record returns equal from the JSON line that consume prints', async () => {
  const text = fc.string({ unit: 'binary' });
  const bytes = fc.option(fc.oneof(fc.uint8Array(), text).map((data) => Buffer.from(data)));
  const records = fc.record({
    partition: fc.nat(),
    timestamp: fc.maxSafeNat(),
    key: bytes,
    value: bytes,
    headers: fc.array(fc.tuple(text, bytes), { maxLength: 3 }),
  });
  const asBytes = (part: unknown): Buffer | null => (part === null ? null : Buffer.from(part as string));
  const property = fc.property(records, (record) => {
    const line = jsonLine({ ...record, topic: 't', offset: 1, headers: MessageHeaders.from(record.headers) });
    const { key, value, headers, ...rest } = recordOfJson(Buffer.from(line), { keepPartition: true });
    const pairs = (headers as [string, unknown][]).map(([name, header]) => [name, asBytes(header)]);
    expect({ ...rest, key: asBytes(key), value: asBytes(value), headers: pairs }).toEqual({ ...record });
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

test('a record with more headers than consume prints is not copied without them', () => {
  const headers = MessageHeaders.from(Array.from({ length: 10_001 }, () => ['a', 'b'] as const));
  const line = jsonLine({ topic: 't', partition: 0, offset: 0, timestamp: 0, key: null, value: null, headers });
  expect(() => recordOfJson(Buffer.from(line))).toThrow('a truncated record');
});

test('a number in a header keeps its digits', () => {
  const { headers } = recordOfJson(Buffer.from('{"value":"v","headers":{"id":9007199254740993}}'));
  expect(headers).toEqual([['id', '9007199254740993']]);
});

test.for([
  ['{"Key":"a","value":"b"}', 'unknown field "Key"'],
  ['{"value":"b","headers":[{"name":"a","value":"b"}]}', 'unknown field "name"'],
  ['{"value":"b","headers":"a=b"}', 'invalid "headers"'],
  ['{"value":"b","headers":[{"keyBase64":"/w=="}]}', 'name is not UTF-8'],
  ['{"value":"b","timestamp":"2026-01-01"}', 'invalid "timestamp"'],
  ['{"value":"a","valueBase64":"YQ=="}', 'found both'],
  ['{"valueBase64":"not base64!"}', 'not valid base64'],
  ['{"valueBase64":"YQ==YQ=="}', 'not valid base64'],
  [String.raw`{"value":"\ud800"}`, 'surrogate'],
  ['{"value":"caf\xe9"}', 'save the file as UTF-8'],
] as const)('%s is rejected', ([line, message]) => {
  expect(() => recordOfJson(Buffer.from(line, 'latin1'))).toThrow(message);
});
