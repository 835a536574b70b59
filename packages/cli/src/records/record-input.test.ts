import { expect, test } from 'vitest';
import { recordOfLine } from './record-input.ts';

const tabs = { delimiter: '\t', separator: ',', keySeparator: ':' };
const texts = ({ key, value, headers }: ReturnType<typeof recordOfLine>) => [
  key?.toString() ?? null,
  value?.toString() ?? null,
  headers,
];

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
    'missing key separator ":" in "plain"',
  );
});
