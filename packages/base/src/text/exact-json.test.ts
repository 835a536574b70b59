import { expect, test } from 'vitest';
import { parseJsonAsWritten } from './exact-json.ts';

const numbers = [
  '0',
  '-0',
  '1.5',
  '1.50',
  '12.0',
  '1e3',
  '1E+21',
  '0.0000001',
  '9007199254740993',
  '1'.padEnd(18, '0'),
];

test.for(numbers)('%s keeps its spelling in every position', (number) => {
  for (const form of ['#', ' # ', '[#]', '[1,\n#\t,2]', '{"a" : # }', '{"at":"12:05,1]","b":[{"c":#}]}']) {
    const text = form.replace('#', number);
    expect(JSON.stringify(parseJsonAsWritten(text))).toBe(text.replaceAll(/\s/g, ''));
  }
});

test('only a safe number in its usual spelling is a number', () => {
  const parsed = parseJsonAsWritten(`[${numbers.join()}]`) as unknown[];
  expect(parsed.filter((value) => typeof value === 'number')).toEqual([0, 1.5]);
});
