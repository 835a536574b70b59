/**
 * Interprets the options of `tidelog security acls`, which are the same as those of kafka-acls. Principals, hosts,
 * operations and resources expand to all combinations. `--producer` and `--consumer` expand to the operations that such
 * a client needs.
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

/** Returns the ACL bindings that the options describe. */
export function aclsOf(flags: GrantFlags): Acl[] {
  const patternType = patternTypeOf(flags);
  if (patternType !== 'LITERAL' && patternType !== 'PREFIXED') {
    throw new Error(
      `--resource-pattern-type must be literal or prefixed to create ACLs; ${patternType} is only a filter`,
    );
  }
  return grantsOf(flags).map((grant) => {
    return { ...grant, patternType: grant.resourceType === 'CLUSTER' ? 'LITERAL' : patternType };
  });
}

/** Returns filters for the ACL bindings that the options describe. Also accepts the pattern types MATCH and ANY. */
export function grantFiltersOf(flags: GrantFlags): AclFilter[] {
  const patternType = patternTypeOf(flags);
  if (patternType === 'ANY') return grantsOf(flags);
  return patternType === 'MATCH' ? grantsOf(flags).map((grant) => ({ ...grant, patternType })) : aclsOf(flags);
}

function grantsOf(flags: GrantFlags): Omit<Acl, 'patternType'>[] {
  const { allowPrincipal, denyPrincipal, allowHost, denyHost } = flags;
  if (allowPrincipal.length + denyPrincipal.length === 0) {
    throw new Error('specify a principal with --allow-principal or --deny-principal, for example User:alice');
  }
  if (allowHost.length > 0 && allowPrincipal.length === 0) throw new Error('--allow-host requires --allow-principal');
  if (denyHost.length > 0 && denyPrincipal.length === 0) throw new Error('--deny-host requires --deny-principal');
  const subjects = [
    ...grantees(allowPrincipal, allowHost).map((one) => ({ ...one, permission: 'ALLOW' as const })),
    ...grantees(denyPrincipal, denyHost).map((one) => ({ ...one, permission: 'DENY' as const })),
  ];
  return permissionsOf(flags).flatMap(([resource, operation]) =>
    subjects.map((one) => ({ ...one, ...resource, operation })),
  );
}

/** Returns one filter per resource, or a filter that matches all ACLs if no resource is given. */
export function filtersOf(flags: ResourceFlags): AclFilter[] {
  const patternType = patternTypeOf(flags);
  const resources = resourcesOf(flags);
  if (resources.length === 0) return [{}];
  return resources.map((resource) => (patternType === 'ANY' ? resource : { ...resource, patternType }));
}

/** Expands the shorthand `alice` to `User:alice`. */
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
    if (resources.length === 0)
      throw new Error('specify a resource: --topic, --group, --cluster or --transactional-id');
    const requested = flags.operation.length === 0 ? (['ALL'] as const) : flags.operation.map(operationOf);
    return resources.flatMap((resource) => requested.map((operation) => [resource, operation] as const));
  }
  if (flags.operation.length > 0) throw new Error('--operation cannot be combined with --producer or --consumer');
  if (topic.length === 0) throw new Error('--producer and --consumer require --topic');
  if (consumer === true && group.length === 0) throw new Error('--consumer requires --group');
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

/** Parses an operation name. `DescribeConfigs`, `describe_configs` and `describe-configs` are equivalent. */
function operationOf(text: string): Operation {
  const letters = (word: string): string => word.replaceAll(/[^a-z]/gi, '').toUpperCase();
  const found = operations.find((operation) => letters(operation) === letters(text));
  if (found !== undefined) return found;
  throw new Error(`invalid --operation "${text}": expected one of ${operations.join(', ')}`);
}

function patternTypeOf({ resourcePatternType: text }: ResourceFlags): (typeof patternTypes)[number] {
  const found = patternTypes.find((type) => type === text.toUpperCase());
  if (found !== undefined) return found;
  throw new Error(
    `invalid --resource-pattern-type "${text}": expected one of ${patternTypes.join(', ').toLowerCase()}`,
  );
}
