/**
 * What the options of `tidelog acls` mean, which are those of Kafka's kafka-acls: principals, hosts, operations and
 * resources in every combination, and `--producer` and `--consumer` for all that one of them needs.
 */
import type { Acl, AclFilter } from '@tidelog/client';

export interface ResourceFlags {
  readonly topic: readonly string[];
  readonly group: readonly string[];
  readonly transactionalId: readonly string[];
  readonly delegationToken: readonly string[];
  readonly userPrincipal: readonly string[];
  readonly cluster?: boolean;
  readonly resourcePatternType: string;
}

export interface GrantFlags extends ResourceFlags {
  readonly operation: readonly string[];
  readonly allowPrincipal: readonly string[];
  readonly denyPrincipal: readonly string[];
  readonly allowHost: readonly string[];
  readonly denyHost: readonly string[];
  readonly producer?: boolean;
  readonly consumer?: boolean;
  readonly idempotent?: boolean;
}

type Operation = Acl['operation'];
type Resource = Pick<Acl, 'resourceType' | 'resourceName'>;

const operations: readonly Operation[] = [
  'ALL',
  'READ',
  'WRITE',
  'CREATE',
  'DELETE',
  'ALTER',
  'DESCRIBE',
  'CLUSTER_ACTION',
  'DESCRIBE_CONFIGS',
  'ALTER_CONFIGS',
  'IDEMPOTENT_WRITE',
  'CREATE_TOKENS',
  'DESCRIBE_TOKENS',
  'TWO_PHASE_COMMIT',
];
const patternTypes = ['LITERAL', 'PREFIXED', 'MATCH', 'ANY'] as const;

/** The entries that the options make together. */
export function aclsOf(flags: GrantFlags): Acl[] {
  const patternType = patternTypeOf(flags);
  if (patternType !== 'LITERAL' && patternType !== 'PREFIXED') {
    throw new Error(`--resource-pattern-type is literal or prefixed here: ${patternType} is for looking and deleting`);
  }
  return grantsOf(flags).map((grant) => {
    return { ...grant, patternType: grant.resourceType === 'CLUSTER' ? 'LITERAL' : patternType };
  });
}

/** What finds those entries, under the wider pattern types too. */
export function grantFiltersOf(flags: GrantFlags): AclFilter[] {
  const patternType = patternTypeOf(flags);
  if (patternType === 'ANY') return grantsOf(flags);
  return patternType === 'MATCH' ? grantsOf(flags).map((grant) => ({ ...grant, patternType })) : aclsOf(flags);
}

function grantsOf(flags: GrantFlags): Omit<Acl, 'patternType'>[] {
  const { allowPrincipal, denyPrincipal, allowHost, denyHost } = flags;
  if (allowPrincipal.length + denyPrincipal.length === 0) {
    throw new Error('say who: --allow-principal User:alice, or --deny-principal User:bob');
  }
  if (allowHost.length > 0 && allowPrincipal.length === 0) throw new Error('--allow-host needs --allow-principal');
  if (denyHost.length > 0 && denyPrincipal.length === 0) throw new Error('--deny-host needs --deny-principal');
  const who = [
    ...grantees(allowPrincipal, allowHost).map((one) => ({ ...one, permission: 'ALLOW' as const })),
    ...grantees(denyPrincipal, denyHost).map((one) => ({ ...one, permission: 'DENY' as const })),
  ];
  return permissionsOf(flags).flatMap(([resource, operation]) =>
    who.map((one) => ({ ...one, ...resource, operation })),
  );
}

/** What finds entries; without a resource those of all. */
export function filtersOf(flags: ResourceFlags): AclFilter[] {
  const patternType = patternTypeOf(flags);
  const resources = resourcesOf(flags);
  if (resources.length === 0) return [{}];
  return resources.map((resource) => (patternType === 'ANY' ? resource : { ...resource, patternType }));
}

/** `alice` is short for `User:alice`. */
export function principalOf(text: string): string {
  return text.includes(':') ? text : `User:${text}`;
}

function grantees(principals: readonly string[], hosts: readonly string[]): Pick<Acl, 'principal' | 'host'>[] {
  const from = hosts.length === 0 ? ['*'] : hosts;
  return principals.flatMap((principal) => from.map((host) => ({ principal: principalOf(principal), host })));
}

function permissionsOf(flags: GrantFlags): (readonly [Resource, Operation])[] {
  const { topic, group, transactionalId, producer, consumer, idempotent } = flags;
  if (producer !== true && consumer !== true) {
    const resources = resourcesOf(flags);
    if (resources.length === 0) throw new Error('say what for: --topic, --group, --cluster or --transactional-id');
    const asked = flags.operation.length === 0 ? (['ALL'] as const) : flags.operation.map(operationOf);
    return resources.flatMap((resource) => asked.map((operation) => [resource, operation] as const));
  }
  if (flags.operation.length > 0)
    throw new Error('--producer and --consumer say the operations: leave out --operation');
  if (topic.length === 0) throw new Error('say which --topic it writes or reads');
  if (consumer === true && group.length === 0) throw new Error('say which --group the consumer is in');
  const each = (resourceType: Resource['resourceType'], names: readonly string[], needed: readonly Operation[]) =>
    names.flatMap((resourceName) => needed.map((one) => [{ resourceType, resourceName }, one] as const));
  return [
    ...(producer === true ? each('TOPIC', topic, ['WRITE', 'DESCRIBE', 'CREATE']) : []),
    ...(producer === true ? each('TRANSACTIONAL_ID', transactionalId, ['WRITE', 'DESCRIBE']) : []),
    ...(idempotent === true ? each('CLUSTER', [clusterName], ['IDEMPOTENT_WRITE']) : []),
    ...(consumer === true ? each('TOPIC', topic, ['READ', 'DESCRIBE']) : []),
    ...(consumer === true ? each('GROUP', group, ['READ']) : []),
  ];
}

const clusterName = 'kafka-cluster';

function resourcesOf(flags: ResourceFlags): Resource[] {
  const of = (resourceType: Resource['resourceType'], names: readonly string[]): Resource[] =>
    names.map((resourceName) => ({ resourceType, resourceName }));
  return [
    ...of('TOPIC', flags.topic),
    ...of('GROUP', flags.group),
    ...of('TRANSACTIONAL_ID', flags.transactionalId),
    ...of('DELEGATION_TOKEN', flags.delegationToken),
    ...of('USER', flags.userPrincipal.map(principalOf)),
    ...of('CLUSTER', flags.cluster === true ? [clusterName] : []),
  ];
}

/** `DescribeConfigs`, `describe_configs` and `describe-configs` are one. */
function operationOf(text: string): Operation {
  const letters = (word: string): string => word.replaceAll(/[^a-z]/gi, '').toUpperCase();
  const found = operations.find((operation) => letters(operation) === letters(text));
  if (found !== undefined) return found;
  throw new Error(`--operation is one of ${operations.join(', ')}, not "${text}"`);
}

function patternTypeOf({ resourcePatternType: text }: ResourceFlags): (typeof patternTypes)[number] {
  const found = patternTypes.find((type) => type === text.toUpperCase());
  if (found !== undefined) return found;
  throw new Error(`--resource-pattern-type is one of ${patternTypes.join(', ').toLowerCase()}, not "${text}"`);
}
