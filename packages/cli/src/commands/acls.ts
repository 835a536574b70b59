/** `tidelog acls`: what Kafka's kafka-acls does: shows, adds and removes access control lists. */
import type { Acl, AclFilter, Kafka } from '@tidelog/client';
import type { Command } from 'commander';
import {
  aclsOf,
  filtersOf,
  grantFiltersOf,
  principalOf,
  type GrantFlags,
  type ResourceFlags,
} from '../support/acl-options.ts';
import { collect, withClient, withCommonOptions, type CommonFlags } from '../support/common-options.ts';
import { printJson, printTable } from '../support/output.ts';

interface ListFlags extends CommonFlags, ResourceFlags {
  readonly principal: readonly string[];
}

export function addAcls(program: Command): void {
  const acls = program.command('acls').description('show, add and remove access control lists: who may do what');
  withResources(acls.command('list').description('show who may do what'))
    .option('--principal <type:name>', 'only what this one may do (repeatable)', collect, [])
    .addHelpText('after', '\nExample:\n  tidelog acls list --topic orders --resource-pattern-type match')
    .action((flags: ListFlags) => list(flags));
  withGrants(withResources(acls.command('create').description('allow or deny something')))
    .addHelpText(
      'after',
      '\nExamples:\n  tidelog acls create --allow-principal User:alice --operation Read --topic orders' +
        '\n  tidelog acls create --allow-principal User:billing --consumer --topic orders --group billing',
    )
    .action((flags: CommonFlags & GrantFlags) => create(flags));
  withGrants(
    withResources(acls.command('delete').description('take entries out; of a resource all, unless you say whose')),
  )
    .option('--force', 'as always: nothing is asked back')
    .addHelpText(
      'after',
      '\nExample:\n  tidelog acls delete --allow-principal User:alice --operation Read --topic orders',
    )
    .action((flags: CommonFlags & GrantFlags) => remove(flags));
}

function withResources(command: Command): Command {
  return withCommonOptions(command)
    .option('--topic <name>', 'a topic; * is all (repeatable)', collect, [])
    .option('--group <name>', 'a group (repeatable)', collect, [])
    .option('--cluster', 'the cluster as a whole')
    .option('--transactional-id <id>', 'a transactional id (repeatable)', collect, [])
    .option('--delegation-token <id>', 'a delegation token (repeatable)', collect, [])
    .option('--user-principal <type:name>', 'a user, for whom others make tokens (repeatable)', collect, [])
    .option(
      '--resource-pattern-type <type>',
      'how the names are meant: literal, prefixed; to look and delete also match (all that apply) and any',
      'literal',
    );
}

function withGrants(command: Command): Command {
  return command
    .option('--allow-principal <type:name>', 'whom it is allowed, such as User:alice; User:* is everybody', collect, [])
    .option('--deny-principal <type:name>', 'whom it is denied, whatever else allows it', collect, [])
    .option('--allow-host <address>', 'from where it is allowed; everywhere by default', collect, [])
    .option('--deny-host <address>', 'from where it is denied; everywhere by default', collect, [])
    .option('--operation <name>', 'Read, Write, Describe ...; All by default (repeatable)', collect, [])
    .option('--producer', 'all that a producer needs for --topic')
    .option('--consumer', 'all that a consumer needs for --topic and --group')
    .option('--idempotent', 'with --producer: also for idempotent producers of before Kafka 2.8');
}

async function list(flags: ListFlags): Promise<void> {
  const principals = flags.principal.length === 0 ? [undefined] : flags.principal.map(principalOf);
  const filters = filtersOf(flags).flatMap((filter) =>
    principals.map((principal) => (principal === undefined ? filter : { ...filter, principal })),
  );
  const found = await withClient(flags, ({ admin }) =>
    Promise.all(filters.map((filter) => admin.describeAcls(filter))),
  );
  print(flags, found.flat(), 'There are none.');
}

async function create(flags: CommonFlags & GrantFlags): Promise<void> {
  const wanted = aclsOf(flags);
  await withClient(flags, ({ admin }) => admin.createAcls(wanted));
  print(flags, wanted, '');
}

async function remove(flags: CommonFlags & GrantFlags): Promise<void> {
  const isOfSomebody = flags.allowPrincipal.length + flags.denyPrincipal.length > 0;
  const { operation, allowHost, denyHost, producer, consumer, idempotent } = flags;
  const isOfSome = [...operation, ...allowHost, ...denyHost].length > 0 || producer || consumer || idempotent;
  if (!isOfSomebody && isOfSome === true) {
    throw new Error('say whose: --allow-principal or --deny-principal; with a resource alone all its entries go');
  }
  const filters: AclFilter[] = isOfSomebody ? grantFiltersOf(flags) : filtersOf(flags);
  if (filters.some((filter) => Object.keys(filter).length === 0)) {
    throw new Error('say which: --topic, --group, --cluster or --transactional-id');
  }
  const gone = await withClient(flags, async ({ admin }) => {
    const deleted: Acl[] = [];
    for (const filter of filters) deleted.push(...(await admin.deleteAcls(filter)));
    return deleted;
  });
  const isAboutAll = isOfSomebody && flags.operation.length === 0 && flags.producer !== true && flags.consumer !== true;
  const hint = isAboutAll ? ' Without --operation, --producer or --consumer it is about entries for All.' : '';
  print(flags, gone, `None matched: nothing was deleted.${hint}`);
}

function print(flags: CommonFlags, acls: readonly Acl[], none: string): void {
  if (flags.json === true) return printJson(acls);
  if (acls.length === 0) return console.log(none);
  const key = ({ resourceType, resourceName, principal, operation }: Acl): string =>
    [resourceType, resourceName, principal, operation].join(' ');
  printTable(
    acls.toSorted((a, b) => key(a).localeCompare(key(b))),
    [
      { title: 'RESOURCE', value: ({ resourceType }) => resourceType },
      { title: 'NAME', value: ({ resourceName }) => resourceName },
      { title: 'PATTERN', value: ({ patternType }) => patternType },
      { title: 'PRINCIPAL', value: ({ principal }) => principal },
      { title: 'PERMISSION', value: ({ permission }) => permission },
      { title: 'OPERATION', value: ({ operation }) => operation },
      { title: 'FROM', value: ({ host }) => host },
    ],
  );
}
