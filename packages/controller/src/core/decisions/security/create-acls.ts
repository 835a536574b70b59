/**
 * Applies CreateAcls. Each entry is validated separately. An entry that already exists succeeds without a new record.
 */
import { randomUuid } from '@tidelog/base';
import type { AclImage, MetadataRecord } from '@tidelog/metadata';
import {
  aclCodeName,
  AclOperationCode,
  AclPatternType,
  AclPermissionType,
  AclResourceType,
  checkNameLength,
  ErrorCode,
  type CreateAcls,
  type RequestOf,
  type ResponseInputOf,
} from '@tidelog/protocol';
import { clusterResource, isHostRange } from '@tidelog/security';
import type { DecisionContext, SteppedDecision } from '../../decision.ts';
import { aclBytes } from '../../metadata-limits.ts';
import { rejection, type MaybeRejection } from '../../rejection.ts';
import { MetadataLevel, metadataLevelOf } from '../../supported-features.ts';

export type CreateAclsRequest = RequestOf<typeof CreateAcls>;
type Creation = CreateAclsRequest['creations'][number];

export type CreateAclsResponse = ResponseInputOf<typeof CreateAcls>;

/** Kafka's limit on the records of one operation: a request that needs more is rejected as a whole. */
export const aclsPerRequestMax = 10_000;

export function* decideCreateAcls(
  { image, random, budget }: DecisionContext,
  { creations }: CreateAclsRequest,
): SteppedDecision<CreateAclsResponse> {
  const records: MetadataRecord[] = [];
  const existing = new Set<string>();
  for (const acl of image.acls.values()) {
    existing.add(contentOf(acl));
    yield;
  }
  const results: CreateAclsResponse['results'][number][] = [];
  for (const { resourcePatternType: patternType, ...creation } of creations) {
    yield;
    const acl = { ...creation, patternType };
    const content = contentOf(acl);
    const failure =
      check(creation, patternType, metadataLevelOf(image.features)) ??
      budget.take('acls', existing.has(content) ? 0 : aclBytes(acl));
    results.push(failure ?? { errorCode: ErrorCode.NONE, errorMessage: null });
    if (failure !== undefined || existing.has(content)) continue;
    if (records.length === aclsPerRequestMax) {
      const error = rejection(
        ErrorCode.POLICY_VIOLATION,
        `The request exceeds the limit of ${aclsPerRequestMax} new ACLs.`,
      );
      return { records: [], response: { results: creations.map(() => error) } };
    }
    records.push({ type: 'accessControlEntry', id: randomUuid(random), ...acl });
    existing.add(content);
  }
  return { records, response: { results } };
}

function contentOf(acl: Omit<AclImage, 'id'>): string {
  const { resourceType, patternType, operation, permissionType, host, principal, resourceName } = acl;
  const codes = `${resourceType} ${patternType} ${operation} ${permissionType}`;
  return `${codes} ${host} ${principal.length} ${principal} ${resourceName}`;
}

function check(
  creation: Omit<Creation, 'resourcePatternType'>,
  patternType: number,
  metadataLevel: number,
): MaybeRejection {
  const { resourceType, resourceName, principal, operation, permissionType, host } = creation;
  const invalid = (detail: string): MaybeRejection => rejection(ErrorCode.INVALID_REQUEST, detail);
  const tooLong =
    checkNameLength('ACL resource name', resourceName) ??
    checkNameLength('principal', principal) ??
    checkNameLength('ACL host', host);
  if (tooLong !== undefined) return tooLong;
  if (!isSpecific(AclResourceType, resourceType)) return invalid(`Invalid resourceType ${resourceType}`);
  if (patternType !== AclPatternType.LITERAL && patternType !== AclPatternType.PREFIXED) {
    return invalid(`Invalid patternType ${patternType}: expected LITERAL or PREFIXED`);
  }
  if (!isSpecific(AclOperationCode, operation)) return invalid(`Invalid operation ${operation}`);
  if (!isSpecific(AclPermissionType, permissionType)) return invalid(`Invalid permissionType ${permissionType}`);
  if (resourceName === '') return invalid('Resource name should not be empty');
  if (resourceType === AclResourceType.CLUSTER && resourceName !== clusterResource.name) {
    return invalid(`The only valid name for the CLUSTER resource is ${clusterResource.name}`);
  }
  if (!/^[^:]+:./.test(principal)) return invalid(`Could not parse principal "${principal}": expected User:<name>`);
  if (!host.includes('/'))
    return host === '' ? invalid('The host must not be empty. Use * to match all hosts.') : undefined;
  if (!isHostRange(host)) return invalid(`Invalid host ${host}: expected an IP address, a CIDR range or *`);
  if (metadataLevel >= MetadataLevel.CIDR_ACLS) return undefined;
  // Older brokers would treat the range as a host name, so the ACL would never match.
  return rejection(
    ErrorCode.UNSUPPORTED_VERSION,
    'CIDR host ranges require metadata.version 4.4-IV1. Upgrade it, or create one ACL per host.',
  );
}

/** Returns true if `code` is a known value other than ANY, which is valid only in filters. */
function isSpecific(words: Readonly<Record<string, number>>, code: number): boolean {
  const word = aclCodeName(words, code);
  return word !== undefined && word !== 'ANY';
}
