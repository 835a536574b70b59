/**
 * The metadata of the cluster at one offset of the metadata log. An image is immutable. The next image shares all
 * unchanged parts with it, so keeping or comparing images is cheap.
 */
import type { Uuid } from '@tidelog/base';
import type {
  AcceptedLossRecord,
  ContentOf,
  RemoteOwnerRecord,
  RemoteCheckpointRecord,
  RemoteTopicRecord,
} from '../metadata-record.ts';
import { PersistentMap } from '../persistent-map.ts';
import { noIntentions, type BalancerIntentions } from './balancer-intentions.ts';
import { ClusterImage } from './cluster-image.ts';
import { ConfigsImage } from './configs-image.ts';
import { ClientQuotasImage } from './quotas-image.ts';
import { ScramImage, type AclImage, type DelegationTokenImage } from './security-images.ts';
import { TopicsImage } from './topics-image.ts';

/** The offset and epoch of the last record in an image. Both are -1 for the empty image. */
export interface MetadataProvenance {
  readonly offset: number;
  readonly epoch: number;
}

/** The finalized feature levels by feature name. A missing feature has level 0. */
export type FeaturesImage = PersistentMap<string, number>;

export type RemoteOwnerImage = ContentOf<RemoteOwnerRecord>;
export type RemoteTopicImage = ContentOf<RemoteTopicRecord>;
export type AcceptedLossImage = ContentOf<AcceptedLossRecord>;
type RemoteCheckpointImage = ContentOf<RemoteCheckpointRecord>;

export interface MetadataImage extends MetadataProvenance {
  readonly features: FeaturesImage;
  readonly cluster: ClusterImage;
  readonly topics: TopicsImage;
  readonly configs: ConfigsImage;
  readonly clientQuotas: ClientQuotasImage;
  /** The first producer ID that has not been allocated. */
  readonly nextProducerId: number;
  /** New schema IDs are greater than this value. It is 0 until the registry's topic may have lost records. */
  readonly schemaIdFloor: number;
  readonly balancer: BalancerIntentions;
  readonly scram: ScramImage;
  readonly acls: PersistentMap<Uuid, AclImage>;
  /** Keyed by token ID. */
  readonly delegationTokens: PersistentMap<string, DelegationTokenImage>;
  /** Undefined until the cluster claims the prefix in `remote.storage.url`. */
  readonly remoteOwner: RemoteOwnerImage | undefined;
  /** The offsets in the backup, by topic ID. */
  readonly remoteTopics: PersistentMap<Uuid, RemoteTopicImage>;
  /** The lost objects that readers skip, by topic ID. */
  readonly acceptedLosses: PersistentMap<Uuid, AcceptedLossImage>;
  /** Undefined until the first round of the backup. */
  readonly remoteCheckpoint: RemoteCheckpointImage | undefined;
}

export const emptyMetadataImage: MetadataImage = {
  offset: -1,
  epoch: -1,
  features: PersistentMap.empty(),
  cluster: ClusterImage.empty,
  topics: TopicsImage.empty,
  configs: ConfigsImage.empty,
  clientQuotas: ClientQuotasImage.empty,
  nextProducerId: 0,
  schemaIdFloor: 0,
  balancer: noIntentions,
  scram: ScramImage.empty,
  acls: PersistentMap.empty(),
  delegationTokens: PersistentMap.empty(),
  remoteOwner: undefined,
  remoteTopics: PersistentMap.empty(),
  acceptedLosses: PersistentMap.empty(),
  remoteCheckpoint: undefined,
};

export const metadataVersionFeature = 'metadata.version';

/** The feature that allows tiered storage. Only a node with `remote.storage.url` supports it. */
export const remoteStorageFeature = 'remote.storage.version';

export function isRemoteStorageEnabled({ features }: Pick<MetadataImage, 'features'>): boolean {
  return (features.get(remoteStorageFeature) ?? 0) > 0;
}

export const elrFeature = 'eligible.leader.replicas.version';

/** Returns true if the eligible leader replicas feature (KIP-966) is enabled. */
export function isElrEnabled(image: MetadataImage): boolean {
  return (image.features.get(elrFeature) ?? 0) > 0;
}

/** The key of an accepted loss whose records were in the leader's log instead of an object. */
export const localLossKey = 'local';

/** Returns true if an operator has accepted the loss of an object. Only its offsets identify a missing tail. */
export function isLossAccepted(
  image: MetadataImage,
  { topicId, partition }: { readonly topicId: Uuid; readonly partition: number },
  { key, from = Infinity, to = 0 }: { readonly key: string; readonly from?: number; readonly to?: number },
): boolean {
  const accepted = image.acceptedLosses.get(topicId)?.objects ?? [];
  return accepted.some((one) => one.partition === partition && one.key === key && one.from <= from && to <= one.to);
}
