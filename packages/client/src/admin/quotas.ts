/** Describes and alters client quotas, which limit users, client IDs and IP addresses on each broker (KIP-546). */
import { AlterClientQuotas, DescribeClientQuotas } from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo } from '../cluster/target.ts';
import { throwIfError } from '../kafka-error.ts';
import type { AdminOptions } from './items.ts';

/**
 * The clients that a quota applies to: `{ user: 'alice' }`, `{ clientId: 'billing' }`, both together, or `{ ip:
 * '10.0.0.7' }`. `null` means the default entity, which applies to clients that have no quota of their own.
 */
export interface QuotaEntity {
  /** The user name, or `null` for the default user. */
  readonly user?: string | null | undefined;
  /** The client ID, or `null` for the default client ID. */
  readonly clientId?: string | null | undefined;
  /** The IP address, or `null` for the default IP address. */
  readonly ip?: string | null | undefined;
}

/**
 * Selects the entities that have exactly these components. `true` matches any name. An empty filter selects all
 * entities.
 */
export type QuotaFilter = { readonly [Part in keyof QuotaEntity]: QuotaEntity[Part] | true };

/** The name of a quota. Rates are per second and per broker. */
export type QuotaKey =
  | 'producer_byte_rate'
  | 'consumer_byte_rate'
  | 'request_percentage'
  | 'controller_mutation_rate'
  | 'connection_creation_rate';

/** The quotas that are set for one entity. */
export interface EntityQuotas {
  /** The user, client ID or IP address that the quotas apply to. */
  readonly entity: QuotaEntity;
  /** The values by quota key. */
  readonly quotas: Readonly<Partial<Record<QuotaKey, number>>>;
}

const wireTypes = { user: 'user', clientId: 'client-id', ip: 'ip' } as const;
const parts = Object.keys(wireTypes) as (keyof typeof wireTypes)[];
const matchTypes = { exact: 0, default: 1, any: 2 };

export async function describeClientQuotas(
  cluster: Cluster,
  filter: QuotaFilter,
  options: AdminOptions,
): Promise<EntityQuotas[]> {
  const components = parts.flatMap((part) => componentOf(wireTypes[part], filter[part]));
  const request = { components, strict: components.length > 0 };
  const response = await cluster.request(routeTo.anyBroker, DescribeClientQuotas, request, options);
  throwIfError('Cannot describe the client quotas', response.errorCode, response.errorMessage);
  return (response.entries ?? []).map(({ entity, values }) => ({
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

/** Changes to the quotas of one entity. */
export interface QuotaChange {
  /** The user, client ID or IP address that the quotas apply to. */
  readonly entity: QuotaEntity;
  /** The new values by quota key. `null` removes a quota. */
  readonly quotas: Readonly<Partial<Record<QuotaKey, number | null>>>;
}

export async function alterClientQuotas(cluster: Cluster, change: QuotaChange, options: AdminOptions): Promise<void> {
  const entity = parts.flatMap((part) => {
    const entityName = change.entity[part];
    return entityName === undefined ? [] : [{ entityType: wireTypes[part], entityName }];
  });
  const ops = Object.entries(change.quotas).map(([key, value]) => {
    return { key, value: value ?? 0, remove: value === null };
  });
  const request = { entries: [{ entity, ops }], validateOnly: false };
  const { entries } = await cluster.request(routeTo.anyBroker, AlterClientQuotas, request, options);
  for (const { errorCode, errorMessage } of entries)
    throwIfError('Cannot alter the client quotas', errorCode, errorMessage);
}
