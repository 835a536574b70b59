/** `tidelog configs`: what Kafka's kafka-configs does for topics, brokers, groups and client-metrics subscriptions. */
import { DescribeConfigs, IncrementalAlterConfigs } from '@tidelog/protocol';
import type { Command } from 'commander';
import { check, type Admin } from '../support/admin.ts';
import {
  collect,
  keyValues,
  oneName,
  withAdmin,
  withCommonOptions,
  type CommonFlags,
} from '../support/common-options.ts';
import { printDone, printJson, printTable } from '../support/output.ts';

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
  readonly deleteConfig: string[];
}

interface Resource {
  /** "topic orders" */
  readonly title: string;
  readonly resourceType: number;
  readonly resourceName: string;
}

const resourceTypes: Readonly<Record<string, number>> = {
  topics: 2,
  brokers: 4,
  'broker-loggers': 8,
  'client-metrics': 16,
  groups: 32,
};
/** What only the broker itself knows. */
const ofOneBroker: readonly number[] = [4, 8];
const set = 0;
const remove = 1;
const sources = [
  '',
  'topic',
  'broker',
  'all brokers',
  'server.properties',
  'default',
  'logger',
  'subscription',
  'group',
];

export function addConfigs(program: Command): void {
  const configs = program
    .command('configs')
    .description('show and change the configuration of topics, brokers and groups');
  withEntity(configs.command('describe').description('show configuration; only what was set unless --all'))
    .option('--all', 'also what is at its default')
    .addHelpText('after', '\nExample:\n  tidelog configs describe orders --all')
    .action((name: string | undefined, flags: EntityFlags & { all?: boolean }) => {
      const named = withTopicOf(name, flags);
      return withAdmin(flags, (admin) => describe(admin, named));
    });
  withEntity(configs.command('alter').description('set or remove configuration'))
    .option('--add-config <key=value,...>', 'set keys (repeatable)', collect, [])
    .option('--delete-config <key,...>', 'remove keys, so that their defaults count (repeatable)', collect, [])
    .addHelpText(
      'after',
      '\nExample:\n  tidelog configs alter orders --add-config retention.ms=3600000,cleanup.policy=delete',
    )
    .action((name: string | undefined, flags: AlterFlags) => {
      const named = withTopicOf(name, flags);
      return withAdmin(flags, (admin) => alter(admin, named));
    });
}

function withTopicOf<Flags extends EntityFlags>(name: string | undefined, flags: Flags): Flags {
  return name === undefined ? flags : { ...flags, topic: oneName('--topic', name, flags.topic) };
}

function withEntity(command: Command): Command {
  return withCommonOptions(command)
    .argument('[topic]', 'of this topic')
    .option('--topic <name>', 'the same')
    .option('--broker <id>', 'of this broker')
    .option('--broker-logger <id>', 'how much this broker logs')
    .option('--group <name>', 'of this group')
    .option('--entity-type <type>', `the long way to say it: ${Object.keys(resourceTypes).join(', ')}`)
    .option('--entity-name <name>', "the topic's or group's name, the broker's id")
    .option('--entity-default', 'the default of all brokers');
}

function resourceOf(flags: EntityFlags): Resource {
  const { entityType, entityName, entityDefault, topic, broker, brokerLogger, group } = flags;
  const short = Object.entries({
    topics: topic,
    brokers: broker,
    'broker-loggers': brokerLogger,
    groups: group,
  }).filter(([, name]) => name !== undefined);
  const names = [...short.map(([, name]) => name), ...(entityName === undefined ? [] : [entityName])];
  if (names.includes('')) throw new Error('the name is empty; for all brokers say --entity-default');
  if (names.length + Number(entityDefault === true) > 1) throw new Error('say one: a name, or --entity-default');
  const long = entityType === undefined ? [] : [[entityType, entityDefault === true ? '' : entityName] as const];
  const [named, ...others] = [...short, ...long];
  if (named === undefined || others.length > 0) throw new Error('say one: a topic, --broker, --group or --entity-type');
  const [type, resourceName] = named;
  const resourceType = resourceTypes[type];
  if (resourceType === undefined) {
    throw new Error(`--entity-type is one of ${Object.keys(resourceTypes).join(', ')}, not "${type}"`);
  }
  if (resourceName === undefined) throw new Error('--entity-name says which one (or --entity-default: all brokers)');
  return { resourceType, resourceName, title: `${type} ${resourceName}` };
}

async function describe(admin: Admin, flags: EntityFlags & { all?: boolean }): Promise<void> {
  const resource = resourceOf(flags);
  const request = { resources: [{ ...resource, configurationKeys: null }], includeDocumentation: true };
  const broker = brokerToAsk(resource);
  const { results } = await admin.send(DescribeConfigs, request, broker);
  const result = results[0];
  if (result === undefined) throw new Error('the broker answered with no result');
  check(result.errorCode, result.errorMessage, `cannot describe ${resource.title}`);
  const isDefault = (source: number): boolean =>
    source === 5 || (source === 4 && resource.resourceType !== resourceTypes['brokers']);
  const shown = result.configs.filter(({ configSource }) => flags.all === true || !isDefault(configSource));
  if (flags.json === true) return printJson(shown);
  if (shown.length === 0) return console.log('Nothing was set; --all shows the defaults.');
  printTable(shown, [
    { title: 'KEY', value: ({ name }) => name },
    { title: 'VALUE', value: ({ value, isSensitive }) => (isSensitive ? '(hidden)' : (value ?? 'null')) },
    { title: 'FROM', value: ({ configSource }) => sources[configSource] ?? '' },
    { title: 'MEANING', value: ({ documentation }) => documentation ?? '' },
  ]);
}

/** A broker's own configuration is known to that broker only; undefined: any broker knows. */
function brokerToAsk({ resourceType, resourceName }: Resource): number | undefined {
  if (!ofOneBroker.includes(resourceType) || resourceName === '') return undefined;
  if (!/^\d+$/.test(resourceName)) throw new Error(`a broker is named by its id, a number; not "${resourceName}"`);
  return Number(resourceName);
}

async function alter(admin: Admin, flags: AlterFlags): Promise<void> {
  const configs = [
    ...keyValues(flags.addConfig, '--add-config').map((pair) => ({ ...pair, configOperation: set })),
    ...flags.deleteConfig
      .flatMap((names) => names.split(','))
      .map((name) => ({ name, value: null, configOperation: remove })),
  ];
  if (configs.length === 0) throw new Error('nothing to change: give --add-config or --delete-config');
  const resource = resourceOf(flags);
  const request = { resources: [{ ...resource, configs }], validateOnly: false };
  const isLogger = resource.resourceType === resourceTypes['broker-loggers'];
  const broker = isLogger ? brokerToAsk(resource) : undefined;
  const { responses } = await admin.send(IncrementalAlterConfigs, request, broker);
  const response = responses[0];
  check(response?.errorCode ?? 0, response?.errorMessage, `cannot change ${resource.title}`);
  printDone('Changed.', flags);
}
