import { expect, test } from 'vitest';
import type { Payload, RecordView } from '../api/records.ts';
import { recordLine } from './record-export.ts';

const decoded = (json: string): Payload => ({ size: 1, base64: 'AA==', decoded: { format: 'JSON Schema', json } });

const empty = { partition: 1, offset: 2, timestamp: 3, key: null, value: null, headers: [] };

test.each<[Payload | null, string]>([
  [null, '"value":null'],
  [{ size: 3, text: 'a\nb' }, '"value":"a\\nb"'],
  [decoded('{"id":\n9007199254740993}'), '"value":{"id":9007199254740993}'],
  [decoded('"a"'), '"value":"\\"a\\""'],
  [decoded('null'), '"value":"null"'],
  [decoded('1,"offset":5'), '"valueBase64":"AA=="'],
])('exports %j in the format of tidelog produce --json-lines', (value, json) => {
  expect(recordLine('t', { ...empty, value, headers: [['h', null]] })).toBe(
    `{"topic":"t","partition":1,"offset":2,"timestamp":3,"key":null,${json},"headers":[{"key":"h","value":null}]}`,
  );
});

const partial = { size: 9, text: 'a' };

test.each<Partial<RecordView>>([
  { key: partial },
  { value: partial },
  { headers: [['h', partial]] },
  { omittedHeaders: 1 },
])('marks a record with %j as truncated', (parts) =>
  expect(JSON.parse(recordLine('t', { ...empty, ...parts }))).toMatchObject({ truncated: true }),
);
