import { parseDate } from '@tidelog/base/typed-input';
import { expect, onTestFinished, test, vi } from 'vitest';
import { confirmTime } from './dates.ts';

test.each(['2026-02-31', '2026-02-29T00:00Z', '2026-04-31 10:00', '2026-13-01', '2026-01-01T25:00Z', 'offset 5'])(
  '%s is not a date',
  (text) => expect(parseDate(text)).toBeNaN(),
);

test('a leap day is valid, even if its time zone puts it on another day in UTC', () => {
  expect(parseDate('2028-02-29T23:00-02:00')).toBe(Date.UTC(2028, 2, 1, 1));
});

function inZone(zone: string): void {
  vi.stubEnv('TZ', zone);
  onTestFinished(() => void vi.unstubAllEnvs());
}

test.for([
  ['Asia/Tokyo', '2026-12-24T18:00', '2026-12-24T18:00+09:00 for local time, or 2026-12-24T18:00Z for UTC'],
  ['America/St_Johns', '2026-12-24 18:00:01.5', '2026-12-24T18:00:01.5-03:30 for local time'],
  ['Europe/London', '2026-07-01', '2026-07-01T00:00+01:00 for local time, or 2026-07-01T00:00Z for UTC'],
] as const)('in %s, a change rejects %s and shows both spellings', ([zone, text, message]) => {
  inZone(zone);
  expect(() => confirmTime('--at', text, 'changes')).toThrow(message);
});

test.for([
  ['UTC', '2026-12-24T18:00', 'changes', '2026-12-24T18:00:00.000Z'],
  ['Asia/Tokyo', '2026-12-24T18:00+01:00', 'changes', '2026-12-24T17:00:00.000Z'],
  ['Asia/Tokyo', '2026-12-24T18:00', 'reads', '2026-12-24T09:00:00.000Z'],
] as const)('in %s, the instant of %s is printed by a command that %s', ([zone, text, use, instant]) => {
  inZone(zone);
  using printed = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  confirmTime('--at', text, use);
  expect(printed.mock.calls).toEqual([[`--at ${text} is ${instant}.`]]);
});
