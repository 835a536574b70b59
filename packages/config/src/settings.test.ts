import { limitWarningRatio } from '@tidelog/base';
import { expect, expectTypeOf, test } from 'vitest';
import type { DynamicConfigs } from './config-resource.ts';
import { validateDynamicBrokerConfig } from './config-validation.ts';
import { overrideOf } from './effective-config.ts';
import { ConfigReader } from './node/config-reader.ts';
import { Settings } from './settings.ts';
import { testSettings } from './testing/index.ts';

type Texts = Readonly<Record<string, string>>;

function configsOf({ own = {}, all = {} }: { readonly own?: Texts; readonly all?: Texts }): DynamicConfigs {
  const ofBroker = new Map(Object.entries(own));
  const ofAll = new Map(Object.entries(all));
  const none = () => new Map<string, string>();
  const broker = (id: number) => (id === 1 ? ofBroker : none());
  return { broker, clusterDefault: () => ofAll, topic: none, group: none, clientMetrics: none };
}

function settingsOf(texts: Texts, heapLimitBytes = 2 ** 30): Settings {
  return new Settings(new Map([...testSettings().staticConfig, ...Object.entries(texts)]), heapLimitBytes);
}

test('the type of each setting comes from its table entry', () => {
  const { current } = testSettings();
  expectTypeOf(current['fetch.max.bytes']).toEqualTypeOf<number>();
  expectTypeOf(current['delete.topic.enable']).toEqualTypeOf<boolean>();
  expectTypeOf(current['broker.rack']).toEqualTypeOf<string | null>();
  expectTypeOf(current['log.level']).toEqualTypeOf<'debug' | 'info' | 'warn' | 'error'>();
  // @ts-expect-error The key is misspelled.
  expect(current['fetch.max.byte']).toBeUndefined();
  // @ts-expect-error The value is a number.
  const isEnabled: boolean = current['fetch.max.bytes'];
  expect(isEnabled).toBe(57_671_680);
  // @ts-expect-error The value must be a number.
  expect(() => testSettings({ 'fetch.max.bytes': true })).toThrow('Not a number');
});

test('the startup validation and the overrides of a resource have the same types', () => {
  const texts = new Map(Object.entries({ 'min.insync.replicas': ' 2 ', 'remote.storage.enable': 'TRUE' }));
  const reader = new ConfigReader(texts);
  expectTypeOf(reader.get(reader.keyFor('A', 'max.connections'))).toEqualTypeOf<number>();
  expectTypeOf(overrideOf('topic', texts, 'min.insync.replicas')).toEqualTypeOf<number | undefined>();
  const keys = ['min.insync.replicas', 'remote.storage.enable', 'retention.ms'] as const;
  expect(keys.map((key) => overrideOf('topic', texts, key))).toEqual([2, true, undefined]);
  // @ts-expect-error The key is misspelled.
  expect(() => reader.get('fetch.max.byte')).toThrow('is not a configuration key');
  // @ts-expect-error The key is a broker setting.
  expect(overrideOf('topic', texts, 'log.retention.ms')).toBeUndefined();
});

test('a choice that ignores case has the spelling of its type, and an empty optional string is unset', () => {
  const { current } = settingsOf({ 'group.consumer.migration.policy': 'DISABLED', 'broker.rack': '' });
  expect(current).toMatchObject({ 'group.consumer.migration.policy': 'disabled', 'broker.rack': null });
});

test('a per-broker value overrides the cluster-wide value, which overrides the static value', () => {
  const settings = testSettings({ 'max.connections': 1 });
  const seen: number[] = [];
  settings.onChange(() => seen.push(settings.current['max.connections']));
  settings.update(configsOf({ all: { 'max.connections': '2' } }));
  settings.update(configsOf({ all: { 'max.connections': '2' }, own: { 'max.connections': '3' } }));
  settings.update(configsOf({}));
  expect(seen).toEqual([2, 3, 1]);
});

test('the current values are replaced only when the dynamic configuration changes', () => {
  const settings = testSettings();
  const initial = settings.current;
  settings.update(configsOf({}));
  expect(settings.current).toBe(initial);
  const configs = configsOf({ own: { 'max.connections': '3' } });
  settings.update(configs);
  const changed = settings.current;
  settings.update(configs);
  expect(settings.current).toBe(changed);
  expect([initial['max.connections'], changed['max.connections']]).toEqual([2_147_483_647, 3]);
});

test('a dynamic value that is invalid or belongs to a read-only key is skipped', () => {
  const settings = testSettings({ 'max.connections': 1, 'fetch.max.bytes': 2048 });
  settings.update(configsOf({ own: { 'max.connections': 'many', 'fetch.max.bytes': '4096' } }));
  expect(settings.current).toMatchObject({ 'max.connections': 1, 'fetch.max.bytes': 2048 });
});

test("a listener's own value does not fall back to the broker's", () => {
  const settings = settingsOf({ 'max.connections': '1', 'listener.name.a.max.connections': '2' });
  settings.update(configsOf({ own: { 'listener.name.b.max.connections': '3' } }));
  expect(['A', 'B', 'C'].map((name) => settings.ofListener(name, 'max.connections'))).toEqual([2, 3, null]);
});

test('each kind of state has its own limit, which is a share of the heap unless it is set', () => {
  const settings = settingsOf({ 'max.state.bytes': 'acls:1048576, groups:5', 'max.log.segments': '7' });
  const kinds = ['acls', 'groups', 'group_members', 'log_segments', 'producer_ids'] as const;
  expect(kinds.map((kind) => settings.stateLimit(kind).max())).toEqual([1_048_576, 5, 2 ** 26, 7, 2 ** 20]);
});

test.each([
  ['producer_ids', 800_000],
  ['log_segments', 50_000],
  ['share_waiting_records', 400_000],
] as const)('with a 1 GiB heap, the default limit for %s holds %d without a warning', (kind, count) => {
  expect(count / settingsOf({}).stateLimit(kind).max()).toBeLessThan(limitWarningRatio);
});

test('a state limit follows the dynamic configuration, and the budgets that it omits keep their static values', () => {
  const settings = settingsOf({ 'max.state.bytes': 'acls:1, groups:2', 'max.producer.ids': '3' });
  const limits = (['acls', 'groups', 'producer_ids'] as const).map((kind) => settings.stateLimit(kind));
  settings.update(configsOf({ own: { 'max.state.bytes': 'acls:10', 'max.producer.ids': '30' } }));
  expect(limits.map(({ max }) => max())).toEqual([10, 2, 30]);
});

test.each([
  ['acl:1', 'expected one of groups, group_members, committed_offsets'],
  ['group.members:1', 'unknown kind "group.members" (did you mean group_members?)'],
  ['constructor:1', 'unknown kind "constructor"'],
  ['producer_ids:1', 'set max.producer.ids instead'],
  ['1048576', 'expected <kind>:<bytes>'],
  ['acls:1MB', 'expected <kind>:<bytes>'],
  ['acls:0', 'at least 1 byte'],
  ['acls:1,acls:2', 'acls is listed more than once'],
])('max.state.bytes=%s is rejected', (text, reason) => {
  expect(() => settingsOf({ 'max.state.bytes': text })).toThrow(reason);
});

test('a dynamic change of a key such as max.acls.bytes is rejected with the setting to use', () => {
  const change = () => validateDynamicBrokerConfig(new Map([['max.acls.bytes', '1']]), { clusterDefault: true });
  expect(change).toThrow('add acls:<bytes> to max.state.bytes');
});
