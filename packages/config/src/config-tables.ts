/**
 * All configuration keys by resource type, and the types of their values. Broker and controller keys share one table,
 * because a process can have both roles.
 */
import type { ConfigDefinition, ConfigValue } from './config-definition.ts';
import type { ConfigSpec } from './config-spec.ts';
import { groupCoordinatorConfigs } from './broker/group-coordinator-configs.ts';
import { kraftConfigs } from './broker/kraft-configs.ts';
import { logConfigs } from './broker/log-configs.ts';
import { modernGroupConfigs } from './broker/modern-group-configs.ts';
import { oauthbearerConfigs } from './broker/oauthbearer-configs.ts';
import { quotaAndMetricConfigs } from './broker/quota-and-metric-configs.ts';
import { replicationConfigs } from './broker/replication-configs.ts';
import { saslConfigs } from './broker/sasl-configs.ts';
import { serverConfigs } from './broker/server-configs.ts';
import { shareConfigs } from './broker/share-configs.ts';
import { socketServerConfigs } from './broker/socket-server-configs.ts';
import { sslConfigs } from './broker/ssl-configs.ts';
import { tidelogConfigs } from './broker/tidelog-configs.ts';
import { tieredStorageConfigs } from './broker/tiered-storage-configs.ts';
import { transactionConfigs } from './broker/transaction-configs.ts';
import { clientMetricsSpecs } from './client-metrics-configs.ts';
import { groupSpecs } from './group-configs.ts';
import { topicSpecs } from './topic-configs.ts';

const brokerSpecs = {
  ...serverConfigs,
  ...kraftConfigs,
  ...socketServerConfigs,
  ...replicationConfigs,
  ...logConfigs,
  ...groupCoordinatorConfigs,
  ...modernGroupConfigs,
  ...shareConfigs,
  ...transactionConfigs,
  ...quotaAndMetricConfigs,
  ...saslConfigs,
  ...oauthbearerConfigs,
  ...sslConfigs,
  ...tieredStorageConfigs,
  ...tidelogConfigs,
};

/** The parsed values of a table, by key. */
type ValuesOf<Specs> = {
  readonly [K in keyof Specs]: Specs[K] extends ConfigSpec<infer T> ? T : never;
};

export type BrokerSettings = ValuesOf<typeof brokerSpecs>;
export type BrokerKey = keyof BrokerSettings;
export type TopicConfigValues = ValuesOf<typeof topicSpecs>;
export type GroupConfigValues = ValuesOf<typeof groupSpecs>;

/** The key definitions of one resource type, by name. */
export type ConfigTable = ReadonlyMap<string, ConfigDefinition>;

export interface ConfigDefinitions {
  readonly topic: ConfigTable;
  readonly broker: ConfigTable;
  readonly group: ConfigTable;
  readonly clientMetrics: ConfigTable;
}

function tableOf(specs: Readonly<Record<string, ConfigSpec>>): ConfigTable {
  return new Map(Object.entries(specs).map(([name, spec]) => [name, { name, ...spec }]));
}

export const configDefinitions: ConfigDefinitions = {
  topic: tableOf(topicSpecs),
  broker: tableOf(brokerSpecs),
  group: tableOf(groupSpecs),
  clientMetrics: tableOf(clientMetricsSpecs),
};

const listenerPrefix = /^listener\.name\.[^.]+\.(.+)$/;

/**
 * Returns the definition of a broker key, or undefined if the key is unknown. Also accepts
 * `listener.name.<listener>.<key>` and `listener.name.<listener>.<mechanism>.<key>`; the result then has the prefixed
 * name.
 */
export function brokerDefinition(name: string): ConfigDefinition | undefined {
  const known = configDefinitions.broker.get(name);
  if (known !== undefined) return known;
  const base = configDefinitions.broker.get(unprefixedKey(name));
  return base === undefined ? undefined : { ...base, name };
}

/** Removes the listener and SASL mechanism prefix from a key. */
export function unprefixedKey(name: string): string {
  const rest = listenerPrefix.exec(name)?.[1];
  if (rest === undefined) return name;
  return configDefinitions.broker.has(rest) ? rest : rest.slice(rest.indexOf('.') + 1);
}

/** Returns true if the key has a `listener.name.<listener>.` prefix. */
export function isListenerKey(name: string): boolean {
  return listenerPrefix.test(name);
}

export interface ValuesByTable {
  readonly topic: TopicConfigValues;
  readonly broker: BrokerSettings;
  readonly group: GroupConfigValues;
}

/**
 * Returns the values of all keys of a table, using `parse` to obtain each one. Reading a key of the result is a plain
 * field access: `Object.fromEntries` creates an object with fast properties, whereas assigning this many keys in a
 * loop would make V8 switch to a hash table.
 */
export function valuesOf<Table extends keyof ValuesByTable>(
  table: Table,
  parse: (definition: ConfigDefinition) => ConfigValue,
): ValuesByTable[Table] {
  const values = Array.from(configDefinitions[table], ([name, definition]) => [name, parse(definition)]);
  // The cast is safe because the type and the definitions are derived from the same specifications.
  return Object.fromEntries(values) as ValuesByTable[Table];
}
