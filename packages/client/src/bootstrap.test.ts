import { expect, test } from 'vitest';
import { parseBrokers } from './bootstrap.ts';

test('reads addresses as people write them', () => {
  expect(parseBrokers('a:9092, b , [::1]:9094')).toEqual([
    { host: 'a', port: 9092 },
    { host: 'b', port: 9092 },
    { host: '::1', port: 9094 },
  ]);
  expect(parseBrokers(['a.example:1'])).toEqual([{ host: 'a.example', port: 1 }]);
});

test('rejects what is no address, and says how to write one', () => {
  for (const text of ['http://a:9092', 'a:b', 'a:0', 'a:70000', '::1'])
    expect(() => parseBrokers(text)).toThrow('write it as host:port');
  expect(() => parseBrokers(' , ')).toThrow('No broker to start with');
});
