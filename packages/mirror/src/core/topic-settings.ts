/** Decides which settings a target topic has during the copy, and which it gets at the cutover. */
import { shellWord } from '@tidelog/base/shell-word';
import type { ResourceConfig } from '@tidelog/client';
import { groupPrefix } from './names.ts';
import type { Problem } from './problems.ts';

/** A topic's settings as DescribeConfigs returns them. */
export type Settings = ResourceConfig['entries'];
export type SettingValues = Record<string, string>;
/** A null value removes the setting. */
export type SettingChanges = Record<string, string | null>;

/** These settings decide which records exist, so they are copied even if they are the source's defaults. */
const alwaysCopied = [
  'message.timestamp.type',
  'message.timestamp.before.max.ms',
  'message.timestamp.after.max.ms',
  'cleanup.policy',
  'retention.ms',
  'retention.bytes',
  'delete.retention.ms',
  'min.compaction.lag.ms',
  'max.compaction.lag.ms',
  'max.message.bytes',
  'compression.type',
];
const copiedIfSet = [
  'segment.ms',
  'segment.bytes',
  'min.cleanable.dirty.ratio',
  'retention.waits.for.groups',
  'retention.waits.max.bytes',
];
export const copiedKeys: readonly string[] = [...alwaysCopied, ...copiedIfSet];

/**
 * On an existing copy, these settings get the value that retains every record that either side's value retains. The
 * compaction lags and delete.retention.ms follow the source instead, so that an erased key leaves a standby too.
 */
const retainBoth: Readonly<Record<string, (current: string, wanted: string) => string>> = {
  'retention.ms': higherLimit,
  'retention.bytes': higherLimit,
  'retention.waits.max.bytes': higherLimit,
  'retention.waits.for.groups': (current, wanted) => itemsOf(`${current},${wanted}`).join(),
  // If one side deletes and the other compacts, the result is the empty policy, which keeps all records.
  'cleanup.policy': commonItems,
};

/** Only Tidelog or recent Kafka versions have these keys. */
const uncommonKeys = new Set([
  'message.timestamp.before.max.ms',
  'message.timestamp.after.max.ms',
  'retention.waits.for.groups',
  'retention.waits.max.bytes',
]);
/** The keys that every target supports. */
export const commonKeys: readonly string[] = copiedKeys.filter((key) => !uncommonKeys.has(key));

/** Lets the mirror skip offsets in a Tidelog topic. It is never copied, and the cutover removes it. */
export const gapsKey = 'message.offset.gaps.enable';

const unlimited = '9223372036854775807';
const minMessageBytesDuringCopy = 8 * 1024 * 1024;
/** Kafka 4 rejects a lower segment.bytes. */
const minSegmentBytes = 1024 * 1024;

/** Returns the settings that a target topic gets at the cutover. */
export function finalSettings(
  source: Settings,
  supportedKeys: readonly string[],
  target: Settings = {},
): SettingValues {
  const settings: SettingValues = {};
  for (const key of copiedKeys) {
    const entry = source[key];
    if (entry === undefined || entry.value === null) continue;
    // If the source removes a retention override, its default takes that override's place.
    const isSet = isOverride(entry) || (key in retainBoth && isOverride(target[key]));
    if (alwaysCopied.includes(key) || isSet) settings[key] = entry.value;
  }
  const groups = settings['retention.waits.for.groups'];
  if (groups !== undefined) settings['retention.waits.for.groups'] = withoutMirrorGroups(groups);
  raise(settings, 'segment.bytes', minSegmentBytes);
  return pick(settings, supportedKeys);
}

/** Until the cutover, the target must accept every old record and keep its timestamp. */
export function settingsDuringCopy(
  source: Settings,
  supportedKeys: readonly string[],
  target: Settings = {},
): SettingValues {
  const settings = finalSettings(source, supportedKeys, target);
  settings['message.timestamp.type'] = 'CreateTime';
  settings['message.timestamp.before.max.ms'] = unlimited;
  settings['message.timestamp.after.max.ms'] = unlimited;
  raise(settings, 'max.message.bytes', minMessageBytesDuringCopy);
  return pick(settings, supportedKeys);
}

/**
 * Returns true if the copy must inherit retention.ms. Tidelog counts an unset retention from a record's arrival, so the
 * same value as an override would delete the records with old timestamps at once. `inherited` has the target's
 * defaults.
 */
export function inheritsRetention(source: Settings, inherited: Settings, copy: Settings): boolean {
  const wanted = retentionFromArrival(source);
  if (wanted === undefined || wanted !== retentionFromArrival(inherited)) return false;
  return higherLimit(copy['retention.ms']?.value ?? wanted, wanted) === wanted;
}

/** Only Tidelog has retention.waits.max.bytes. Kafka's default counts from the timestamps. */
function retentionFromArrival(settings: Settings): string | undefined {
  const entry = settings['retention.ms'];
  const isTidelog = 'retention.waits.max.bytes' in settings;
  return isTidelog && entry?.source === 'DEFAULT_CONFIG' ? (entry.value ?? undefined) : undefined;
}

interface SettingsPlan {
  /** The values to write. An unchanged retention setting is omitted, because an operator may just be raising it. */
  readonly allowed: SettingChanges;
  readonly withheld: WithheldSetting[];
}

interface WithheldSetting {
  readonly key: string;
  readonly wanted: string;
  readonly kept: string;
}

/** Limits the changes to an existing topic to those that do not lower its retention. */
export function planSettings(current: Settings, changes: SettingChanges): SettingsPlan {
  const plan: SettingsPlan = { allowed: {}, withheld: [] };
  for (const [key, wanted] of Object.entries(changes)) {
    const combine = retainBoth[key];
    const value = current[key]?.value ?? null;
    if (combine === undefined || value === null || wanted === null) {
      plan.allowed[key] = wanted;
      continue;
    }
    const kept = combine(value, wanted);
    if (!haveSameItems(kept, value)) plan.allowed[key] = kept;
    if (!haveSameItems(kept, wanted)) plan.withheld.push({ key, wanted, kept });
  }
  return plan;
}

/** Returns a warning for each value that the mirror does not apply, with the command that does. */
export function withheldSettings(topic: string, current: Settings, changes: SettingChanges): Problem[] {
  return planSettings(current, changes).withheld.map(({ key, wanted, kept }) => {
    const difference = `${key} is ${describeValue(kept)} for the copy and ${describeValue(wanted)} on the source`;
    const command = `tidelog configs alter --topic ${topic} --add-config ${configArgument(key, wanted)}`;
    const advice = `To adopt the source's value, which can delete records, run "${command}" on the target`;
    const lacksCompaction = key === 'cleanup.policy' && wanted.includes('compact') && !kept.includes('compact');
    const effect = lacksCompaction ? 'erased keys remain on the copy, and it' : 'the copy';
    return { subject: topic, reason: `${difference}, so ${effect} can need more disk space. ${advice}` };
  });
}

/** Returns one log line for each value that changes. */
export function describeChanges(topic: string, current: Settings, changes: SettingChanges): string[] {
  return differingKeys(current, changes).map((key) => {
    const previous = describeValue(current[key]?.value);
    return `${topic}: changed ${key} on the target from ${previous} to ${describeValue(changes[key])}`;
  });
}

/** Omits the values that a topic inherits from its broker. */
export function overridesOf(settings: Settings): Settings {
  return Object.fromEntries(Object.entries(settings).filter(([, entry]) => isOverride(entry)));
}

/** Returns the wanted keys that currently have another value. */
export function differingKeys(current: Settings, wanted: SettingChanges): string[] {
  return Object.keys(wanted).filter((key) => {
    const value = current[key]?.value;
    // Brokers format the same number differently, for example as 1 and 1.0.
    return value !== wanted[key] && Number(value) !== Number(wanted[key]);
  });
}

export function hasCleanupPolicy(settings: Settings, policy: 'compact' | 'delete'): boolean {
  const policies = settings['cleanup.policy']?.value ?? 'delete';
  return policies.includes(policy);
}

/** No mirror commits offsets on the target, so its retention would wait forever. */
function withoutMirrorGroups(list: string): string {
  return itemsOf(list)
    .filter((group) => !group.startsWith(groupPrefix))
    .join();
}

/** A negative value means no limit. */
function higherLimit(current: string, wanted: string): string {
  const limitOf = (value: string): number => (Number(value) < 0 ? Infinity : Number(value));
  return limitOf(current) > limitOf(wanted) ? current : wanted;
}

function commonItems(current: string, wanted: string): string {
  const common = itemsOf(current).filter((item) => itemsOf(wanted).includes(item));
  return common.join();
}

/** Returns the distinct items of a comma-separated list. */
function itemsOf(list: string): string[] {
  const items = list.split(',').map((item) => item.trim());
  return [...new Set(items)].filter((item) => item !== '');
}

function haveSameItems(a: string, b: string): boolean {
  return itemsOf(a).sort().join() === itemsOf(b).sort().join();
}

function isOverride(entry: Settings[string] | undefined): boolean {
  return entry?.source === 'DYNAMIC_TOPIC_CONFIG';
}

export function describeValue(value: string | null | undefined): string {
  return value === '' ? 'empty' : (value ?? 'the default');
}

/** A group ID can contain any character, so it may need quotes for the shell and brackets for `--add-config`. */
function configArgument(key: string, value: string): string {
  return shellWord(/^[\w.,-]*$/.test(value) ? `${key}=${value}` : `${key}=[${value}]`);
}

function raise(settings: SettingValues, key: string, minimum: number): void {
  if (Number(settings[key]) < minimum) settings[key] = String(minimum);
}

function pick(settings: SettingValues, keys: readonly string[]): SettingValues {
  return Object.fromEntries(Object.entries(settings).filter(([key]) => keys.includes(key)));
}
