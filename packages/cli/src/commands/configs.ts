/** `tidelog configs`: the equivalent of kafka-configs for topics, brokers, groups and client metrics subscriptions. */
import { settle, type ConfigResource, type ConfigSource, type Kafka, type ResourceConfig } from '@tidelog/client';
import { withoutUnit } from '@tidelog/base/units';
import { allVisible, checkConfigScope, readLossWarnings, type ConfigChange } from '@tidelog/operations';
import { DescribeCluster, ListConfigResources } from '@tidelog/protocol';
import type { Command } from 'commander';
import { noRetry, supportsApi, upgradeRequired } from '../support/admin.ts';
import {
  collect,
  keyValues,
  oneName,
  withClient,
  withCommonOptions,
  type CommonFlags,
} from '../support/common-options.ts';
import { confirmWarnings } from '../support/confirmation.ts';
import { printLines } from '../support/escaped-console.ts';
import { warnAboutIneffective } from '../support/ineffective-configs.ts';
import { printDone, printFailures, printJson, printTable } from '../support/output.ts';

interface EntityFlags extends CommonFlags {
  readonly entityType?: string;
  readonly entityName?: string;
  readonly entityDefault?: boolean;
  readonly topic?: string;
  readonly broker?: string;
  readonly brokerLogger?: string;
  readonly group?: string;
}

interface AlterFlags extends EntityFlags {
  readonly addConfig: string[];
  readonly addConfigFile?: string;
  readonly deleteConfig: string[];
  readonly yes?: boolean;
}

const resourcesByType: Readonly<Record<string, (name: string) => ConfigResource>> = {
  topics: (topic) => ({ topic }),
  brokers: (id) => ({ broker: id === '' ? null : brokerId(id) }),
  'broker-loggers': (id) => ({ brokerLogger: brokerId(id) }),
  'client-metrics': (clientMetrics) => ({ clientMetrics }),
  groups: (group) => ({ group }),
};
const sources: Readonly<Record<ConfigSource, string>> = {
  UNKNOWN: '',
  DYNAMIC_TOPIC_CONFIG: 'topic',
  DYNAMIC_BROKER_CONFIG: 'broker',
  DYNAMIC_DEFAULT_BROKER_CONFIG: 'cluster default',
  STATIC_BROKER_CONFIG: 'set at startup',
  DEFAULT_CONFIG: 'default',
  DYNAMIC_BROKER_LOGGER_CONFIG: 'logger',
  DYNAMIC_CLIENT_METRICS_CONFIG: 'subscription',
  DYNAMIC_GROUP_CONFIG: 'group',
};

export function addConfigs(program: Command): void {
  const configs = program
    .command('configs')
    .description('describe and alter the configuration of topics, brokers and groups');
  withEntity(configs.command('describe').description('show configuration overrides, or all settings with --all'))
    .option('--all', 'include settings that have their default value')
    .addHelpText('after', '\nExample:\n  tidelog configs describe orders --all')
    .action((name: string | undefined, flags: DescribeFlags) => {
      const named = withTopicOf(name, flags);
      return withClient(flags, (kafka) => describe(kafka, named));
    });
  withEntity(configs.command('alter').description('set or delete configuration overrides'))
    .option('--add-config <key=value,...>', 'settings to add or update (repeatable)', collect, [])
    .option('--add-config-file <file>', 'properties file with settings to add or update')
    .option('--delete-config <key,...>', 'settings to reset to their defaults (repeatable)', collect, [])
    .option('-y, --yes', 'do not prompt if the change can delete existing records')
    .addHelpText(
      'after',
      '\nExample:\n  tidelog configs alter orders --add-config retention.ms=7d,retention.bytes=10GiB',
    )
    .action((name: string | undefined, flags: AlterFlags) => {
      const named = withTopicOf(name, flags);
      return withClient(flags, (kafka) => alter(kafka, named));
    });
}

function withTopicOf<Flags extends EntityFlags>(name: string | undefined, flags: Flags): Flags {
  return name === undefined ? flags : { ...flags, topic: oneName('--topic', name, flags.topic) };
}

function withEntity(command: Command): Command {
  return withCommonOptions(command)
    .argument('[topic]', 'topic name')
    .option('--topic <name>', 'topic name (alternative to the argument)')
    .option('--broker <id>', 'broker ID')
    .option('--broker-logger <id>', 'broker ID, for its log levels')
    .option('--group <name>', 'group ID')
    .option('--entity-type <type>', `entity type, as in kafka-configs: ${Object.keys(resourcesByType).join(', ')}`)
    .option('--entity-name <name>', 'entity name or broker ID, with --entity-type (describe: all entities by default)')
    .option('--entity-default', 'with --entity-type brokers, select the default for all brokers');
}

function resourceOf(flags: EntityFlags): ConfigResource {
  const { entityType, entityName, entityDefault, topic, broker, brokerLogger, group } = flags;
  const short = Object.entries({
    topics: topic,
    brokers: broker,
    'broker-loggers': brokerLogger,
    groups: group,
  }).filter(([, name]) => name !== undefined);
  const names = [...short.map(([, name]) => name), ...(entityName === undefined ? [] : [entityName])];
  if (names.includes(''))
    throw new Error('the entity name is empty; use --entity-default for the cluster-wide default');
  if (names.length + Number(entityDefault === true) > 1)
    throw new Error('specify only one entity name, or --entity-default');
  const long = entityType === undefined ? [] : [[entityType, entityDefault === true ? '' : entityName] as const];
  const [named, ...others] = [...short, ...long];
  if (named === undefined || others.length > 0)
    throw new Error('specify exactly one of a topic, --broker, --group or --entity-type');
  const [type, resourceName] = named;
  const toResource = resourcesByType[type];
  if (toResource === undefined) {
    throw new Error(`invalid --entity-type "${type}": expected one of ${Object.keys(resourcesByType).join(', ')}`);
  }
  if (resourceName === undefined) throw new Error('--entity-type requires --entity-name or --entity-default');
  return toResource(resourceName);
}

type DescribeFlags = EntityFlags & { readonly all?: boolean };

async function describe(kafka: Kafka, flags: DescribeFlags): Promise<void> {
  await checkEntityType(kafka, flags);
  const { entityType, entityName, entityDefault, topic, broker, brokerLogger, group } = flags;
  const isUnnamed = [entityName, entityDefault, topic, broker, brokerLogger, group].every((one) => one === undefined);
  if (entityType !== undefined && isUnnamed) return await describeAll(kafka, entityType, flags);
  const resource = resourceOf(flags);
  const entries = await kafka.admin.describeConfig(resource, { includeDocumentation: true, ...noRetry });
  const shown = shownEntries({ resource, entries }, flags);
  if (flags.json === true) printJson(shown);
  else printEntries(shown);
}

/** Describes every entity of a type. */
async function describeAll({ admin }: Kafka, entityType: string, flags: DescribeFlags): Promise<void> {
  const [kind = ''] = Object.keys(resourceOf({ ...flags, entityType, entityName: '0' }));
  const resources =
    kind === 'topic'
      ? (await admin.listTopics({ internal: true, ...noRetry })).map((topic) => ({ topic }))
      : (await admin.listConfigResources(noRetry)).filter((resource) => kind in resource);
  const { results, failures } = await settle(
    admin.describeConfigs(resources, { includeDocumentation: true, ...noRetry }),
  );
  printFailures(Object.values(failures));
  const entities = results.map((config) => {
    return { name: String(Object.values(config.resource)[0] ?? '<default>'), configs: shownEntries(config, flags) };
  });
  if (flags.json === true) return printJson(entities);
  for (const { name, configs } of entities) {
    printLines(['', name]);
    printEntries(configs);
  }
}

function shownEntries({ resource, entries }: ResourceConfig, flags: DescribeFlags) {
  const isDefault = (source: ConfigSource): boolean =>
    source === 'DEFAULT_CONFIG' || (source === 'STATIC_BROKER_CONFIG' && !('broker' in resource));
  return Object.entries(entries)
    .map(([name, entry]) => ({ name, ...entry }))
    .filter(({ source }) => flags.all === true || !isDefault(source));
}

function printEntries(shown: ReturnType<typeof shownEntries>): void {
  if (shown.length === 0) return console.log('No overrides are set. Use --all to include the defaults.');
  printTable(shown, [
    { title: 'KEY', value: ({ name }) => name },
    { title: 'VALUE', value: ({ value, isSensitive }) => (isSensitive ? '(hidden)' : (value ?? 'null')) },
    { title: 'SOURCE', value: ({ source }) => sources[source] },
    { title: 'DESCRIPTION', value: ({ documentation }) => documentation ?? '' },
  ]);
}

/** An older broker rejects these types as a malformed request. Each API version came with the same release. */
async function checkEntityType(kafka: Kafka, { group, entityType }: EntityFlags): Promise<void> {
  if ((group !== undefined || entityType === 'groups') && !(await supportsApi(kafka, DescribeCluster, 2)))
    throw upgradeRequired('Group settings require Kafka 4.0');
  if (entityType === 'client-metrics' && !(await supportsApi(kafka, ListConfigResources, 0)))
    throw upgradeRequired('Client metrics subscriptions require Kafka 3.7');
}

function brokerId(text: string): number {
  if (!/^\d+$/.test(text)) throw new Error(`invalid broker ID "${text}": expected a number`);
  return Number(text);
}

async function alter(kafka: Kafka, flags: AlterFlags): Promise<void> {
  await checkEntityType(kafka, flags);
  const deleted = flags.deleteConfig.flatMap((names) => names.split(',')).map((name) => name.trim());
  const changes = [
    ...keyValues(flags.addConfig, '--add-config').map(({ name, value }) => [name, withoutUnit(name, value)] as const),
    ...(await propertiesIn(flags.addConfigFile)),
    ...deleted.map((name) => [name, null] as const),
  ];
  if (changes.length === 0)
    throw new Error('nothing to change: specify --add-config, --add-config-file or --delete-config');
  const resource = resourceOf(flags);
  if (deleted.length > 0) await checkKeysExist(kafka, resource, deleted);
  const configs = uniqueKeys(changes);
  if ('topic' in resource || 'broker' in resource) await confirmLoss(kafka, { resource, configs }, flags);
  await kafka.admin.alterConfig(resource, configs, alterOptions);
  await warnAboutIneffective(resource, configs);
  printDone('Configuration updated.', flags);
}

const alterOptions = { viaAnyBroker: true, ...noRetry };

/** Warns if the change can delete existing records. On a terminal, it then throws unless the user confirms. */
async function confirmLoss(kafka: Kafka, change: ConfigChange, flags: AlterFlags): Promise<void> {
  checkConfigScope(change);
  const warnings = await readLossWarnings(kafka, change, { visibility: allVisible });
  if (warnings.length === 0) return;
  // A change that the cluster rejects deletes nothing.
  await kafka.admin.alterConfig(change.resource, change.configs, { ...alterOptions, validateOnly: true });
  await confirmWarnings(warnings, flags);
}

/**
 * Rejects misspelled keys, whose deletion the broker would accept. The check is skipped if the configuration cannot be
 * described, for example because the broker is down, so that it never prevents a valid change.
 */
async function checkKeysExist({ admin }: Kafka, resource: ConfigResource, keys: readonly string[]): Promise<void> {
  // The cluster-wide default lists only the keys that are set, so look up broker keys in the table as well.
  const { brokerDefinition } = await import('@tidelog/config');
  const unchecked = keys.filter((key) => !('broker' in resource) || brokerDefinition(key) === undefined);
  if (unchecked.length === 0) return;
  const [described] = (await settle(admin.describeConfigs([resource], noRetry))).results;
  const unknown = described && unchecked.find((key) => !Object.hasOwn(described.entries, key));
  if (unknown === undefined) return;
  throw new Error(
    `invalid --delete-config "${unknown}": no such key; run "tidelog configs describe" to see the overrides`,
  );
}

async function propertiesIn(file: string | undefined): Promise<(readonly [string, string])[]> {
  if (file === undefined) return [];
  const { readProperties } = await import('@tidelog/config');
  return [...readProperties(file)];
}

function uniqueKeys<T>(entries: readonly (readonly [string, T])[]): Record<string, T> {
  const duplicate = entries.find(([key], index) => entries.findIndex(([other]) => other === key) < index);
  if (duplicate !== undefined) throw new Error(`configuration key ${duplicate[0]} is given more than once`);
  return Object.fromEntries(entries);
}
