import { MessageHeaders, type Message } from '@tidelog/client';
import { expect, test } from 'vitest';
import { formatPrinter, jsonLine, visible } from './record-format.ts';

const message: Message = {
  topic: 't',
  partition: 3,
  offset: 7,
  timestamp: 1700000000000,
  key: null,
  value: Buffer.from('grün'),
  headers: MessageHeaders.from({ a: Buffer.from([0xff]) }),
};

test("format strings use kcat's placeholders", () => {
  expect(formatPrinter('%t-%p@%o %K:%S %% %s\\n')(message)).toBe('t-3@7 -1:5 % grün\n');
  expect(() => formatPrinter('%x')).toThrow('unknown placeholder %x');
});

test('JSON output encodes binary data as base64', () => {
  expect(JSON.parse(jsonLine(message))).toEqual({
    topic: 't',
    partition: 3,
    offset: 7,
    timestamp: 1700000000000,
    key: null,
    value: 'grün',
    headers: [{ key: 'a', valueBase64: '/w==' }],
  });
});

test('terminal control characters are escaped', () => {
  expect(visible('a\u001b[2Jb\tc\n')).toBe('a\\x1b[2Jb\tc\n');
});
