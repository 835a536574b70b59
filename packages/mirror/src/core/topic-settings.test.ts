import { expect, test } from 'vitest';
import {
  copiedKeys,
  differingKeys,
  finalSettings,
  gapsKey,
  overridesOf,
  planSettings,
  settingsDuringCopy,
  withheldSettings,
  type Settings,
} from './topic-settings.ts';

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

const overridden = (key: string, value: string | null) =>
  ({ [key]: { value, source: 'DYNAMIC_TOPIC_CONFIG' } }) as unknown as Settings;

test.each([
  ['retention.ms', '5', 'neither', '5'],
  ['retention.ms', null, 'the source', undefined],
  ['segment.ms', '5', 'neither', undefined],
  ['segment.ms', '5', 'the source', '5'],
  ['segment.ms', '5', 'the target', undefined],
  ['retention.waits.max.bytes', '5', 'neither', undefined],
  ['retention.waits.max.bytes', '5', 'the target', '5'],
  ['retention.waits.for.groups', 'billing,tidelog-mirror-a', 'the source', 'billing'],
  ['segment.bytes', '5', 'the source', '1048576'],
  ['segment.bytes', '2000000', 'the source', '2000000'],
  [gapsKey, 'true', 'the source', undefined],
])('if the source has %s=%s and %s overrides it, the final value is %s', (key, value, side, expected) => {
  const source = side === 'the source' ? overridden(key, value) : settingsWith(key, String(value));
  const target = side === 'the target' ? overridden(key, '9') : {};
  expect(finalSettings(source, copiedKeys, target)).toEqual({ [key]: expected });
  expect(finalSettings(source, [], target)).toEqual({});
});

test('until the cutover, the target accepts every record and keeps its timestamp', () => {
  const source = {
    ...settingsWith('message.timestamp.type', 'LogAppendTime'),
    ...settingsWith('max.message.bytes', '5'),
  };
  const unlimited = String(2n ** 63n - 1n);
  expect(settingsDuringCopy(source, copiedKeys)).toEqual({
    'message.timestamp.type': 'CreateTime',
    'message.timestamp.before.max.ms': unlimited,
    'message.timestamp.after.max.ms': unlimited,
    'max.message.bytes': String(8 * 1024 * 1024),
  });
});

test('a value that the copy lacks, and a removal, are not withheld', () => {
  const changes = { 'cleanup.policy': 'compact', 'retention.ms': null };
  expect(planSettings(settingsWith('retention.ms', '5'), changes)).toEqual({ allowed: changes, withheld: [] });
});

test.each([
  ['1', '1.0', []],
  ['lz4', 'lz4', []],
  ['1', '2', ['key']],
  ['lz4', 'zstd', ['key']],
])('the values %s and %s differ in %j', (current, wanted, keys) => {
  expect(differingKeys(settingsWith('key', current), { key: wanted })).toEqual(keys);
});

test('inherited values are not overrides', () => {
  expect(overridesOf({ ...settingsWith('a', '1'), ...overridden('b', '2') })).toEqual(overridden('b', '2'));
});
