/** Builds the `tidelog` commands that are equivalent to changes on the Security page. */
import { shellWord } from '@tidelog/base/shell-word';
import type { AclView, QuotaView } from '../api/security.ts';

const resourceOptions = {
  TOPIC: '--topic',
  GROUP: '--group',
  TRANSACTIONAL_ID: '--transactional-id',
  DELEGATION_TOKEN: '--delegation-token',
  USER: '--user-principal',
} as const;

/** The ACLs must differ only in their operations. */
export function aclCommand(subcommand: 'create' | 'delete', acls: readonly AclView[]): string | undefined {
  if (acls[0] === undefined) return undefined;
  const { principal, permission, host, resourceType, resourceName, patternType } = acls[0];
  const prefix = `--${permission.toLowerCase()}`;
  return [
    `tidelog security acls ${subcommand} ${prefix}-principal ${shellWord(principal)}`,
    ...(host === '*' ? [] : [`${prefix}-host ${shellWord(host)}`]),
    ...acls.map(({ operation }) => `--operation ${operation}`),
    resourceType === 'CLUSTER' ? '--cluster' : `${resourceOptions[resourceType]} ${shellWord(resourceName)}`,
    ...(patternType === 'PREFIXED' ? ['--resource-pattern-type prefixed'] : []),
  ].join(' ');
}

export function entityOptions({ user, clientId, ip }: QuotaView['entity']): string {
  return Object.entries({ user, client: clientId, ip })
    .flatMap(([part, name]) => {
      if (name === undefined) return [];
      return name === null ? `--${part}-defaults` : `--${part} ${shellWord(name)}`;
    })
    .join(' ');
}

export function quotaCommand({ entity, quotas }: QuotaView): string {
  const set = Object.entries(quotas).flatMap(([key, value]) => (typeof value === 'number' ? `${key}=${value}` : []));
  const removed = Object.entries(quotas).flatMap(([key, value]) => (value === null ? key : []));
  return [
    `tidelog security quotas set ${entityOptions(entity)}`,
    ...(set.length === 0 ? [] : [`--add-config ${set.join(',')}`]),
    ...(removed.length === 0 ? [] : [`--delete-config ${removed.join(',')}`]),
  ].join(' ');
}
