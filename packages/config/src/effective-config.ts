/**
 * Resolves the effective configuration of a resource, with the sources and synonyms that DescribeConfigs reports.
 *
 * The resource's own value has the highest precedence. Next come its broker-level synonyms in order, each looked up in
 * the per-broker dynamic configuration, the cluster-wide dynamic configuration and server.properties. Defaults come
 * last.
 */
import { must } from '@tidelog/base';
import type { ConfigDefinition, ConfigSynonym } from './config-definition.ts';
import type { ConfigTexts, DynamicConfigs } from './config-resource.ts';
import {
  brokerDefinition,
  configDefinitions,
  isListenerKey,
  valuesOf,
  type ConfigTable,
  type GroupConfigValues,
  type TopicConfigValues,
  type ValuesByTable,
} from './config-tables.ts';
import { ConfigError, formatConfigValue, parseConfigValue, parsedOrDefault } from './config-value.ts';

/** Kafka's protocol codes for the source of a value. */
export const ConfigSource = {
  UNKNOWN: 0,
  DYNAMIC_TOPIC_CONFIG: 1,
  DYNAMIC_BROKER_CONFIG: 2,
  DYNAMIC_DEFAULT_BROKER_CONFIG: 3,
  STATIC_BROKER_CONFIG: 4,
  DEFAULT_CONFIG: 5,
  DYNAMIC_BROKER_LOGGER_CONFIG: 6,
  DYNAMIC_CLIENT_METRICS_CONFIG: 7,
  DYNAMIC_GROUP_CONFIG: 8,
} as const;
export type ConfigSource = (typeof ConfigSource)[keyof typeof ConfigSource];

interface ConfigSynonymValue {
  readonly name: string;
  readonly value: string | null;
  readonly source: ConfigSource;
}

export interface EffectiveConfig {
  readonly definition: ConfigDefinition;
  /** The value as text. The caller must redact it if the definition is sensitive. */
  readonly value: string | null;
  readonly source: ConfigSource;
  /** All candidate values in order of precedence. The first one is in effect. */
  readonly synonyms: readonly ConfigSynonymValue[];
}

export type EffectiveConfigs = ReadonlyMap<string, EffectiveConfig>;

/** The inputs for resolving configuration on one broker. */
export interface ConfigContext {
  readonly configs: DynamicConfigs;
  /** -1 for a controller or a tool, to which per-broker configuration does not apply. */
  readonly brokerId: number;
  /** The unparsed settings from server.properties, the environment and the command line. */
  readonly staticConfig: ReadonlyMap<string, string>;
}

export function effectiveTopicConfig(context: ConfigContext, topic: string): EffectiveConfigs {
  return topicConfigOf(context, context.configs.topic(topic));
}

/** Returns the effective configuration of a topic with the given overrides. The topic does not have to exist. */
export function topicConfigOf(context: ConfigContext, texts: ConfigTexts): EffectiveConfigs {
  const configs = effectiveOf(configDefinitions.topic, { texts, source: ConfigSource.DYNAMIC_TOPIC_CONFIG }, context);
  const retention = must(configs.get('retention.ms'));
  const isRestoredDefault =
    retention.source === ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG &&
    overrideOf('broker', context.configs.clusterDefault(), autoRetentionKey) === true;
  if (retention.source !== ConfigSource.DEFAULT_CONFIG && !isRestoredDefault) return configs;
  // A dead letter can be the only copy of its record, so only an explicit retention deletes it.
  const value = overrideOf('topic', texts, 'errors.deadletterqueue.group.enable') === true ? '-1' : retention.value;
  return configs.set('retention.ms', { ...retention, value, source: ConfigSource.DEFAULT_CONFIG });
}

/** Marks a cluster-wide log.retention.ms that a restore has stored, and that no operator has set. */
export const autoRetentionKey = 'log.retention.auto.enable';

/**
 * Parses the result of `effectiveTopicConfig`. An invalid value, which a controller of a different version may have
 * accepted, is replaced by the default.
 */
export function topicConfigValues(effective: EffectiveConfigs): TopicConfigValues {
  return valuesOf('topic', (definition) => parsedOrDefault(definition, effective.get(definition.name)?.value));
}

/**
 * Parses one key of a resource's own dynamic configuration, or returns undefined if the resource does not set it. An
 * invalid value is replaced by the default. Unlike resolving all keys, this is cheap enough to do for each partition.
 */
export function overrideOf<Table extends keyof ValuesByTable, Key extends keyof ValuesByTable[Table] & string>(
  table: Table,
  texts: ConfigTexts | undefined,
  key: Key,
): ValuesByTable[Table][Key] | undefined {
  const text = texts?.get(key);
  if (text === undefined) return undefined;
  return parsedOrDefault(must(configDefinitions[table].get(key), key), text) as ValuesByTable[Table][Key];
}

export function effectiveGroupConfig(context: ConfigContext, groupId: string): EffectiveConfigs {
  const texts = context.configs.group(groupId);
  return effectiveOf(configDefinitions.group, { texts, source: ConfigSource.DYNAMIC_GROUP_CONFIG }, context);
}

/**
 * Returns the parsed configuration of a group. An invalid value is replaced by the default. This takes tens of
 * microseconds, so keep the result until the dynamic configuration changes.
 */
export function groupConfigValues(context: ConfigContext, groupId: string): GroupConfigValues {
  const effective = effectiveGroupConfig(context, groupId);
  return valuesOf('group', (definition) => parsedOrDefault(definition, effective.get(definition.name)?.value));
}

export function effectiveClientMetricsConfig(context: ConfigContext, subscription: string): EffectiveConfigs {
  const texts = context.configs.clientMetrics(subscription);
  const source = ConfigSource.DYNAMIC_CLIENT_METRICS_CONFIG;
  return effectiveOf(configDefinitions.clientMetrics, { texts, source }, context);
}

/** The last result for each static configuration. Resolving the hundreds of broker keys takes about a millisecond. */
const lastBrokerConfigs = new WeakMap<
  object,
  { readonly layers: readonly Layer[]; readonly result: EffectiveConfigs }
>();

/** Returns the effective values of all broker keys, plus any listener-prefixed keys that are set. */
export function effectiveBrokerConfig(context: ConfigContext): EffectiveConfigs {
  const layers = brokerLayers(context);
  const last = lastBrokerConfigs.get(context.staticConfig);
  if (last?.layers.length === layers.length && last.layers.every(({ texts }, i) => texts === layers[i]?.texts))
    return last.result;
  const result = resolveBrokerConfig(layers);
  lastBrokerConfigs.set(context.staticConfig, { layers, result });
  return result;
}

function resolveBrokerConfig(layers: readonly Layer[]): EffectiveConfigs {
  const out = new Map<string, EffectiveConfig>();
  const add = (definition: ConfigDefinition): void => {
    const synonyms = [...valuesIn(layers, definition.name)];
    if (definition.default !== null && definition.default !== undefined) synonyms.push(defaultOf(definition));
    out.set(definition.name, effective(definition, synonyms));
  };
  for (const definition of configDefinitions.broker.values()) add(definition);
  for (const { texts } of layers) {
    for (const name of texts.keys()) {
      const definition = isListenerKey(name) && !out.has(name) ? brokerDefinition(name) : undefined;
      if (definition !== undefined) add({ ...definition, default: null });
    }
  }
  return out;
}

interface Layer {
  readonly texts: ConfigTexts;
  readonly source: ConfigSource;
}

function brokerLayers({ configs, brokerId, staticConfig }: ConfigContext): readonly Layer[] {
  return [
    ...(brokerId < 0 ? [] : [{ texts: configs.broker(brokerId), source: ConfigSource.DYNAMIC_BROKER_CONFIG }]),
    { texts: configs.clusterDefault(), source: ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG },
    { texts: staticConfig, source: ConfigSource.STATIC_BROKER_CONFIG },
  ];
}

function effectiveOf(table: ConfigTable, own: Layer, context: ConfigContext): Map<string, EffectiveConfig> {
  const layers = brokerLayers(context);
  const out = new Map<string, EffectiveConfig>();
  for (const definition of table.values()) {
    const synonyms = [...valuesIn([own], definition.name)];
    for (const { name } of definition.synonyms) synonyms.push(...valuesIn(layers, name));
    for (const { name } of definition.synonyms) {
      const supplier = configDefinitions.broker.get(name);
      if (supplier?.default !== null && supplier?.default !== undefined) synonyms.push(defaultOf(supplier));
    }
    out.set(definition.name, effective(definition, synonyms));
  }
  return out;
}

function* valuesIn(layers: readonly Layer[], name: string): Generator<ConfigSynonymValue> {
  for (const { texts, source } of layers) {
    const value = texts.get(name);
    if (value !== undefined) yield { name, value, source };
  }
}

function defaultOf(definition: ConfigDefinition): ConfigSynonymValue {
  return { name: definition.name, value: definition.default ?? null, source: ConfigSource.DEFAULT_CONFIG };
}

function effective(definition: ConfigDefinition, synonyms: readonly ConfigSynonymValue[]): EffectiveConfig {
  const winner = synonyms[0];
  if (winner === undefined || winner.source === ConfigSource.DEFAULT_CONFIG) {
    return { definition, value: definition.default ?? null, source: ConfigSource.DEFAULT_CONFIG, synonyms };
  }
  return { definition, value: converted(definition, winner), source: winner.source, synonyms };
}

/** Converts the value of the synonym with the highest precedence to the unit of `definition`. */
function converted(definition: ConfigDefinition, winner: ConfigSynonymValue): string | null {
  if (winner.value === null || winner.name === definition.name) return winner.value;
  // The broker setting treats any negative value as unlimited, but the topic setting accepts only -1.
  if (definition.name === 'retention.ms' && Number(winner.value) < 0) return '-1';
  const synonym = definition.synonyms.find(({ name }) => name === winner.name);
  if (synonym === undefined || synonym.factor === 1) return winner.value;
  return scaled(definition, synonym, winner.value);
}

function scaled(definition: ConfigDefinition, synonym: ConfigSynonym, text: string): string | null {
  const supplier = configDefinitions.broker.get(synonym.name);
  const value = supplier === undefined ? undefined : parseConfigValue(supplier, text);
  if (typeof value !== 'number') throw new ConfigError(synonym.name, `${synonym.name} is not a number: ${text}`);
  return formatConfigValue(definition, value < 0 ? -1 : value * synonym.factor);
}
