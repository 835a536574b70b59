import { expect, test } from 'vitest';
import { settingText } from './setting-text.ts';

test.each([
  ['retention.ms', '604800000', '7 days'],
  ['retention.ms', '-1', 'no limit'],
  ['segment.bytes', '1073741824', '1.1 GB'],
  ['flush.messages', '9223372036854775807', 'no limit'],
  ['min.insync.replicas', '2', undefined],
  ['cleanup.policy', 'delete', undefined],
  ['linger.ms', '5', undefined],
])('settingText describes %s=%s as %s', (name, value, text) => {
  expect(settingText(name, value)).toBe(text);
});
