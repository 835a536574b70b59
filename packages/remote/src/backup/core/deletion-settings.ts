/** The broker settings that decide when data is deleted. They are backed up even if they are from server.properties. */
import { autoRetentionKey, ConfigSource, topicConfigOf, type ConfigContext, type Settings } from '@tidelog/config';
import type { MetadataImage } from '@tidelog/metadata';
import type { Setting } from '../../format/checkpoint.ts';

/** The topic setting that each broker setting is the default of. */
export const topicSettingNames: ReadonlyMap<string, string> = new Map([
  ['log.cleanup.policy', 'cleanup.policy'],
  ['log.retention.ms', 'retention.ms'],
  ['log.retention.bytes', 'retention.bytes'],
  ['log.cleaner.delete.retention.ms', 'delete.retention.ms'],
  ['log.cleaner.min.compaction.lag.ms', 'min.compaction.lag.ms'],
  ['log.cleaner.max.compaction.lag.ms', 'max.compaction.lag.ms'],
]);

const offsetsRetentionKey = 'offsets.retention.minutes';
const unlimited = '-1';

/** The settings of the garbage collector. */
export const historySettingNames = ['remote.history.ms', 'remote.gc.delay.ms'] as const;

/** Resolves synonyms such as log.retention.hours. */
export function topicDeletionDefaults(context: ConfigContext): Setting[] {
  const effective = topicConfigOf(context, new Map());
  return Array.from(topicSettingNames, ([name, topicKey]) => ({ name, value: effective.get(topicKey)?.value ?? '' }));
}

/** Returns the values on one broker. The controller adds `historySettingNames`. */
export function deletionSettingsOf(settings: Settings, { configs }: MetadataImage): Setting[] {
  const context = settings.contextOf(configs);
  const isDefault = topicConfigOf(context, new Map()).get('retention.ms')?.source === ConfigSource.DEFAULT_CONFIG;
  return [
    ...topicDeletionDefaults(context),
    { name: autoRetentionKey, value: String(isDefault) },
    { name: offsetsRetentionKey, value: offsetsRetentionOf(settings) },
    { name: 'log.cleaner.enable', value: String(settings.current['log.cleaner.enable']) },
  ];
}

/** Offsets do not expire unless their retention is set. */
function offsetsRetentionOf({ staticConfig, current }: Settings): string {
  return staticConfig.has(offsetsRetentionKey) ? String(current[offsetsRetentionKey]) : unlimited;
}

/** Returns an error message if a broker setting that cannot be changed dynamically would delete more than it did. */
export function findUnsafeSetting(former: readonly Setting[], settings: Settings): string | undefined {
  const unsafe = former.find(({ name, value }) =>
    name === offsetsRetentionKey
      ? rank({ value: offsetsRetentionOf(settings) }) < rank({ value })
      : name === 'log.cleaner.enable' && settings.current[name] && value === 'false',
  );
  if (unsafe === undefined) return undefined;
  const change = unsafe.value === unlimited ? `remove ${unsafe.name}` : `set ${unsafe.name}=${unsafe.value}`;
  return `this broker's ${unsafe.name} would delete data that the old cluster kept: ${change} on all brokers`;
}

/** A value with a higher rank deletes less. */
function rank({ value }: Pick<Setting, 'value'>): number {
  return value === unlimited || value === 'false' ? Infinity : Number(value) || 0;
}

/** Returns one value per setting: the one that deletes least, or the cleanup policies that all values have. */
export function leastDeleting(values: readonly Setting[]): Setting[] {
  const ofBrokers = values.filter(({ name }) => !historySettingNames.some((one) => one === name));
  const least = (best: Setting, one: Setting): Setting => {
    if (one.name !== 'log.cleanup.policy') return rank(one) > rank(best) ? one : best;
    const common = best.value.split(',').filter((policy) => one.value.includes(policy.trim()));
    return { ...best, value: common.join() };
  };
  return Array.from(Map.groupBy(ofBrokers, ({ name }) => name).values(), (all) => all.reduce(least));
}
