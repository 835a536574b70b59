/** Access control lists: who may do what to which topics, groups and other resources. */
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
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo } from '../cluster/target.ts';
import { throwIfError } from '../kafka-error.ts';
import { forEachItem, resultsOf, type AdminOptions } from './items.ts';

/** `{ principal: 'User:alice', operation: 'READ', resourceType: 'TOPIC', resourceName: 'orders' }` */
export interface NewAcl {
  /** `User:alice`; `User:*` is everybody. */
  readonly principal: string;
  readonly operation: AclOperation | 'ALL';
  readonly resourceType: 'TOPIC' | 'GROUP' | 'CLUSTER' | 'TRANSACTIONAL_ID' | 'DELEGATION_TOKEN' | 'USER';
  /** `*` is all of the type; of type CLUSTER there is only `kafka-cluster`. */
  readonly resourceName: string;
  /** PREFIXED: all whose names begin like that. Default is LITERAL. */
  readonly patternType?: 'LITERAL' | 'PREFIXED';
  /** An address; default is `*`, all. */
  readonly host?: string;
  /** Default is ALLOW. DENY outweighs all that allow. */
  readonly permission?: 'ALLOW' | 'DENY';
}

export type Acl = Required<NewAcl>;

/** What is left out may be anything. */
export interface AclFilter extends Partial<Omit<NewAcl, 'patternType'>> {
  /** MATCH: all that apply to a resource of that name, prefixes and `*` included. */
  readonly patternType?: 'LITERAL' | 'PREFIXED' | 'MATCH';
}

export async function createAcls(cluster: Cluster, acls: readonly NewAcl[], options: AdminOptions): Promise<void> {
  const byName = new Map(acls.map((acl) => [describeAcl(acl), acl]));
  const ask = async (names: readonly string[], left: AdminOptions) => {
    const creations = names.flatMap((name) => byName.get(name) ?? []).map(creationOf);
    const { results } = await cluster.request(routeTo.anyBroker, CreateAcls, { creations }, left);
    return results.map((result, at) => ({ ...result, name: names[at] ?? '', result: undefined }));
  };
  await forEachItem(cluster, { what: 'Cannot create the ACL', names: [...byName.keys()], ask }, options);
}

export async function describeAcls(cluster: Cluster, filter: AclFilter, options: AdminOptions): Promise<Acl[]> {
  const answer = await cluster.request(routeTo.anyBroker, DescribeAcls, wireFilter(filter), options);
  throwIfError('Cannot read the ACLs', answer.errorCode, answer.errorMessage);
  return answer.resources.flatMap(({ acls, ...pattern }) => acls.map((acl) => aclOf({ ...acl, ...pattern })));
}

/** Gives what was deleted. */
export async function deleteAcls(cluster: Cluster, filter: AclFilter, options: AdminOptions): Promise<Acl[]> {
  const { filterResults } = await cluster.request(
    routeTo.anyBroker,
    DeleteAcls,
    { filters: [wireFilter(filter)] },
    options,
  );
  const [result] = filterResults;
  throwIfError('Cannot delete ACLs', result?.errorCode ?? 0, result?.errorMessage);
  const answers = (result?.matchingAcls ?? []).map((entry) => {
    const acl = aclOf(entry);
    return { name: describeAcl(acl), errorCode: entry.errorCode, errorMessage: entry.errorMessage, result: acl };
  });
  return Object.values(resultsOf('Cannot delete the ACL', answers));
}

function describeAcl(acl: NewAcl): string {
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

function wireFilter({ resourceType, patternType, operation, permission, ...texts }: AclFilter) {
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

/** A newer server may have words that this client does not: they are shown as their numbers. */
function aclOf(acl: WireAcl): Acl {
  const word = <W extends string>(words: Readonly<Record<W, number>>, code: number): W =>
    aclCodeName(words, code) ?? (String(code) as W);
  const { principal, host, resourceName } = acl;
  return {
    principal,
    operation: word(AclOperationCode, acl.operation) as Acl['operation'],
    resourceType: word(AclResourceType, acl.resourceType) as Acl['resourceType'],
    resourceName,
    patternType: word(AclPatternType, acl.patternType) as Acl['patternType'],
    host,
    permission: word(AclPermissionType, acl.permissionType) as Acl['permission'],
  };
}
