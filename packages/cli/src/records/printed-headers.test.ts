import { MessageHeaders } from '@tidelog/client';
import { expect, test } from 'vitest';
import { jsonLine } from './record-format.ts';

test('a record is printed with at most 10,000 headers and the number of omitted ones', () => {
  const headers = MessageHeaders.from(Array.from({ length: 10_005 }, () => ['k', null] as const));
  const line = jsonLine({ topic: 't', partition: 0, offset: 0, timestamp: 0, key: null, value: null, headers });
  const printed = (JSON.parse(line) as { headers: unknown[] }).headers;
  expect([printed.length, printed.at(-1)]).toEqual([10_001, { key: 'tidelog.omitted.headers', value: '5' }]);
});
