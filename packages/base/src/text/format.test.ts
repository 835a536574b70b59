import { expect, test } from 'vitest';
import { agoText, clockText, countOf, durationText, exactBytesText, rateText, zoneText } from './format.ts';

test.each([
  [0, '0 bytes'],
  [1000, '1 KB'],
  [67_108_864, '64 MiB'],
  [1_048_588, '1,048,588 bytes'],
])('exactBytesText formats %d as %s', (bytes, text) => {
  expect(exactBytesText(bytes)).toBe(text);
});

test('agoText formats a time relative to now', () => {
  const texts = [0, 59, 60, 3599, 7200, 86_400, 200_000].map((seconds) => agoText(0, seconds * 1000));
  expect(texts).toEqual(['just now', '59 s ago', '1 min ago', '59 min ago', '2 h ago', '1 day ago', '2 days ago']);
});

test('countOf pluralizes the noun and groups digits', () => {
  expect([1, 2, 12_000].map((count) => countOf(count, 'topic'))).toEqual(['1 topic', '2 topics', '12,000 topics']);
});

test('durationText and rateText round to a readable precision', () => {
  expect([400, 59_999, 3_599_000, 86_400_000].map(durationText)).toEqual(['under 1 s', '59 s', '59 min', '1 day']);
  expect([0, 0.42, 9.96, 3400.4].map(rateText)).toEqual(['0', '0.4', '10', '3,400']);
});

test('clockText includes the date only if it is not today', () => {
  const now = new Date(2026, 11, 23, 14, 3, 7);
  expect(clockText(now, now)).toBe(`14:03:07 ${zoneText(now)}`);
  expect(clockText(new Date(2026, 11, 22, 9, 0, 0), now)).toBe(`2026-12-22 09:00:00 ${zoneText(now)}`);
});
