/** `tidelog security acls`: lists, creates and deletes access control lists, like kafka-acls. */
import type { Acl, AclFilter } from '@tidelog/client';
import { parseHost, parsePrincipal } from '@tidelog/operations/acl-input';
import type { Command } from 'commander';
import {
  aclsOf,
  filtersOf,
  grantFiltersOf,
  principalOf,
  type GrantFlags,
  type ResourceFlags,
} from '../../support/acl-options.ts';
import { collect, withClient, withCommonOptions, type CommonFlags } from '../../support/common-options.ts';
import { printJson, printTable } from '../../support/output.ts';

interface ListFlags extends CommonFlags, ResourceFlags {
  readonly principal: readonly string[];
}

export function addAcls(security: Command): void {
  const acls = security.command('acls').description('list, create and delete ACLs');
  withResources(acls.command('list').description('list ACLs'))
    .option('--principal <type:name>', 'list only the ACLs of this principal (repeatable)', collect, [])
    .addHelpText('after', '\nExample:\n  tidelog security acls list --topic orders --resource-pattern-type match')
    .action((flags: ListFlags) => list(flags));
  withGrants(withResources(acls.command('create').description('create ACLs that allow or deny operations')))
    .addHelpText(
      'after',
      '\nExamples:\n  tidelog security acls create --allow-principal User:alice --operation Read --topic orders' +
        '\n  tidelog security acls create --allow-principal User:billing --consumer --topic orders --group billing',
    )
    .action((flags: CommonFlags & GrantFlags) => create(flags));
  withGrants(
    withResources(
      acls.command('delete').description('delete ACLs; if no principal is given, deletes all ACLs of the resource'),
    ),
  )
    .option('--force', 'accepted for compatibility; the command never prompts')
    .addHelpText(
      'after',
      '\nExample:\n  tidelog security acls delete --allow-principal User:alice --operation Read --topic orders',
    )
    .action((flags: CommonFlags & GrantFlags) => remove(flags));
}

function withResources(command: Command): Command {
  return withCommonOptions(command)
    .option('--topic <name>', 'topic name, or * for all topics (repeatable)', collect, [])
    .option('--group <name>', 'consumer group ID (repeatable)', collect, [])
    .option('--cluster', 'the cluster resource')
    .option('--transactional-id <id>', 'transactional ID (repeatable)', collect, [])
    .option('--delegation-token <id>', 'delegation token ID (repeatable)', collect, [])
    .option('--user-principal <type:name>', 'user resource, for delegation token operations (repeatable)', collect, [])
    .option(
      '--resource-pattern-type <type>',
      'literal or prefixed; list and delete also accept match (all ACLs that apply to the name) and any',
      'literal',
    );
}

function withGrants(command: Command): Command {
  return command
    .option(
      '--allow-principal <type:name>',
      'principal to allow, such as User:alice, or User:* for all users',
      collect,
      [],
    )
    .option('--deny-principal <type:name>', 'principal to deny; takes precedence over allow rules', collect, [])
    .option('--allow-host <address>', 'client address for --allow-principal (default: all hosts)', collect, [])
    .option('--deny-host <address>', 'client address for --deny-principal (default: all hosts)', collect, [])
    .option('--operation <name>', 'operation, such as Read, Write or Describe (repeatable; default: All)', collect, [])
    .option('--producer', 'select the operations that a producer needs on --topic')
    .option('--consumer', 'select the operations that a consumer needs on --topic and --group')
    .option('--idempotent', 'with --producer, add IdempotentWrite (needed before Kafka 2.8)');
}

async function list(flags: ListFlags): Promise<void> {
  const principals = flags.principal.length === 0 ? [undefined] : flags.principal.map(principalOf);
  const filters = filtersOf(flags).flatMap((filter) =>
    principals.map((principal) => (principal === undefined ? filter : { ...filter, principal })),
  );
  const found = await withClient(flags, ({ admin }) =>
    Promise.all(filters.map((filter) => admin.describeAcls(filter))),
  );
  print(flags, found.flat(), 'No ACLs found.');
}

async function create(flags: CommonFlags & GrantFlags): Promise<void> {
  const wanted = aclsOf(flags).map((acl) => ({
    ...acl,
    principal: parsePrincipal(acl.principal),
    host: parseHost(acl.host),
  }));
  await withClient(flags, ({ admin }) => admin.createAcls(wanted));
  print(flags, wanted, '');
}

async function remove(flags: CommonFlags & GrantFlags): Promise<void> {
  const hasPrincipal = flags.allowPrincipal.length + flags.denyPrincipal.length > 0;
  const { operation, allowHost, denyHost, producer, consumer, idempotent } = flags;
  const hasNarrowingOptions =
    [...operation, ...allowHost, ...denyHost].length > 0 || producer || consumer || idempotent;
  if (!hasPrincipal && hasNarrowingOptions === true) {
    throw new Error('specify --allow-principal or --deny-principal, or give only a resource to delete all of its ACLs');
  }
  const filters: AclFilter[] = hasPrincipal ? grantFiltersOf(flags) : filtersOf(flags);
  if (filters.some((filter) => Object.keys(filter).length === 0)) {
    throw new Error('specify a resource: --topic, --group, --cluster or --transactional-id');
  }
  const removed = await withClient(flags, async ({ admin }) => {
    const deleted: Acl[] = [];
    for (const filter of filters) deleted.push(...(await admin.deleteAcls(filter)));
    return deleted;
  });
  const matchesOnlyAll =
    hasPrincipal && flags.operation.length === 0 && flags.producer !== true && flags.consumer !== true;
  const hint = matchesOnlyAll
    ? ' Without --operation, --producer or --consumer, only ACLs for the All operation match.'
    : '';
  print(flags, removed, `No ACLs matched, so none were deleted.${hint}`);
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
      { title: 'HOST', value: ({ host }) => host },
    ],
  );
}
