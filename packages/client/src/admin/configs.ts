/** Describes and alters the configuration of topics, brokers, groups and client metrics subscriptions. */
import {
  AlterConfigs,
  DescribeConfigs,
  IncrementalAlterConfigs,
  ListConfigResources,
  type ResponseOf,
} from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo, type RequestTarget } from '../cluster/target.ts';
import { throwIfError } from '../kafka-error.ts';
import { asVoid, runBatch, unwrap, type AdminOptions } from './items.ts';
import type { ConfigValue } from './topics.ts';

/**
 * A resource that has configuration. `{ broker: null }` is the cluster-wide default for all brokers, `brokerLogger` is
 * a broker's log levels, and `clientMetrics` is a client metrics subscription (KIP-714).
 */
export type ConfigResource =
  | { readonly topic: string }
  | { readonly broker: number | null }
  | { readonly brokerLogger: number }
  | { readonly clientMetrics: string }
  | { readonly group: string };

/** The names of the sources of a configuration value, indexed by their protocol code. */
export const configSources = [
  'UNKNOWN',
  'DYNAMIC_TOPIC_CONFIG',
  'DYNAMIC_BROKER_CONFIG',
  'DYNAMIC_DEFAULT_BROKER_CONFIG',
  'STATIC_BROKER_CONFIG',
  'DEFAULT_CONFIG',
  'DYNAMIC_BROKER_LOGGER_CONFIG',
  'DYNAMIC_CLIENT_METRICS_CONFIG',
  'DYNAMIC_GROUP_CONFIG',
] as const;

/** Where a configuration value comes from, named as in Kafka's `ConfigEntry.ConfigSource`. */
export type ConfigSource = (typeof configSources)[number];

/** The effective value of one configuration key. */
export interface ConfigEntry {
  /** The value, or `null` if it is sensitive or not set. */
  readonly value: string | null;
  /** Where the value comes from, such as `DYNAMIC_TOPIC_CONFIG` or `DEFAULT_CONFIG`. */
  readonly source: ConfigSource;
  /** True if the value is the built-in default. */
  readonly isDefault: boolean;
  /** True if the key cannot be altered while the broker is running. */
  readonly isReadOnly: boolean;
  /** True for secrets such as passwords, whose value the broker never returns. */
  readonly isSensitive: boolean;
  /** The data type, such as `int` or `list`. Empty if the broker does not report it. */
  readonly type: string;
  /** The description of the key, or `null` unless `includeDocumentation` was set. */
  readonly documentation: string | null;
  /** The values that could apply to the key, highest precedence first. Empty unless `includeSynonyms` was set. */
  readonly synonyms: readonly { readonly name: string; readonly value: string | null; readonly source: ConfigSource }[];
}

/** The configuration of one resource. */
export interface ResourceConfig {
  /** The resource that was described. */
  readonly resource: ConfigResource;
  /** The entries by configuration key. */
  readonly entries: Readonly<Record<string, ConfigEntry>>;
}

/** Options for `Admin.describeConfigs`. */
export interface DescribeConfigsOptions extends AdminOptions {
  /**
   * The configuration keys to return.
   * @defaultValue all keys
   */
  readonly keys?: readonly string[] | undefined;
  /**
   * Whether to fill in `ConfigEntry.synonyms`.
   * @defaultValue `false`
   */
  readonly includeSynonyms?: boolean | undefined;
  /**
   * Whether to fill in `ConfigEntry.documentation`.
   * @defaultValue `false`
   */
  readonly includeDocumentation?: boolean | undefined;
}

/** A change to one key: a new value, `null` to remove the override, or items to add to or remove from a list. */
export type AlterConfigOp =
  | ConfigValue
  | null
  | { readonly append: readonly string[] }
  | { readonly subtract: readonly string[] };

/** Changes to the configuration of one resource. */
export interface ConfigUpdate<Change = AlterConfigOp> {
  /** The resource to change. */
  readonly resource: ConfigResource;
  /** The changes by configuration key. */
  readonly configs: Readonly<Record<string, Change>>;
}

/** Options for the methods that alter configuration. */
export interface AlterConfigsOptions extends AdminOptions {
  /**
   * Validates the changes without applying them.
   * @defaultValue `false`
   */
  readonly validateOnly?: boolean | undefined;
  /**
   * If true, a change to a broker's configuration is sent through any available broker instead of the broker that it
   * configures. The change then succeeds even while that broker is down.
   * @defaultValue `false`
   */
  readonly viaAnyBroker?: boolean | undefined;
}

const resourceTypes = { topic: 2, broker: 4, brokerLogger: 8, clientMetrics: 16, group: 32 } as const;
const resourceKinds = Object.keys(resourceTypes) as (keyof typeof resourceTypes)[];
const configTypes = ['', 'boolean', 'string', 'int', 'short', 'long', 'double', 'list', 'class', 'password'];
const operations = { set: 0, delete: 1, append: 2, subtract: 3 } as const;

export async function describeConfigs(
  cluster: Cluster,
  items: readonly ConfigResource[],
  { keys, includeSynonyms = false, includeDocumentation = false, ...options }: DescribeConfigsOptions,
): Promise<ResourceConfig[]> {
  const send = async (target: RequestTarget, wanted: ConfigResource[], attempt: AdminOptions) => {
    const resources = wanted.map((one) => ({ ...toWire(one), configurationKeys: keys ? [...keys] : null }));
    const request = { resources, includeSynonyms, includeDocumentation };
    const { results } = await cluster.request(target, DescribeConfigs, request, attempt);
    return results.flatMap((one) => {
      const entries = Object.fromEntries(one.configs.map((entry) => [entry.name, entryOf(entry)]));
      return fromWire(one).map((resource) => ({ ...one, name: nameOf(resource), result: { resource, entries } }));
    });
  };
  const batch = { action: 'Cannot describe the configuration of', items, nameOf, targetOf, send };
  return unwrap(await runBatch(cluster, batch, options), (results) => {
    return items.flatMap((resource) => results.get(nameOf(resource)) ?? []);
  });
}

function entryOf(entry: ResponseOf<typeof DescribeConfigs>['results'][number]['configs'][number]): ConfigEntry {
  const sourceOf = (code: number): ConfigSource => configSources[code] ?? 'UNKNOWN';
  const { value, readOnly: isReadOnly, isSensitive, documentation } = entry;
  const source = sourceOf(entry.configSource);
  const synonyms = entry.synonyms.map((synonym) => ({ ...synonym, source: sourceOf(synonym.source) }));
  const type = configTypes[entry.configType] ?? '';
  const isDefault = source === 'DEFAULT_CONFIG';
  return { value, source, isDefault, isReadOnly, isSensitive, type, documentation, synonyms };
}

/**
 * Alters configuration with IncrementalAlterConfigs. With `replace`, it uses the legacy AlterConfigs API instead, which
 * removes the overrides of all keys that are not listed.
 */
export async function alterConfigs(
  cluster: Cluster,
  { updates, replace }: { readonly updates: readonly ConfigUpdate[]; readonly replace: boolean },
  { validateOnly = false, viaAnyBroker = false, ...options }: AlterConfigsOptions,
): Promise<void> {
  const send = async (target: RequestTarget, wanted: ConfigUpdate[], attempt: AdminOptions) => {
    const resources = wanted.map(({ resource, configs }) => {
      return { ...toWire(resource), configs: Object.entries(configs).map(([key, op]) => operationOf(key, op)) };
    });
    const { responses } = replace
      ? await cluster.request(target, AlterConfigs, { resources, validateOnly }, attempt)
      : await cluster.request(target, IncrementalAlterConfigs, { resources, validateOnly }, attempt);
    return responses.flatMap((one) => fromWire(one).map((found) => ({ ...one, name: nameOf(found), result: null })));
  };
  const batch = {
    action: 'Cannot alter the configuration of',
    items: updates,
    nameOf: ({ resource }: ConfigUpdate) => nameOf(resource),
    targetOf: ({ resource }: ConfigUpdate) =>
      viaAnyBroker && 'broker' in resource ? routeTo.anyBroker : targetOf(resource),
    send,
  };
  unwrap(await runBatch(cluster, batch, options), asVoid);
}

function operationOf(name: string, op: AlterConfigOp) {
  if (op === null) return { name, configOperation: operations.delete, value: null };
  if (typeof op !== 'object') return { name, configOperation: operations.set, value: String(op) };
  return 'append' in op
    ? { name, configOperation: operations.append, value: op.append.join(',') }
    : { name, configOperation: operations.subtract, value: op.subtract.join(',') };
}

export async function listConfigResources(cluster: Cluster, options: AdminOptions): Promise<ConfigResource[]> {
  const response = await cluster.request(routeTo.anyBroker, ListConfigResources, { resourceTypes: [] }, options);
  throwIfError('Cannot list the configuration resources', response.errorCode);
  return response.configResources.flatMap(fromWire);
}

interface WireResource {
  readonly resourceType: number;
  readonly resourceName: string;
}

function partsOf(resource: ConfigResource): [kind: keyof typeof resourceTypes, name: string | number | null] {
  const kind = resourceKinds.find((one) => one in resource) ?? 'topic';
  return [kind, (resource as Readonly<Record<string, string | number | null>>)[kind] ?? null];
}

function toWire(resource: ConfigResource): WireResource {
  const [kind, name] = partsOf(resource);
  return { resourceType: resourceTypes[kind], resourceName: String(name ?? '') };
}

/**
 * Converts a resource in a response to a one-element list, or to an empty list if this client does not know its type.
 */
function fromWire({ resourceType, resourceName: name }: WireResource): ConfigResource[] {
  const kind = resourceKinds.find((one) => resourceTypes[one] === resourceType);
  if (kind === 'broker') return [{ broker: name === '' ? null : Number(name) }];
  if (kind === 'brokerLogger') return [{ brokerLogger: Number(name) }];
  return kind === undefined ? [] : [{ [kind]: name } as ConfigResource];
}

function nameOf(resource: ConfigResource): string {
  const [kind, name] = partsOf(resource);
  return name === null ? 'all brokers' : `${kind} ${name}`;
}

/**
 * Returns the broker to send a resource's request to. A request about one broker goes to that broker, because no other
 * broker knows its static configuration and log levels.
 */
function targetOf(resource: ConfigResource): RequestTarget {
  const [, name] = partsOf(resource);
  return typeof name === 'number' ? routeTo.broker(name) : routeTo.anyBroker;
}
