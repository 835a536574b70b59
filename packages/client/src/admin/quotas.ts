/** Quotas of clients: how much users, client ids and addresses may have of each broker (KIP-546). */
import { AlterClientQuotas, DescribeClientQuotas } from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo } from '../cluster/target.ts';
import { throwIfError } from '../kafka-error.ts';
import type { AdminOptions } from './items.ts';

/**
 * `{ user: 'alice' }`, `{ clientId: 'billing' }`, both together, or `{ ip: '10.0.0.7' }`. Null stands for all that have
 * no quota of their own.
 */
export interface QuotaEntity {
  readonly user?: string | null | undefined;
  readonly clientId?: string | null | undefined;
  readonly ip?: string | null | undefined;
}

/** What entities have to look like; true stands for any name. Empty: all entities. */
export type QuotaFilter = { readonly [Part in keyof QuotaEntity]: QuotaEntity[Part] | true };

export type QuotaKey =
  | 'producer_byte_rate'
  | 'consumer_byte_rate'
  | 'request_percentage'
  | 'controller_mutation_rate'
  | 'connection_creation_rate';

export interface EntityQuotas {
  readonly entity: QuotaEntity;
  readonly quotas: Readonly<Partial<Record<QuotaKey, number>>>;
}

const wireTypes = { user: 'user', clientId: 'client-id', ip: 'ip' } as const;
const parts = Object.keys(wireTypes) as (keyof typeof wireTypes)[];
const matchTypes = { exact: 0, default: 1, any: 2 };

export async function describeQuotas(
  cluster: Cluster,
  filter: QuotaFilter,
  options: AdminOptions,
): Promise<EntityQuotas[]> {
  const components = parts.flatMap((part) => componentOf(wireTypes[part], filter[part]));
  const request = { components, strict: components.length > 0 };
  const answer = await cluster.request(routeTo.anyBroker, DescribeClientQuotas, request, options);
  throwIfError('Cannot read the quotas', answer.errorCode, answer.errorMessage);
  return (answer.entries ?? []).map(({ entity, values }) => ({
    entity: Object.fromEntries(
      entity.map(({ entityType, entityName }) => [
        parts.find((part) => wireTypes[part] === entityType) ?? entityType,
        entityName,
      ]),
    ),
    quotas: Object.fromEntries(values.map(({ key, value }) => [key, value])),
  }));
}

function componentOf(entityType: string, match: string | null | true | undefined) {
  if (match === undefined) return [];
  if (match === true) return [{ entityType, matchType: matchTypes.any, match: null }];
  return [{ entityType, matchType: match === null ? matchTypes.default : matchTypes.exact, match }];
}

export interface QuotaChange {
  readonly entity: QuotaEntity;
  /** Null takes a quota away. */
  readonly quotas: Readonly<Partial<Record<QuotaKey, number | null>>>;
}

export async function alterQuotas(cluster: Cluster, change: QuotaChange, options: AdminOptions): Promise<void> {
  const entity = parts.flatMap((part) => {
    const entityName = change.entity[part];
    return entityName === undefined ? [] : [{ entityType: wireTypes[part], entityName }];
  });
  const ops = Object.entries(change.quotas).map(([key, value]) => {
    return { key, value: value ?? 0, remove: value === null };
  });
  const request = { entries: [{ entity, ops }], validateOnly: false };
  const { entries } = await cluster.request(routeTo.anyBroker, AlterClientQuotas, request, options);
  for (const { errorCode, errorMessage } of entries) throwIfError('Cannot change the quotas', errorCode, errorMessage);
}
