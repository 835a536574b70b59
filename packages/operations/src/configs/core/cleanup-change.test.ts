import type { ConfigSource } from '@tidelog/client';
import { expect, test } from 'vitest';
import { affectsCleanup, stricterRules, type CleanupEntries, type CleanupResource } from './cleanup-change.ts';

const hourMs = 3_600_000;
const topic = { topic: 'orders' };
const defaults = {
  'cleanup.policy': 'delete',
  'retention.ms': String(168 * hourMs),
  'retention.bytes': '-1',
  'min.compaction.lag.ms': '0',
  'delete.retention.ms': '86400000',
  'retention.waits.for.groups': '',
  'retention.waits.max.bytes': '1000',
  'remote.storage.enable': 'false',
};

function entriesWith(overrides: Record<string, string>, source: ConfigSource = 'DYNAMIC_TOPIC_CONFIG'): CleanupEntries {
  const entries = Object.entries(defaults).map(([name, value]) => {
    const inherited = name === 'retention.ms' ? { name: 'log.retention.hours', value: '168' } : { name, value };
    const own = name in overrides ? [{ name, value: overrides[name], source }] : [];
    const synonyms = [...own, { ...inherited, source: 'DEFAULT_CONFIG' }];
    return [name, { value: overrides[name] ?? value, source: synonyms[0]?.source, synonyms }];
  });
  return Object.fromEntries(entries) as CleanupEntries;
}

const week = { kind: 'age', retentionMs: 168 * hourMs };
const compacted = { 'cleanup.policy': 'compact' };
const waiting = { 'retention.waits.for.groups': 'billing' };

test.each<[Record<string, string>, Record<string, string | null>, object[]]>([
  [{}, { 'retention.ms': '3' }, [{ kind: 'age', retentionMs: 3 }]],
  [{}, { 'retention.ms': String(168 * hourMs) }, [week]],
  [{ 'retention.ms': '3' }, { 'retention.ms': String(168 * hourMs) }, []],
  [{}, { 'retention.ms': '-1' }, []],
  [{}, { 'retention.ms': null }, []],
  [{}, { 'retention.bytes': '0' }, [{ kind: 'size', retentionBytes: 0 }]],
  [{ 'retention.ms': '3' }, { 'retention.ms': null }, []],
  [{ 'retention.ms': '-1' }, { 'retention.ms': null }, [week]],
  [{}, { 'cleanup.policy': 'delete, compact' }, [{ kind: 'compaction' }]],
  [{}, { 'cleanup.policy': '', 'retention.ms': '3' }, []],
  [compacted, { 'retention.ms': '3' }, []],
  [compacted, { 'cleanup.policy': null }, [week, { kind: 'delete-policy' }]],
  [compacted, { 'cleanup.policy': 'delete', 'retention.ms': '-1' }, []],
  [compacted, { 'delete.retention.ms': '1' }, [{ kind: 'compaction' }]],
  [{ ...compacted, 'min.compaction.lag.ms': '9' }, { 'min.compaction.lag.ms': '8' }, [{ kind: 'compaction' }]],
  [{}, { 'retention.waits.max.bytes': '1' }, []],
  [waiting, { 'retention.waits.for.groups': null }, [week]],
  [waiting, { 'retention.waits.for.groups': 'billing,audit' }, []],
  [waiting, { 'retention.waits.max.bytes': '1' }, [week]],
  [{ 'remote.storage.enable': 'true' }, { 'remote.storage.enable': 'false' }, [{ kind: 'remote-deletion' }]],
])('with the overrides %j, the topic change %j has the stricter rules %j', (overrides, configs, rules) => {
  expect(stricterRules(entriesWith(overrides), { resource: topic, configs })).toEqual(rules);
});

test.each<[CleanupResource, string | null, ConfigSource, number]>([
  [{ broker: 1 }, '3', 'DYNAMIC_TOPIC_CONFIG', 0],
  [{ broker: 1 }, '3', 'DYNAMIC_DEFAULT_BROKER_CONFIG', 1],
  [{ broker: 1 }, null, 'DYNAMIC_BROKER_CONFIG', 1],
  [{ broker: 1 }, null, 'DYNAMIC_DEFAULT_BROKER_CONFIG', 0],
  [{ broker: null }, '3', 'DYNAMIC_BROKER_CONFIG', 0],
  [{ broker: null }, '3', 'STATIC_BROKER_CONFIG', 1],
  [{ broker: null }, null, 'DYNAMIC_DEFAULT_BROKER_CONFIG', 1],
])('on %j, log.retention.ms=%s and no limit in %s give %d stricter rules', (resource, value, source, count) => {
  const entries = entriesWith({ 'retention.ms': '-1' }, source);
  expect(stricterRules(entries, { resource, configs: { 'log.retention.ms': value } })).toHaveLength(count);
});

test('the effect of a removed override is unknown if the broker reports no inherited value', () => {
  const own = { name: 'retention.ms', value: '-1', source: 'DYNAMIC_TOPIC_CONFIG' } as const;
  const entries = { ...entriesWith({}), 'retention.ms': { ...own, synonyms: [own] } };
  expect(stricterRules(entries, { resource: topic, configs: { 'retention.ms': null } })).toEqual([{ kind: 'unknown' }]);
});

test.each([
  [topic, 'retention.ms', true],
  [topic, 'segment.ms', false],
  [{ broker: 1 }, 'log.retention.ms', true],
])('on %j, removing %s affects the cleanup: %s', (resource, key, isAffected) => {
  expect(affectsCleanup({ resource, configs: { [key]: null } })).toBe(isAffected);
});

test('a setting that the broker lacks matters only if it is changed', () => {
  const { 'remote.storage.enable': _, ...entries } = entriesWith({});
  expect(stricterRules(entries, { resource: topic, configs: { 'retention.ms': '-1' } })).toEqual([]);
  expect(stricterRules(entries, { resource: topic, configs: { 'remote.storage.enable': 'false' } })).toEqual([
    { kind: 'unknown' },
  ]);
});
