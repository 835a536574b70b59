/** Decides which settings a target topic has during the copy, and which it gets at the cutover. */
import type { ResourceConfig } from '@tidelog/client';
import { groupPrefix } from './names.ts';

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
export function finalSettings(source: Settings, supportedKeys: readonly string[]): SettingValues {
  const settings: SettingValues = {};
  for (const key of copiedKeys) {
    const entry = source[key];
    if (entry === undefined || entry.value === null) continue;
    if (alwaysCopied.includes(key) || entry.source === 'DYNAMIC_TOPIC_CONFIG') settings[key] = entry.value;
  }
  const groups = settings['retention.waits.for.groups'];
  if (groups !== undefined) settings['retention.waits.for.groups'] = withoutMirrorGroups(groups);
  raise(settings, 'segment.bytes', minSegmentBytes);
  return pick(settings, supportedKeys);
}

/** Until the cutover, the target must accept every old record and keep its timestamp. */
export function settingsDuringCopy(source: Settings, supportedKeys: readonly string[]): SettingValues {
  const settings = finalSettings(source, supportedKeys);
  settings['message.timestamp.type'] = 'CreateTime';
  settings['message.timestamp.before.max.ms'] = unlimited;
  settings['message.timestamp.after.max.ms'] = unlimited;
  raise(settings, 'max.message.bytes', minMessageBytesDuringCopy);
  return pick(settings, supportedKeys);
}

/** Returns the wanted keys that currently have another value. */
export function differingKeys(current: Settings, wanted: SettingValues): string[] {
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
  const groups = list.split(',').map((group) => group.trim());
  return groups.filter((group) => !group.startsWith(groupPrefix)).join();
}

function raise(settings: SettingValues, key: string, minimum: number): void {
  if (Number(settings[key]) < minimum) settings[key] = String(minimum);
}

function pick(settings: SettingValues, keys: readonly string[]): SettingValues {
  return Object.fromEntries(Object.entries(settings).filter(([key]) => keys.includes(key)));
}
