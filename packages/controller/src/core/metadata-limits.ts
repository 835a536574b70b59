/**
 * Bounds the cluster metadata that clients can create. Every node keeps all metadata in memory and loads it again at
 * startup, so metadata that exhausts the heap would stop the whole cluster permanently.
 *
 * The limits reject only growth by client requests. Replay and deletion always succeed.
 */
import { ConfigResourceType, type ConfigTexts, type Settings } from '@tidelog/config';
import { textBytes } from '@tidelog/base';
import {
  resourceKey,
  resourceOfKey,
  type AclImage,
  type MetadataChanges,
  type MetadataImage,
  type PartitionRecord,
  type QuotaEntity,
} from '@tidelog/metadata';
import { ErrorCode } from '@tidelog/protocol';
import type { PartitionIndex } from './partition-index.ts';
import { rejection, type MaybeRejection } from './rejection.ts';

/** The kinds of metadata that are limited by size. */
export const metadataKinds = [
  'topic_configs',
  'group_configs',
  'broker_configs',
  'client_metrics',
  'client_quotas',
  'scram_credentials',
  'acls',
] as const;
export type MetadataKind = (typeof metadataKinds)[number];
export type LimitedKind = MetadataKind | 'broker_replicas';

/** A CreateTopics or CreatePartitions request that adds more partitions than this fails with POLICY_VIOLATION. */
export const maxPartitionsPerRequest = 10_000;

/** The estimated heap usage of each kind of metadata in an image. It is updated in time proportional to the changes. */
export class MetadataUsage {
  readonly #bytes = new Map<MetadataKind, number>();

  static of({ configs, clientQuotas, scram, acls }: MetadataImage): MetadataUsage {
    const usage = new MetadataUsage();
    const all = { configs: configs.byResource, clientQuotas: clientQuotas.entities, scram: scram.credentials, acls };
    usage.apply(undefined, all);
    return usage;
  }

  bytesOf(kind: MetadataKind): number {
    return this.#bytes.get(kind) ?? 0;
  }

  /** Accounts for the changes that a delta makes to the image `before`. */
  apply(
    before: MetadataImage | undefined,
    changes: Pick<MetadataChanges, 'configs' | 'clientQuotas' | 'scram' | 'acls'>,
  ): void {
    for (const [key, texts] of changes.configs) {
      const growth = configsBytes(key, texts) - configsBytes(key, before?.configs.byResource.get(key));
      this.#add(configKindOf(resourceOfKey(key).resourceType), growth);
    }
    for (const [key, quota] of changes.clientQuotas) {
      const growth = quotaBytes(quota?.entity) - quotaBytes(before?.clientQuotas.entities.get(key)?.entity);
      this.#add('client_quotas', growth);
    }
    for (const [key, credential] of changes.scram) {
      this.#add('scram_credentials', credentialBytes(credential) - credentialBytes(before?.scram.credentials.get(key)));
    }
    for (const [id, acl] of changes.acls) this.#add('acls', aclBytes(acl) - aclBytes(before?.acls.get(id)));
  }

  #add(kind: MetadataKind, growth: number): void {
    this.#bytes.set(kind, this.bytesOf(kind) + growth);
  }
}

const maxInvalidPerRequest = 200;
const notValidated = rejection(
  ErrorCode.INVALID_CONFIG,
  `The configs were not validated, because ${maxInvalidPerRequest} earlier resources have invalid configs.`,
);

export interface BudgetOptions {
  readonly settings: Settings;
  readonly usage: MetadataUsage;
  readonly index: PartitionIndex;
  readonly onRejected?: (kind: LimitedKind, message: string) => void;
}

/**
 * The capacity that is left for one request. It counts the items that the request has already added, because they are
 * not in the metadata image yet. Each method reserves capacity or returns POLICY_VIOLATION.
 */
export class MetadataBudget {
  readonly #options: BudgetOptions;
  readonly #addedBytes = new Map<MetadataKind, number>();
  readonly #addedReplicas = new Map<number, number>();
  #invalidCount = 0;

  constructor(options: BudgetOptions) {
    this.#options = options;
  }

  take(kind: MetadataKind, growth: number): MaybeRejection {
    if (growth <= 0) return undefined;
    const { settings, usage } = this.#options;
    const added = (this.#addedBytes.get(kind) ?? 0) + growth;
    const total = usage.bytesOf(kind) + added;
    if (total > settings.stateLimit(kind).max()) {
      return this.#reject(kind, `The ${descriptions[kind]} of the cluster would take ${total} bytes`);
    }
    this.#addedBytes.set(kind, added);
    return undefined;
  }

  takeConfigs(
    { resourceType, resourceName }: { readonly resourceType: number; readonly resourceName: string },
    { current, next }: { readonly current?: ConfigTexts; readonly next: ConfigTexts },
  ): MaybeRejection {
    const key = resourceKey(resourceType, resourceName);
    return this.take(configKindOf(resourceType), configsBytes(key, next) - configsBytes(key, current));
  }

  takeReplicas(partitions: readonly PartitionRecord[]): MaybeRejection {
    const { settings, index } = this.#options;
    const max = settings.stateLimit('broker_replicas').max();
    const added = new Map<number, number>();
    for (const { replicas } of partitions) {
      for (const id of replicas) added.set(id, (added.get(id) ?? this.#addedReplicas.get(id) ?? 0) + 1);
    }
    for (const [id, count] of added) {
      const total = index.replicasOn(id) + count;
      if (total > max) {
        return this.#reject('broker_replicas', `Broker ${id} would have ${total} replicas`);
      }
    }
    for (const [id, count] of added) this.#addedReplicas.set(id, count);
    return undefined;
  }

  /**
   * Runs a config validation unless too many have failed in this request. A failure is expensive, because its message
   * suggests the closest known key.
   */
  validate(check: () => MaybeRejection): MaybeRejection {
    if (this.#invalidCount === maxInvalidPerRequest) return notValidated;
    const failure = check();
    if (failure !== undefined) this.#invalidCount++;
    return failure;
  }

  #reject(kind: LimitedKind, detail: string): MaybeRejection {
    const { settings, onRejected } = this.#options;
    const { max, setting } = settings.stateLimit(kind);
    const message = `${detail}; the maximum is ${max()} (${setting}).`;
    onRejected?.(kind, message);
    return rejection(ErrorCode.POLICY_VIOLATION, message);
  }
}

const descriptions: Readonly<Record<MetadataKind, string>> = {
  topic_configs: 'topic configs',
  group_configs: 'group configs',
  broker_configs: 'dynamic broker configs',
  client_metrics: 'client metrics subscriptions',
  client_quotas: 'client quotas',
  scram_credentials: 'SCRAM credentials',
  acls: 'ACLs',
};

function configKindOf(resourceType: number): MetadataKind {
  switch (resourceType) {
    case ConfigResourceType.TOPIC:
      return 'topic_configs';
    case ConfigResourceType.GROUP:
      return 'group_configs';
    case ConfigResourceType.CLIENT_METRICS:
      return 'client_metrics';
    default:
      return 'broker_configs';
  }
}

/** Brokers parse list values, and a parsed element takes much more memory than its text. */
const listElementBytes = 48;

function configsBytes(key: string, texts: ConfigTexts | undefined): number {
  if (texts === undefined || texts.size === 0) return 0;
  let bytes = 256 + textBytes(key);
  for (const [name, value] of texts) bytes += textBytes(name) + textBytes(value) + listElementBytes * commasIn(value);
  return bytes;
}

function commasIn(text: string): number {
  let count = 0;
  for (let at = text.indexOf(','); at >= 0; at = text.indexOf(',', at + 1)) count++;
  return count;
}

/** The limit on the list elements in all config values of one request. Validation parses each of them. */
const maxListElementsPerRequest = 100_000;

export function checkListElements(
  resources: readonly { readonly configs: readonly { readonly value: string | null }[] }[],
): MaybeRejection {
  let count = 0;
  for (const { configs } of resources) {
    for (const { value } of configs) count += commasIn(value ?? '');
    if (count <= maxListElementsPerRequest) continue;
    const detail = `The config values have more than ${maxListElementsPerRequest} list elements. Split the request.`;
    return rejection(ErrorCode.POLICY_VIOLATION, detail);
  }
  return undefined;
}

/** The names are stored both in the entity and in its key. */
export function quotaBytes(entity: readonly QuotaEntity[] | undefined): number {
  return entity?.reduce((bytes, { entityName }) => bytes + 2 * textBytes(entityName), 512) ?? 0;
}

/** Salts of all usual lengths count the same, so that a password change is not growth. */
export function credentialBytes(credential: { readonly name: string; readonly salt: Uint8Array } | undefined): number {
  return credential === undefined ? 0 : 512 + 2 * textBytes(credential.name) + Math.max(128, credential.salt.length);
}

export function aclBytes(acl: Pick<AclImage, 'resourceName' | 'principal' | 'host'> | undefined): number {
  return acl === undefined ? 0 : 256 + textBytes(acl.resourceName) + textBytes(acl.principal) + textBytes(acl.host);
}
