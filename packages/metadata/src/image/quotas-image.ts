/** The client quotas in a metadata image. */
import type { QuotaEntity } from '../metadata-record.ts';
import { PersistentMap } from '../persistent-map.ts';

export interface ClientQuotaImage {
  /** Sorted by entity type. */
  readonly entity: readonly QuotaEntity[];
  /** The quota values by key, such as producer_byte_rate. Never empty. */
  readonly values: ReadonlyMap<string, number>;
}

/** Returns the key under which the image stores an entity. The order of the components does not matter. */
export function quotaEntityKey(entity: readonly QuotaEntity[]): string {
  return JSON.stringify(sortedEntity(entity).map((part) => [part.entityType, part.entityName]));
}

export function entityOfKey(key: string): QuotaEntity[] {
  const parts = JSON.parse(key) as [string, string | null][];
  return parts.map(([entityType, entityName]) => ({ entityType, entityName }));
}

export function sortedEntity(entity: readonly QuotaEntity[]): QuotaEntity[] {
  return entity.toSorted((a, b) => {
    if (a.entityType < b.entityType) return -1;
    return a.entityType > b.entityType ? 1 : 0;
  });
}

export class ClientQuotasImage {
  static readonly empty = new ClientQuotasImage(PersistentMap.empty());

  /** Keyed by `quotaEntityKey()`. */
  readonly entities: PersistentMap<string, ClientQuotaImage>;

  constructor(entities: PersistentMap<string, ClientQuotaImage>) {
    this.entities = entities;
  }

  get(entity: readonly QuotaEntity[]): ClientQuotaImage | undefined {
    return this.entities.get(quotaEntityKey(entity));
  }
}
