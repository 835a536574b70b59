import { expect, test } from 'vitest';
import { parseBrokers } from './bootstrap.ts';

test('parses host, host:port and IPv6 bootstrap addresses', () => {
  expect(parseBrokers('a:9092, b , [::1]:9094')).toEqual([
    { host: 'a', port: 9092 },
    { host: 'b', port: 9092 },
    { host: '::1', port: 9094 },
  ]);
  expect(parseBrokers(['a.example:1'])).toEqual([{ host: 'a.example', port: 1 }]);
});

test('rejects an invalid address and shows the expected format', () => {
  for (const text of ['http://a:9092', 'a:b', 'a:0', 'a:70000', '::1'])
    expect(() => parseBrokers(text)).toThrow('expected host:port');
  expect(() => parseBrokers(' , ')).toThrow('No bootstrap brokers');
});
