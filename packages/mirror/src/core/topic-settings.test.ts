import { expect, test } from 'vitest';
import { planSettings, withheldSettings, type Settings } from './topic-settings.ts';

const settingsWith = (key: string, value: string) => ({ [key]: { value } }) as unknown as Settings;

test.each<[key: string, current: string, wanted: string, written: string | undefined, isWithheld: boolean]>([
  ['retention.ms', '1000', '900', undefined, true],
  ['retention.ms', '900', '1000', '1000', false],
  ['retention.ms', '1000', '1000', undefined, false],
  ['retention.ms', '-1', '1000', undefined, true],
  ['retention.ms', '1000', '-1', '-1', false],
  ['retention.bytes', '-2', '0', undefined, true],
  ['retention.waits.max.bytes', '1000', '0', undefined, true],
  ['retention.waits.for.groups', 'a', '', undefined, true],
  ['retention.waits.for.groups', 'a', 'b', 'a,b', true],
  ['retention.waits.for.groups', '', 'b', 'b', false],
  ['cleanup.policy', 'delete', 'compact,delete', undefined, true],
  ['cleanup.policy', 'compact', 'compact,delete', undefined, true],
  ['cleanup.policy', 'compact,delete', 'compact', 'compact', false],
  ['cleanup.policy', 'compact,delete', 'delete, compact', undefined, false],
  ['cleanup.policy', 'delete', 'compact', '', true],
  ['cleanup.policy', '', 'delete', undefined, true],
  ['delete.retention.ms', '1000', '1', '1', false],
  ['min.compaction.lag.ms', '1000', '1', '1', false],
  ['max.compaction.lag.ms', '1000', '1', '1', false],
])(
  'if %s is %j on the copy and %j on the source, the mirror writes %j',
  (key, current, wanted, written, isWithheld) => {
    const { allowed, withheld } = planSettings(settingsWith(key, current), { [key]: wanted });
    expect(allowed[key]).toBe(written);
    expect(withheld.length > 0).toBe(isWithheld);
  },
);

test('the command that adopts a value quotes unusual group IDs', () => {
  const key = 'retention.waits.for.groups';
  const [warning] = withheldSettings('orders', settingsWith(key, 'audit'), { [key]: "ada's $HOME,a=1" });
  expect(warning?.reason).toContain(String.raw`--add-config '${key}=[ada'\''s $HOME,a=1]'"`);
});

test.each([
  ['', 'compact', true],
  ['delete', 'compact,delete', true],
  ['compact', 'compact,delete', false],
])('with the policy %j instead of %j, the warning names erased keys: %s', (current, wanted, namesKeys) => {
  const [warning] = withheldSettings('orders', settingsWith('cleanup.policy', current), { 'cleanup.policy': wanted });
  expect(warning?.reason.includes('erased keys remain')).toBe(namesKeys);
});
