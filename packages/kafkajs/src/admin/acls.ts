/** The admin client's access control lists, by kafkajs's numbers, which are the protocol's. */
import { CreateAcls, DeleteAcls, DescribeAcls, routeTo } from '@tidelog/client';
import { requireList, requireNumberOf, requireThat } from '../check.ts';
import { explaining, protocolError } from '../explain.ts';
import { AclOperationTypes, AclPermissionTypes, AclResourceTypes, ResourcePatternTypes } from '../numbers.ts';
import type { OpenClient } from './open-client.ts';

export interface Acl {
  principal: string;
  host: string;
  operation: AclOperationTypes;
  permissionType: AclPermissionTypes;
}

export interface AclResource {
  resourceType: AclResourceTypes;
  resourceName: string;
  resourcePatternType: ResourcePatternTypes;
}

export type AclEntry = Acl & AclResource;
export type DescribeAclResource = AclResource & { acls: Acl[] };

export interface DescribeAclResponse {
  throttleTime: number;
  errorCode: number;
  errorMessage?: string;
  resources: DescribeAclResource[];
}

export interface AclFilter {
  resourceType: AclResourceTypes;
  resourceName?: string;
  resourcePatternType: ResourcePatternTypes;
  principal?: string;
  host?: string;
  operation: AclOperationTypes;
  permissionType: AclPermissionTypes;
}

export interface MatchingAcl extends AclEntry {
  errorCode: number;
  errorMessage?: string;
}

export interface DeleteAclFilterResponses {
  errorCode: number;
  errorMessage?: string;
  matchingAcls: MatchingAcl[];
}

export interface DeleteAclResponse {
  throttleTime: number;
  filterResponses: DeleteAclFilterResponses[];
}

export interface AclAdmin {
  createAcls(request: { acl: AclEntry[] }): Promise<boolean>;
  describeAcls(filter: AclFilter): Promise<DescribeAclResponse>;
  deleteAcls(request: { filters: AclFilter[] }): Promise<DeleteAclResponse>;
}

export function aclAdmin(open: OpenClient): AclAdmin {
  return {
    async createAcls({ acl }) {
      requireList('ACL', acl);
      requireThat(acl.length > 0, 'Empty ACL array');
      for (const one of acl) {
        checkNumbers(one);
        const isText = [one.principal, one.host, one.resourceName].every((text) => typeof text === 'string');
        requireThat(isText, 'Invalid ACL array: principal, host and resourceName have to be strings');
      }
      const { cluster } = await open();
      const { results } = await explaining(() => cluster.request(routeTo.anyBroker, CreateAcls, { creations: acl }));
      checkAll(results);
      return true;
    },
    async describeAcls(filter) {
      checkNumbers(filter);
      const { cluster } = await open();
      const answer = await explaining(() => cluster.request(routeTo.anyBroker, DescribeAcls, wireFilter(filter)));
      checkAll([answer]);
      const resources = answer.resources.map(({ patternType, ...resource }) => {
        return { ...resource, resourcePatternType: patternType } as DescribeAclResource;
      });
      return { throttleTime: 0, errorCode: 0, resources };
    },
    async deleteAcls({ filters }) {
      requireList('ACL Filter', filters);
      requireThat(filters.length > 0, 'Empty ACL Filter array');
      for (const filter of filters) checkNumbers(filter);
      const { cluster } = await open();
      const request = { filters: filters.map(wireFilter) };
      const { filterResults } = await explaining(() => cluster.request(routeTo.anyBroker, DeleteAcls, request));
      checkAll(filterResults);
      const filterResponses = filterResults.map(({ errorCode, errorMessage, matchingAcls }) => ({
        errorCode,
        errorMessage: errorMessage as string,
        matchingAcls: matchingAcls.map(({ patternType, ...acl }) => {
          return { ...acl, resourcePatternType: patternType } as MatchingAcl;
        }),
      }));
      return { throttleTime: 0, filterResponses };
    },
  };
}

function checkNumbers({ operation, permissionType, resourceType, resourcePatternType }: AclFilter): void {
  requireNumberOf('operation type', AclOperationTypes, operation);
  requireNumberOf('resource pattern type', ResourcePatternTypes, resourcePatternType);
  requireNumberOf('permission type', AclPermissionTypes, permissionType);
  requireNumberOf('resource type', AclResourceTypes, resourceType);
}

function wireFilter({ resourceType, resourcePatternType, operation, permissionType, ...texts }: AclFilter) {
  return {
    resourceTypeFilter: resourceType,
    resourceNameFilter: texts.resourceName ?? null,
    patternTypeFilter: resourcePatternType,
    principalFilter: texts.principal ?? null,
    hostFilter: texts.host ?? null,
    operation,
    permissionType,
  };
}

function checkAll(answers: readonly { readonly errorCode: number; readonly errorMessage: string | null }[]): void {
  const failed = answers.find(({ errorCode }) => errorCode !== 0);
  if (failed !== undefined) throw protocolError(failed.errorCode, failed.errorMessage ?? 'The ACLs were rejected');
}
