import { expect, test } from 'vitest';
import { settingText, typedSetting } from './setting-text.ts';

test.each([
  ['retention.ms', '604800000', '7 days'],
  ['retention.ms', '-1', 'no limit'],
  ['segment.bytes', '1073741824', '1 GiB'],
  ['flush.messages', '9223372036854775807', 'no limit'],
  ['min.insync.replicas', '2', undefined],
  ['cleanup.policy', 'delete', undefined],
  ['linger.ms', '5', '5 milliseconds'],
  ['retention.ms', '169200000', '1 day 23 hours'],
])('settingText describes %s=%s as %s', (name, value, text) => {
  expect(settingText(name, value)).toBe(text);
});

test.each([
  ['retention.ms', '3', '3', '3 milliseconds'],
  ['retention.ms', '3d', '259200000', '3 days'],
  ['retention.ms', '-1', '-1', 'No limit'],
  ['retention.ms', '', '', 'Accepts a unit, as in 30m, 12h or 7d'],
  ['retention.ms', '3GB', undefined, expect.stringMatching(/^Invalid value "3GB" .* expected a duration/)],
  ['log.roll.hours', '36', '36', '1 day 12 hours'],
  ['retention.bytes', '1MiB', '1048576', '1 MiB'],
  ['retention.ms', '3 days', '259200000', '3 days'],
  ['retention.ms', 'no limit', '-1', 'No limit'],
  ['cleanup.policy', 'compact', 'compact', ''],
])('typing %s=%s saves %s', (name, text, value, meaning) => {
  expect(typedSetting(name, text)).toEqual({ value, meaning });
});
