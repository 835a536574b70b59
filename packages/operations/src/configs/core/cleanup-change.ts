/** Decides whether a configuration change makes retention or compaction remove records that a topic keeps today. */
import type { ConfigEntry, ConfigSource } from '@tidelog/client';
import { inheritedValue } from './inherited-value.ts';

/** The topic settings that decide which records are kept, each with the broker setting that is its default. */
const brokerKeys = {
  'cleanup.policy': 'log.cleanup.policy',
  'retention.ms': 'log.retention.ms',
  'retention.bytes': 'log.retention.bytes',
  'min.compaction.lag.ms': 'log.cleaner.min.compaction.lag.ms',
  'delete.retention.ms': 'log.cleaner.delete.retention.ms',
  'retention.waits.for.groups': undefined,
  'retention.waits.max.bytes': undefined,
  'remote.storage.enable': undefined,
} as const;
type CleanupKey = keyof typeof brokerKeys;
export const cleanupKeys = Object.keys(brokerKeys) as readonly CleanupKey[];

/** `{ broker: null }` is the default of all brokers. */
export type CleanupResource = { readonly topic: string } | { readonly broker: number | null };

export interface ConfigChange {
  readonly resource: CleanupResource;
  /** The new values by key. Null removes the override. */
  readonly configs: Readonly<Record<string, string | null>>;
}

/** The effective settings of a topic on one broker. */
export type CleanupEntries = Readonly<Record<string, Pick<ConfigEntry, 'value' | 'source' | 'synonyms'>>>;

/** A rule that removes more after a change than before it. */
export type StricterRule =
  | { readonly kind: 'age'; readonly retentionMs: number }
  | { readonly kind: 'size'; readonly retentionBytes: number }
  | { readonly kind: 'compaction' | 'delete-policy' | 'remote-deletion' | 'unknown' };

/** The sources that a change can write to, highest precedence first. */
const dynamicSources: readonly ConfigSource[] = [
  'DYNAMIC_TOPIC_CONFIG',
  'DYNAMIC_BROKER_CONFIG',
  'DYNAMIC_DEFAULT_BROKER_CONFIG',
];

export function affectsCleanup(change: ConfigChange): boolean {
  return cleanupKeys.some((key) => newValueOf(key, change) !== undefined);
}

export function stricterRules(entries: CleanupEntries, change: ConfigChange): StricterRule[] {
  const isUnknown = (key: CleanupKey): boolean =>
    newValueOf(key, change) !== undefined && valueAfter(key, entries, change) === null;
  if (cleanupKeys.some(isUnknown)) return [{ kind: 'unknown' }];
  const before = cleanupOf((key) => entries[key]?.value ?? '');
  const after = cleanupOf((key) => valueAfter(key, entries, change) ?? '');
  const { retentionMs, retentionBytes } = after;
  // Records that only wait for a group are already beyond the limits, so the same limits then remove more.
  const waitsLess =
    before.awaitedGroups.some((group) => !after.awaitedGroups.includes(group)) ||
    (before.awaitedGroups.length > 0 && after.maxWaitingBytes < before.maxWaitingBytes);
  const rules: StricterRule[] = [];
  // The default retention counts from a record's arrival, so even a longer explicit one can remove more.
  const endsDefault =
    entries['retention.ms']?.source === 'DEFAULT_CONFIG' && typeof newValueOf('retention.ms', change) === 'string';
  if (retentionMs < (waitsLess || endsDefault ? Infinity : before.retentionMs))
    rules.push({ kind: 'age', retentionMs });
  if (retentionBytes < (waitsLess ? Infinity : before.retentionBytes)) rules.push({ kind: 'size', retentionBytes });
  // The new limits may remove nothing today, but the user has relied on keeping these records permanently.
  if (!before.hasDeletePolicy && rules.length > 0) rules.push({ kind: 'delete-policy' });
  if (after.compactionLagMs < before.compactionLagMs || after.tombstoneMs < before.tombstoneMs) {
    rules.push({ kind: 'compaction' });
  }
  if (before.isTiered && !after.isTiered) rules.push({ kind: 'remote-deletion' });
  return rules;
}

/** A limit is infinite if it is negative, or if the cleanup policy does not apply it. */
function cleanupOf(valueOf: (key: CleanupKey) => string) {
  const listOf = (key: CleanupKey): string[] =>
    valueOf(key)
      .split(',')
      .map((item) => item.trim())
      .filter(Boolean);
  const limitOf = (key: CleanupKey, policy: 'delete' | 'compact'): number => {
    const limit = Number(valueOf(key));
    return listOf('cleanup.policy').includes(policy) && limit >= 0 ? limit : Infinity;
  };
  return {
    hasDeletePolicy: listOf('cleanup.policy').includes('delete'),
    retentionMs: limitOf('retention.ms', 'delete'),
    retentionBytes: limitOf('retention.bytes', 'delete'),
    compactionLagMs: limitOf('min.compaction.lag.ms', 'compact'),
    tombstoneMs: limitOf('delete.retention.ms', 'compact'),
    awaitedGroups: listOf('retention.waits.for.groups'),
    maxWaitingBytes: Number(valueOf('retention.waits.max.bytes')),
    isTiered: valueOf('remote.storage.enable').trim().toLowerCase() === 'true',
  };
}

function newValueOf(key: CleanupKey, { resource, configs }: ConfigChange): string | null | undefined {
  const name = 'topic' in resource ? key : brokerKeys[key];
  return name === undefined ? undefined : configs[name];
}

/** Returns null if the broker has not reported the value that would apply. */
function valueAfter(key: CleanupKey, entries: CleanupEntries, change: ConfigChange): string | null {
  const entry = entries[key];
  if (entry === undefined) return null;
  const value = newValueOf(key, change);
  const source = sourceOf(change.resource);
  const isOverridden = dynamicSources.slice(0, dynamicSources.indexOf(source)).includes(entry.source);
  if (value === undefined || isOverridden) return entry.value;
  if (value !== null) return value;
  return entry.source === source ? inheritedValue(entry, source) : entry.value;
}

function sourceOf(resource: CleanupResource): ConfigSource {
  if ('topic' in resource) return 'DYNAMIC_TOPIC_CONFIG';
  return resource.broker === null ? 'DYNAMIC_DEFAULT_BROKER_CONFIG' : 'DYNAMIC_BROKER_CONFIG';
}
