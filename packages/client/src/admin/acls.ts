/** Creates, describes and deletes ACLs. */
import {
  AclOperationCode,
  AclPatternType,
  AclPermissionType,
  AclResourceType,
  aclCodeName,
  CreateAcls,
  DeleteAcls,
  DescribeAcls,
  type AclOperation,
} from '@tidelog/protocol';
import { checkOptions } from '../check-options.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo, type RequestTarget } from '../cluster/target.ts';
import { KafkaError, throwIfError } from '../kafka-error.ts';
import { asList, asVoid, outcomeOf, runBatch, unwrap, type AdminOptions } from './items.ts';

/**
 * An ACL to create, for example `{ principal: 'User:alice', operation: 'READ', resourceType: 'TOPIC', resourceName:
 * 'orders' }`.
 */
export interface NewAcl {
  /** The principal, such as `User:alice`. `User:*` matches all users. */
  readonly principal: string;
  /** The operation to allow or deny. */
  readonly operation: AclOperation | 'ALL';
  /** The type of the resource that the ACL applies to. */
  readonly resourceType: 'TOPIC' | 'GROUP' | 'CLUSTER' | 'TRANSACTIONAL_ID' | 'DELEGATION_TOKEN' | 'USER';
  /** The resource name. `*` matches all resources of the type. The only `CLUSTER` resource is `kafka-cluster`. */
  readonly resourceName: string;
  /**
   * `PREFIXED` matches all resources whose names start with `resourceName`.
   * @defaultValue `'LITERAL'`
   */
  readonly patternType?: 'LITERAL' | 'PREFIXED';
  /**
   * The client's IP address.
   * @defaultValue `'*'`, which matches all hosts
   */
  readonly host?: string;
  /**
   * Whether the ACL allows or denies the operation. `DENY` takes precedence over `ALLOW`.
   * @defaultValue `'ALLOW'`
   */
  readonly permission?: 'ALLOW' | 'DENY';
}

/** An ACL as stored in the cluster, with all fields set. */
export type Acl = Required<NewAcl>;

/** Selects ACLs. An omitted field matches any value. */
export interface AclFilter extends Partial<Omit<NewAcl, 'patternType'>> {
  /** `MATCH` selects all ACLs that apply to the named resource, including prefixed and wildcard ACLs. */
  readonly patternType?: 'LITERAL' | 'PREFIXED' | 'MATCH';
}

export async function createAcls(cluster: Cluster, acls: readonly NewAcl[], options: AdminOptions): Promise<void> {
  for (const acl of acls) checkFields('ACL', acl);
  const send = async (target: RequestTarget, items: NewAcl[], attempt: AdminOptions) => {
    const { results } = await cluster.request(target, CreateAcls, { creations: items.map(creationOf) }, attempt);
    const names = items.map(aclName);
    return results.map((result, at) => ({ ...result, name: names[at] ?? '', result: undefined }));
  };
  const targetOf = (): RequestTarget => routeTo.anyBroker;
  const batch = { action: 'Cannot create the ACL', items: acls, nameOf: aclName, targetOf, send };
  unwrap(await runBatch(cluster, batch, options), asVoid);
}

export async function describeAcls(cluster: Cluster, filter: AclFilter, options: AdminOptions): Promise<Acl[]> {
  const response = await cluster.request(routeTo.anyBroker, DescribeAcls, wireFilter(filter), options);
  throwIfError('Cannot describe the ACLs', response.errorCode, response.errorMessage);
  return response.resources.flatMap(({ acls, ...pattern }) => acls.map((acl) => aclOf({ ...acl, ...pattern })));
}

export async function deleteAcls(cluster: Cluster, filter: AclFilter, options: AdminOptions): Promise<Acl[]> {
  const { filterResults } = await cluster.request(
    routeTo.anyBroker,
    DeleteAcls,
    { filters: [wireFilter(filter)] },
    options,
  );
  const [result] = filterResults;
  throwIfError('Cannot delete ACLs', result?.errorCode ?? 0, result?.errorMessage);
  const responses = (result?.matchingAcls ?? []).map((entry) => {
    const acl = aclOf(entry);
    return { name: aclName(acl), errorCode: entry.errorCode, errorMessage: entry.errorMessage, result: acl };
  });
  return unwrap(outcomeOf('Cannot delete the ACL', responses), asList);
}

/** An ignored field would make a filter match more ACLs than intended, or turn a DENY into an ALLOW. */
function checkFields(what: string, fields: AclFilter): void {
  if (typeof fields !== 'object' || Array.isArray(fields))
    throw new KafkaError('INVALID_ARGUMENT', `Invalid ${what} ${JSON.stringify(fields)}: expected one object`);
  const resource = { resourceType: true, resourceName: true, patternType: true } as const;
  checkOptions(what, fields, { ...resource, principal: true, host: true, operation: true, permission: true });
}

export function aclName(acl: NewAcl): string {
  const { permission = 'ALLOW', principal, operation, host = '*', patternType = 'LITERAL' } = acl;
  const resource = `${patternType} ${acl.resourceType} ${acl.resourceName}`;
  return `${permission} ${principal} ${operation} from ${host} on ${resource}`;
}

function creationOf(acl: NewAcl) {
  const { principal, operation, resourceType, resourceName, host = '*' } = acl;
  return {
    principal,
    host,
    resourceName,
    resourceType: AclResourceType[resourceType],
    resourcePatternType: AclPatternType[acl.patternType ?? 'LITERAL'],
    operation: AclOperationCode[operation],
    permissionType: AclPermissionType[acl.permission ?? 'ALLOW'],
  };
}

function wireFilter(filter: AclFilter) {
  checkFields('ACL filter', filter);
  const { resourceType, patternType, operation, permission, ...texts } = filter;
  return {
    resourceTypeFilter: AclResourceType[resourceType ?? 'ANY'],
    resourceNameFilter: texts.resourceName ?? null,
    patternTypeFilter: AclPatternType[patternType ?? 'ANY'],
    principalFilter: texts.principal ?? null,
    hostFilter: texts.host ?? null,
    operation: AclOperationCode[operation ?? 'ANY'],
    permissionType: AclPermissionType[permission ?? 'ANY'],
  };
}

interface WireAcl {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly patternType: number;
  readonly principal: string;
  readonly host: string;
  readonly operation: number;
  readonly permissionType: number;
}

/** Converts an ACL's protocol codes to names. An unknown code is converted to a string of its digits. */
function aclOf(acl: WireAcl): Acl {
  const nameOf = <W extends string>(codes: Readonly<Record<W, number>>, code: number): W =>
    aclCodeName(codes, code) ?? (String(code) as W);
  const { principal, host, resourceName } = acl;
  return {
    principal,
    operation: nameOf(AclOperationCode, acl.operation) as Acl['operation'],
    resourceType: nameOf(AclResourceType, acl.resourceType) as Acl['resourceType'],
    resourceName,
    patternType: nameOf(AclPatternType, acl.patternType) as Acl['patternType'],
    host,
    permission: nameOf(AclPermissionType, acl.permissionType) as Acl['permission'],
  };
}
