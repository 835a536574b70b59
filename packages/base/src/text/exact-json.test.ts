import { expect, test } from 'vitest';
import { SeededRandom } from '../world/random.ts';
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

test('generated numbers keep their spelling', () => {
  const random = new SeededRandom(1);
  const digits = (count: number): string => Array.from({ length: count }, () => '000012599'[random.below(9)]).join('');
  const sometimes = (text: string): string => (random.below(2) === 0 ? text : '');
  for (let i = 0; i < 20_000; i++) {
    const whole = random.below(3) === 0 ? '0' : `9${digits(random.below(18))}`;
    const fraction = sometimes(`.${digits(1 + random.below(18))}`);
    const text = `[${sometimes('-')}${whole}${fraction}${sometimes(sometimes('e-2'))}]`;
    expect(JSON.stringify(parseJsonAsWritten(text))).toBe(text);
  }
});

test('only a safe number in its usual spelling is a number', () => {
  const parsed = parseJsonAsWritten(`[${numbers.join()}]`) as unknown[];
  expect(parsed.filter((value) => typeof value === 'number')).toEqual([0, 1.5]);
});
