/**
 * Validates complete configurations: all keys are known, all values are valid, and the values are consistent with each
 * other. Each function returns the parsed values, or throws a ConfigError for the first problem.
 */
import { must } from '@tidelog/base';
import type { ConfigDefinition, ConfigValue } from './config-definition.ts';
import type { ConfigTexts } from './config-resource.ts';
import {
  brokerDefinition,
  configDefinitions,
  isListenerKey,
  type BrokerSettings,
  type ConfigTable,
} from './config-tables.ts';
import { ConfigError, defaultValue, parseConfigValue } from './config-value.ts';
import { ignoredKey } from './ignored-keys.ts';
import { limitsByAddress, overridesKey } from './limits-by-address.ts';
import { hintFor } from './suggestions.ts';
import { budgetKeyError } from './state-limits.ts';

export type ConfigValues = ReadonlyMap<string, ConfigValue>;

/** Every retention check fetches the offsets of each listed group for all partitions of the topic. */
const maxAwaitedGroups = 100;
const awaitedGroupsKey = 'retention.waits.for.groups';

/** Validates the configuration overrides of a topic. */
export function validateTopicConfig(texts: ReadonlyMap<string, string>): ConfigValues {
  const values = parseAll(configDefinitions.topic, texts, 'topic');
  const minLag = numberOr(configDefinitions.topic, values, 'min.compaction.lag.ms');
  const maxLag = numberOr(configDefinitions.topic, values, 'max.compaction.lag.ms');
  if (minLag > maxLag) {
    throw new ConfigError(
      'max.compaction.lag.ms',
      `conflict topic config setting min.compaction.lag.ms (${minLag}) > max.compaction.lag.ms (${maxLag})`,
    );
  }
  const groups = values.get(awaitedGroupsKey);
  if (Array.isArray(groups) && groups.length > maxAwaitedGroups) {
    const detail = `${awaitedGroupsKey} lists ${groups.length} groups; the maximum is ${maxAwaitedGroups}`;
    throw new ConfigError(awaitedGroupsKey, detail);
  }
  return values;
}

/** The listener settings that can change dynamically. SASL settings are read only at startup. */
const dynamicListenerKeys = /^listener\.name\.[^.]+\.(ssl\..+|max\.connection(s|s\.per\.ip|\.creation\.rate))$/;

/**
 * Validates the dynamic configuration of one broker, or of all brokers if `clusterDefault` is true. `below` holds the
 * lower-precedence values that apply to keys that are not in `texts`. Entries that are unchanged from `stored` are
 * skipped, so that a value that an earlier version accepted does not block changes to other keys.
 */
export function validateDynamicBrokerConfig(
  texts: ReadonlyMap<string, string>,
  options: { readonly clusterDefault: boolean; readonly below?: ConfigTexts; readonly stored?: ConfigTexts },
): ConfigValues {
  const out = new Map<string, ConfigValue>();
  for (const [name, text] of texts) {
    if (options.stored?.get(name) === text) continue;
    const definition = brokerDefinition(name);
    if (definition === undefined) throw unknownKey(configDefinitions.broker, name, 'broker');
    if (definition.update === 'read-only' || (isListenerKey(name) && !dynamicListenerKeys.test(name))) {
      const synonym = dynamicSynonymOf(name);
      const advice = synonym === undefined ? 'restart the broker with it' : `set ${synonym}`;
      throw new ConfigError(name, `Cannot update these configs dynamically: ${name}; ${advice} instead`);
    }
    if (name.startsWith('ssl.')) {
      throw new ConfigError(
        name,
        `${name} can only be changed for one listener at a time: listener.name.<name>.${name}`,
      );
    }
    if (options.clusterDefault && (definition.update === 'per-broker' || isListenerKey(name))) {
      throw new ConfigError(name, `Cannot update per-broker configs for all brokers: ${name}; specify a broker ID`);
    }
    if (name === overridesKey) limitsByAddress(text);
    out.set(name, enforcedValue(definition, text));
    if (name === 'socket.request.max.bytes' && Number(text) < minDynamicRequestBytes) {
      throw new ConfigError(name, `${name} is ${text}, but a dynamic value must be at least ${minDynamicRequestBytes}`);
    }
  }
  if (texts.has(perAddressKey) || texts.has(overridesKey)) rejectLockOut(new Map([...(options.below ?? []), ...texts]));
  return out;
}

/** A lower limit could reject the requests between nodes, and the request that reverts the change. */
const minDynamicRequestBytes = 1024 * 1024;
const perAddressKey = 'max.connections.per.ip';

/** Rejects limits that would block all connections, including the one needed to revert the change. */
function rejectLockOut(texts: ReadonlyMap<string, string>): void {
  if (Number(texts.get(perAddressKey)) !== 0 || limitsByAddress(texts.get(overridesKey) ?? '').size > 0) return;
  throw new ConfigError(perAddressKey, `${perAddressKey} can be 0 only if ${overridesKey} is set`);
}

/** Validates the configuration of a group. If `broker` is given, also checks its min and max limits. */
export function validateGroupConfig(texts: ReadonlyMap<string, string>, broker?: BrokerSettings): ConfigValues {
  const values = parseAll(configDefinitions.group, texts, 'group');
  for (const kind of ['consumer', 'share', 'streams']) {
    const session = numberOr(configDefinitions.group, values, `${kind}.session.timeout.ms`);
    const heartbeat = numberOr(configDefinitions.group, values, `${kind}.heartbeat.interval.ms`);
    if (session <= heartbeat) {
      const key = `${kind}.session.timeout.ms`;
      throw new ConfigError(key, `${key} must be greater than ${kind}.heartbeat.interval.ms`);
    }
  }
  const deadLetterKey = 'errors.deadletterqueue.topic.name';
  if (texts.get(deadLetterKey)?.trim().startsWith('__') === true) {
    throw new ConfigError(deadLetterKey, `${deadLetterKey} must not start with __, which marks internal topics`);
  }
  if (broker !== undefined) for (const [name, value] of values) withinBounds(broker, name, value);
  return values;
}

export function validateClientMetricsConfig(texts: ReadonlyMap<string, string>): ConfigValues {
  const values = parseAll(configDefinitions.clientMetrics, texts, 'client metrics');
  const interval = values.get('interval.ms');
  if (typeof interval === 'number' && (interval < 100 || interval > 3_600_000)) {
    throw new ConfigError(
      'interval.ms',
      `Invalid value ${interval} for configuration interval.ms: must be between 100 and 3600000`,
    );
  }
  return values;
}

function parseAll(table: ConfigTable, texts: ReadonlyMap<string, string>, kind: string): Map<string, ConfigValue> {
  const out = new Map<string, ConfigValue>();
  for (const [name, text] of texts) {
    const definition = table.get(name);
    if (definition === undefined) throw unknownKey(table, name, kind);
    out.set(name, enforcedValue(definition, text));
  }
  return out;
}

/** Parses a value. If the setting is a policy or limit that Tidelog does not enforce, only its default is accepted. */
function enforcedValue(definition: ConfigDefinition, text: string): ConfigValue {
  const { name } = definition;
  const ignored = ignoredKey(name);
  if (ignored?.protects === true && text !== definition.default) {
    throw new ConfigError(name, `${name} cannot be set: ${ignored.why}`);
  }
  return parseConfigValue(definition, text);
}

function unknownKey(table: ConfigTable, name: string, kind: string): ConfigError {
  const unknown = `Unknown ${kind} config name: ${name}`;
  return new ConfigError(name, budgetKeyError(name) ?? unknown + hintFor(name, table.keys()));
}

function numberOr(table: ConfigTable, values: ConfigValues, name: string): number {
  return Number(values.get(name) ?? defaultValue(must(table.get(name), name)));
}

/** Checks that a group key such as `consumer.x` is between `group.consumer.min.x` and `group.consumer.max.x`. */
function withinBounds(broker: Readonly<Record<string, ConfigValue>>, name: string, value: ConfigValue): void {
  const [kind = '', ...rest] = name.split('.');
  for (const side of ['min', 'max'] as const) {
    const key = `group.${kind}.${side}.${rest.join('.')}`;
    const bound = broker[key];
    if (typeof bound !== 'number' || typeof value !== 'number') continue;
    if (side === 'min' && value < bound) {
      throw new ConfigError(name, `${name} must be greater than or equal to ${key} (${bound})`);
    }
    if (side === 'max' && value > bound) {
      throw new ConfigError(name, `${name} must be less than or equal to ${key} (${bound})`);
    }
  }
}

/** Returns the dynamic broker key that overrides `name`, such as `log.retention.ms` for `log.retention.hours`. */
function dynamicSynonymOf(name: string): string | undefined {
  return [...configDefinitions.topic.values()]
    .find(({ synonyms }) => synonyms.some((synonym) => synonym.name === name))
    ?.synonyms.find((synonym) => brokerDefinition(synonym.name)?.update !== 'read-only')?.name;
}
