import { expect, test } from 'vitest';
import { exactDurationText, withoutUnit } from './units.ts';

test.each([
  ['retention.ms', '7d', '604800000'],
  ['retention.ms', '1h30m', '5400000'],
  ['retention.ms', '-1', '-1'],
  ['log.retention.hours', '2d', '48'],
  ['retention.bytes', '1.5GB', '1500000000'],
  ['segment.bytes', '64 MiB', '67108864'],
  ['producer_byte_rate', '10mb', '10000000'],
  ['log.min.free.space', '5%', '5%'],
  ['ssl.key.password', '7d', '7d'],
])('%s=%s becomes %s', (key, value, expected) => {
  expect(withoutUnit(key, value)).toBe(expected);
});

test.each([
  ['retention.ms', '1M', 'expected a duration'],
  ['retention.ms', '1GB', 'expected a duration'],
  ['retention.bytes', '7d', 'expected a size'],
  ['log.retention.hours', '90m', 'expected a whole number of hours'],
])('%s=%s is rejected', (key, value, message) => {
  expect(() => withoutUnit(key, value)).toThrow(message);
});

test.each([
  [0, '0 milliseconds'],
  [3, '3 milliseconds'],
  [5_400_000, '1 hour 30 minutes'],
  [259_200_001, '3 days 1 millisecond'],
])('%d ms are exactly %s', (ms, text) => {
  expect(exactDurationText(ms)).toBe(text);
});
