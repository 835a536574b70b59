/** `tidelog security quotas`: manages the quotas of users, client IDs and IP addresses, like kafka-configs. */
import type { EntityQuotas, QuotaEntity, QuotaFilter, QuotaKey } from '@tidelog/client';
import { withoutUnit } from '@tidelog/base/units';
import type { Command } from 'commander';
import { collect, keyValues, withClient, withCommonOptions, type CommonFlags } from '../../support/common-options.ts';
import { printDone, printJson, printTable } from '../../support/output.ts';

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
Quota keys (enforced per broker unless noted):
  producer_byte_rate        produce throughput, in bytes per second
  consumer_byte_rate        fetch throughput, in bytes per second
  request_percentage        share of the broker's request processing time, in percent
  controller_mutation_rate  partitions created or deleted per second, cluster-wide
  connection_creation_rate  new connections per second (--ip only)
`;

const examples = `
Examples:
  tidelog security quotas set --user alice --add-config producer_byte_rate=1048576,consumer_byte_rate=2097152
  tidelog security quotas set --client-defaults --add-config request_percentage=50
  tidelog security quotas list --user alice`;

export function addQuotas(security: Command): void {
  const quotas = security
    .command('quotas')
    .description('manage quotas for users, client IDs and IP addresses')
    .addHelpText('after', keys + examples);
  withEntity(quotas.command('list').description('list all quotas, or those of the given entities'), 'optional')
    .addHelpText('after', '\nWithout a value, --user, --client and --ip match all entities of that type.')
    .action(list);
  withEntity(quotas.command('set').description('set or remove individual quotas of an entity'), 'required')
    .option('--add-config <key=value,...>', 'quotas to set (repeatable)', collect, [])
    .option('--delete-config <key,...>', 'quotas to remove (repeatable)', collect, [])
    .addHelpText('after', keys + examples)
    .action(set);
  withEntity(quotas.command('delete').description('delete all quotas of an entity'), 'required').action(remove);
}

function withEntity(command: Command, name: 'optional' | 'required'): Command {
  const shown = (what: string): string => (name === 'optional' ? `[${what}]` : `<${what}>`);
  return withCommonOptions(command)
    .option(
      `--user ${shown('name')}`,
      'user name; with --client, selects the combination of this user and that client ID',
    )
    .option(`--client ${shown('id')}`, 'client ID')
    .option(`--ip ${shown('address')}`, 'client IP address')
    .option('--user-defaults', 'select the default quota for users that have none of their own')
    .option('--client-defaults', 'select the default quota for client IDs that have none of their own')
    .option('--ip-defaults', 'select the default quota for IP addresses that have none of their own');
}

function filterOf(flags: EntityFlags): QuotaFilter {
  const part = (
    name: string,
    given: string | true | undefined,
    isDefault = false,
  ): string | null | true | undefined => {
    if (given !== undefined && isDefault) throw new Error(`--${name} and --${name}-defaults cannot be combined`);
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
  throw new Error('specify an entity: --user, --client, --ip, --user-defaults, --client-defaults or --ip-defaults');
}

async function list(flags: EntityFlags): Promise<void> {
  const found = await withClient(flags, (kafka) => kafka.admin.describeClientQuotas(filterOf(flags)));
  if (flags.json === true) return printJson(found);
  if (found.length === 0) return console.log('No quotas found.');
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
  for (const { name, value: text } of keyValues(flags.addConfig, '--add-config')) {
    const value = withoutUnit(name, text);
    if (value.trim() === '' || !Number.isFinite(Number(value)))
      throw new Error(`invalid value "${value}" for ${name}: expected a number`);
    changes[name] = Number(value);
  }
  for (const key of flags.deleteConfig.flatMap((text) => text.split(','))) changes[key.trim()] = null;
  if (Object.keys(changes).length === 0) throw new Error('nothing to change: specify --add-config or --delete-config');
  // Leave key validation to the cluster, which may be newer than this CLI.
  await withClient(flags, (kafka) => kafka.admin.alterClientQuotas(entity, changes));
  printDone(`Updated the quotas of ${describe(entity)}.`, flags);
}

async function remove(flags: EntityFlags): Promise<void> {
  const entity = entityOf(flags);
  const deleted = await withClient(flags, async ({ admin }) => {
    const [found] = await admin.describeClientQuotas(entity);
    const quotaKeys = Object.keys(found?.quotas ?? {}) as QuotaKey[];
    if (quotaKeys.length > 0)
      await admin.alterClientQuotas(entity, Object.fromEntries(quotaKeys.map((key) => [key, null])));
    return quotaKeys;
  });
  const name = describe(entity);
  if (deleted.length === 0) printDone(`No quotas are set for ${name}.`, flags);
  else printDone(`Deleted the quotas of ${name} (${deleted.join(', ')}).`, flags);
}

function describe({ user, clientId, ip }: QuotaEntity): string {
  const named = (what: string, name: string | null | undefined): string[] => {
    if (name === undefined) return [];
    return [name === null ? `the default ${what}` : `${what} ${name}`];
  };
  return [...named('user', user), ...named('client', clientId), ...named('address', ip)].join(', ');
}
