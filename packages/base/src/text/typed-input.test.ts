import * as fc from 'fast-check';
import { afterEach, expect, test, vi } from 'vitest';
import { clockText, countText, exactBytesText, exactDurationText, timeText } from './format.ts';
import {
  checkedJson,
  parseByteRate,
  parseDuration,
  parseInteger,
  parseName,
  parseNumber,
  parseTime,
} from './typed-input.ts';
import { withoutUnit } from './units.ts';

afterEach(() => vi.unstubAllEnvs());

test('every parser returns the value that its formatter has printed', async () => {
  const amounts = fc
    .tuple(fc.nat(), fc.constantFrom(1, 1000, 1024, 60_000, 2 ** 20))
    .map(([count, unit]) => count * unit);
  const property = fc.property(amounts, (value) => {
    expect(parseDuration(exactDurationText(value))).toBe(value);
    expect(parseByteRate(`${exactBytesText(value)}/s`)).toBe(value);
    expect(parseInteger(countText(value))).toBe(value);
    expect(withoutUnit('retention.ms', exactDurationText(value))).toBe(String(value));
    expect(withoutUnit('producer_byte_rate', `${exactBytesText(value)}/s`)).toBe(String(value));
  });
  await fc.assert(property, { seed: 1 });
});

test.each(['UTC', 'Europe/Berlin', 'America/St_Johns', 'Asia/Kathmandu'])(
  'a time that was shown in %s is the same instant anywhere',
  (zone) => {
    const times = Array.from({ length: 100 }, (_, n) => 1e12 + n * 29_999_999_937);
    vi.stubEnv('TZ', zone);
    const texts = times.map(timeText);
    const now = Date.UTC(2026, 5, 1, 12);
    expect(parseTime(clockText(new Date(now), new Date(now)), now)).toBe(now);
    vi.stubEnv('TZ', 'America/New_York');
    expect(texts.map((text) => parseTime(text, 0))).toEqual(times);
  },
);

test('a time without a zone is local, unless the clocks skip it', () => {
  vi.stubEnv('TZ', 'Europe/Berlin');
  expect(parseTime('2026-12-24', 0)).toBe(Date.UTC(2026, 11, 23, 23));
  expect(() => parseTime('2026-03-29 02:30', 0)).toThrow('does not exist');
});

test.each<[string, (text: string) => unknown]>([
  ['20277-01-01 09:00', (text) => parseTime(text, 0)],
  ['0027-01-01 09:00', (text) => parseTime(text, 0)],
  ['2026-02-31 09:00', (text) => parseTime(text, 0)],
  ['2026-02-01 09:00 pm', (text) => parseTime(text, 0)],
  ['10MB', parseInteger],
  ['-1', parseInteger],
  ['1,5', parseNumber],
  ['1,500 GB', parseByteRate],
  ['1 0m', parseDuration],
  ['1M', parseDuration],
  ['1 month', parseDuration],
  ['orders-value ', parseName],
  ['\u200borders', parseName],
  ['{to: 1}', checkedJson],
])('%j is rejected', (text, parse) => {
  expect(() => parse(text)).toThrow(/^Expected|^The name/);
});
