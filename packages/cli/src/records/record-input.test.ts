import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { linesOf, recordOfJson, recordOfLine } from './record-input.ts';

const tabs = { delimiter: '\t', separator: ',', keySeparator: ':' };
const texts = ({ key, value, headers }: ReturnType<typeof recordOfLine>) => [
  key?.toString() ?? null,
  value?.toString() ?? null,
  headers,
];

test('lines are split correctly at any chunk boundary and keep their raw bytes', async () => {
  const all = Buffer.from('one\ntwo\r\n\nfour \xff', 'latin1');
  for (const size of [1, 3, 100]) {
    const pieces = Array.from({ length: Math.ceil(all.length / size) }, (_, i) =>
      all.subarray(i * size, (i + 1) * size),
    );
    const lines: string[] = [];
    for await (const line of linesOf(Readable.from(pieces))) lines.push(line.toString('latin1'));
    expect(lines).toEqual(['one', 'two', '', 'four \xff']);
  }
});

test('a line is parsed into headers, key and value, as in kafka-console-producer', () => {
  const format = { keySeparator: '=>', headers: tabs, nullMarker: 'NULL' };
  const line = recordOfLine(Buffer.from('a:1,b:NULL\tk=>v=>w'), format);
  expect(texts(line)).toEqual([
    'k',
    'v=>w',
    [
      ['a', '1'],
      ['b', null],
    ],
  ]);
  expect(texts(recordOfLine(Buffer.from('NULL\tNULL=>NULL'), format))).toEqual([null, null, []]);
  expect(texts(recordOfLine(Buffer.from('plain'), {}))).toEqual([null, 'plain', undefined]);
  expect(() => recordOfLine(Buffer.from('plain'), { keySeparator: ':' })).toThrow(
    'missing key separator ":" in line "plain"',
  );
});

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
  expect(() => recordOfJson(Buffer.from('hello'))).toThrow('invalid JSON in line: hello');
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
