import { expect, test } from 'vitest';
import { parseDate } from './dates.ts';

test.each(['2026-02-31', '2026-02-29T00:00Z', '2026-04-31 10:00', '2026-13-01', '2026-01-01T25:00Z', 'offset 5'])(
  '%s is not a date',
  (text) => expect(parseDate(text)).toBeNaN(),
);

test('a leap day is valid, even if its time zone puts it on another day in UTC', () => {
  expect(parseDate('2028-02-29T23:00-02:00')).toBe(Date.UTC(2028, 2, 1, 1));
});
