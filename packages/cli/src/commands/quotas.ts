/** `tidelog quotas`: what Kafka's kafka-configs does for users, clients and ips. */
import type { EntityQuotas, QuotaEntity, QuotaFilter, QuotaKey } from '@tidelog/client';
import type { Command } from 'commander';
import { collect, keyValues, withClient, withCommonOptions, type CommonFlags } from '../support/common-options.ts';
import { printDone, printJson, printTable } from '../support/output.ts';

interface EntityFlags extends CommonFlags {
  readonly user?: string | true;
  readonly client?: string | true;
  readonly ip?: string | true;
  readonly userDefaults?: boolean;
  readonly clientDefaults?: boolean;
  readonly ipDefaults?: boolean;
}

interface SetFlags extends EntityFlags {
  readonly addConfig: string[];
  readonly deleteConfig: string[];
}

const keys = `
Quotas, for each broker on its own:
  producer_byte_rate        bytes a second that may be written
  consumer_byte_rate        bytes a second that may be read
  request_percentage        share of the broker's time, in percent
  controller_mutation_rate  partitions a second that may be made or deleted, in the whole cluster
  connection_creation_rate  connections a second, of --ip
`;

const examples = `
Examples:
  tidelog quotas set --user alice --add-config producer_byte_rate=1048576,consumer_byte_rate=2097152
  tidelog quotas set --client-defaults --add-config request_percentage=50
  tidelog quotas list --user alice`;

export function addQuotas(program: Command): void {
  const quotas = program
    .command('quotas')
    .description('how much users, clients and addresses may have of each broker')
    .addHelpText('after', keys + examples);
  withEntity(quotas.command('list').description('show quotas: all, or those of whom you name'), 'optional')
    .addHelpText('after', '\nWithout a name, --user, --client and --ip stand for everybody who has quotas.')
    .action(list);
  withEntity(quotas.command('set').description('set or remove quotas; others stay as they are'), 'required')
    .option('--add-config <key=value,...>', 'quotas to set (repeatable)', collect, [])
    .option('--delete-config <key,...>', 'quotas to take away (repeatable)', collect, [])
    .addHelpText('after', keys + examples)
    .action(set);
  withEntity(quotas.command('delete').description('take all quotas away'), 'required').action(remove);
}

function withEntity(command: Command, name: 'optional' | 'required'): Command {
  const shown = (what: string): string => (name === 'optional' ? `[${what}]` : `<${what}>`);
  return withCommonOptions(command)
    .option(`--user ${shown('name')}`, 'of a user; with --client: of the user when he comes with that client id')
    .option(`--client ${shown('id')}`, 'of a client id')
    .option(`--ip ${shown('address')}`, 'of an address')
    .option('--user-defaults', 'of each user who has none of his own')
    .option('--client-defaults', 'of each client id that has none of its own')
    .option('--ip-defaults', 'of each address that has none of its own');
}

function filterOf(flags: EntityFlags): QuotaFilter {
  const part = (
    name: string,
    given: string | true | undefined,
    isDefault = false,
  ): string | null | true | undefined => {
    if (given !== undefined && isDefault) throw new Error(`say one: --${name} or --${name}-defaults`);
    return isDefault ? null : given;
  };
  return {
    user: part('user', flags.user, flags.userDefaults),
    clientId: part('client', flags.client, flags.clientDefaults),
    ip: part('ip', flags.ip, flags.ipDefaults),
  };
}

function entityOf(flags: EntityFlags): QuotaEntity {
  const entity = filterOf(flags) as QuotaEntity;
  if (Object.values(entity).some((name) => name !== undefined)) return entity;
  throw new Error('say whose: --user, --client, --ip, or one of --user-defaults, --client-defaults, --ip-defaults');
}

async function list(flags: EntityFlags): Promise<void> {
  const found = await withClient(flags, (kafka) => kafka.admin.describeClientQuotas(filterOf(flags)));
  if (flags.json === true) return printJson(found);
  if (found.length === 0) return console.log('There are none.');
  const shown = (name: string | null | undefined): string => (name === null ? '(default)' : (name ?? ''));
  const order = ({ entity }: EntityQuotas): string => [entity.ip, entity.user, entity.clientId].map(shown).join(' ');
  const rows = found
    .toSorted((a, b) => order(a).localeCompare(order(b)))
    .flatMap(({ entity, quotas }) => Object.entries(quotas).map(([key, value]) => ({ entity, key, value })));
  printTable(rows, [
    { title: 'USER', value: ({ entity }) => shown(entity.user) },
    { title: 'CLIENT', value: ({ entity }) => shown(entity.clientId) },
    { title: 'IP', value: ({ entity }) => shown(entity.ip) },
    { title: 'QUOTA', value: ({ key }) => key },
    { title: 'VALUE', value: ({ value }) => String(value) },
  ]);
}

async function set(flags: SetFlags): Promise<void> {
  const entity = entityOf(flags);
  const changes: Record<string, number | null> = {};
  for (const { name, value } of keyValues(flags.addConfig, '--add-config')) {
    if (value.trim() === '' || !Number.isFinite(Number(value))) throw new Error(`${name} is a number, not "${value}"`);
    changes[name] = Number(value);
  }
  for (const key of flags.deleteConfig.flatMap((text) => text.split(','))) changes[key.trim()] = null;
  if (Object.keys(changes).length === 0) throw new Error('say what: --add-config or --delete-config');
  // A key that does not exist is the cluster's to reject: it may be newer than this command.
  await withClient(flags, (kafka) => kafka.admin.alterClientQuotas(entity, changes));
  printDone(`The quotas of ${describe(entity)} are changed.`, flags);
}

async function remove(flags: EntityFlags): Promise<void> {
  const entity = entityOf(flags);
  const gone = await withClient(flags, async ({ admin }) => {
    const [found] = await admin.describeClientQuotas(entity);
    const keysOfIt = Object.keys(found?.quotas ?? {}) as QuotaKey[];
    if (keysOfIt.length > 0)
      await admin.alterClientQuotas(entity, Object.fromEntries(keysOfIt.map((key) => [key, null])));
    return keysOfIt;
  });
  const text = gone.length === 0 ? 'has no quotas: nothing was deleted' : `has no quotas any more (${gone.join(', ')})`;
  printDone(`${describe(entity)} ${text}.`, flags);
}

function describe({ user, clientId, ip }: QuotaEntity): string {
  const named = (what: string, name: string | null | undefined): string[] => {
    if (name === undefined) return [];
    return [name === null ? `each ${what} without its own` : `${what} ${name}`];
  };
  return [...named('user', user), ...named('client', clientId), ...named('address', ip)].join(', ');
}
