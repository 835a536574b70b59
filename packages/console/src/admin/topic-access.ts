/**
 * Lists the principals that can use a topic. The ACLs only supply the names. The broker's authorizer decides, so the
 * result includes DENY entries, implied operations, super users and allow.everyone.if.no.acl.found.
 */
import type { Authorizer } from '@tidelog/security';
import type { AclView, TopicAccessView } from '../api/security.ts';
import { operationsByResource } from '../core/security-names.ts';

const anyPrincipal = 'User:*';
const anyHost = '*';
const operations = operationsByResource.TOPIC.filter((operation) => operation !== 'ALL');

export function principalsOfTopic(
  authorizer: Authorizer,
  topic: string,
  acls: readonly AclView[],
): TopicAccessView['principals'] {
  const named = new Set(acls.map(({ principal }) => principal));
  named.delete(anyPrincipal);
  const rowOf = (principal: string, host: string) => {
    // The first address of a CIDR range stands for the range.
    const context = { principal, remoteAddress: host.replace(/\/.*/, ''), listenerName: '' };
    const resource = { type: 'TOPIC', name: topic } as const;
    return {
      principal,
      host,
      operations: operations.filter((one) => authorizer.authorize(context, one, resource, 'filter')),
    };
  };
  return [...[...named].toSorted(), anyPrincipal].flatMap((principal) => {
    const applying = acls.filter((acl) => acl.principal === principal || acl.principal === anyPrincipal);
    const general = rowOf(principal, anyHost);
    const specific = Array.from(new Set(applying.map(({ host }) => host)), (host) => rowOf(principal, host));
    return [general, ...specific.filter((row) => row.operations.join() !== general.operations.join())];
  });
}
