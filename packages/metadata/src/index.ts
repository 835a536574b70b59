export * from './metadata-record.ts';
export { decodeRecord, encodeRecord, MetadataRecordError, supportedMetadataLevel } from './record-codec.ts';
export { PersistentMap } from './persistent-map.ts';
export { DenseMap } from './dense-map.ts';
export * from './image/metadata-image.ts';
export * from './image/topics-image.ts';
export * from './image/cluster-image.ts';
export * from './image/configs-image.ts';
export * from './image/quotas-image.ts';
export * from './image/security-images.ts';
export {
  MetadataDelta,
  type Changes,
  type MetadataChanges,
  type MetadataDeltaOptions,
} from './delta/metadata-delta.ts';
export { addressFindings, type AddressFinding, type AdvertisedAddress } from './advertised-addresses.ts';
export * from './authorizer/principal.ts';
export { ReplayError } from './delta/replay-error.ts';
export { TopicDelta, TopicsDelta } from './delta/topics-delta.ts';
export {
  changedPartition,
  DirectoryId,
  hasDirectory,
  isOnlineDirectory,
  partitionOf,
  samePartition,
} from './delta/partition-replay.ts';
export { newPartition } from './new-partition.ts';
export { imageToRecords, snapshotValues, deltaFromEmpty } from './image-records.ts';
export type { MetadataPublisher } from './metadata-publisher.ts';
export {
  MetadataLoader,
  type CommittedMetadata,
  type MetadataChange,
  type MetadataLoaderOptions,
  type SnapshotSource,
} from './metadata-loader.ts';
export * from './config/config-definition.ts';
export {
  brokerDefinition,
  configDefinitions,
  isListenerKey,
  type ConfigDefinitions,
  type ConfigTable,
  type TopicConfigValues,
} from './config/config-tables.ts';
export { ConfigError, defaultValue, formatConfigValue, parseConfigValue } from './config/config-value.ts';
export {
  validateClientMetricsConfig,
  validateDynamicBrokerConfig,
  validateGroupConfig,
  validateTopicConfig,
  type ConfigValues,
} from './config/config-validation.ts';
export * from './config/effective-config.ts';
export { amountsToKeep, cleanerConfigOf, producerRulesOf } from './config/log-store-config.ts';
export { limitsByAddress } from './config/limits-by-address.ts';
export { logConfigOf, topicConfigValues } from './config/log-config.ts';
export {
  allowAll,
  authorizedOperations,
  clusterResource,
  type AuthorizationContext,
  type Authorizer,
  type Operation,
  type Purpose,
  type Resource,
  type ResourceType,
} from './authorizer/authorizer.ts';
export { answerDescribeAcls, refuseAclRequest, unknownFilter, type AclRefusal } from './authorizer/acl-requests.ts';
export { aclMatcher, type AclFilter } from './authorizer/core/acl-filter.ts';
export { StandardAuthorizer, superUsersOf } from './authorizer/standard-authorizer.ts';
export { ClientQuotas, type ClientQuotasOptions, type QuotaKey, type QuotaRequest } from './quotas/client-quotas.ts';
export { nearestKey } from './config/nearest-key.ts';
export { isSecretKey } from './config/secret-keys.ts';
export { unreadKey, type UnreadKey } from './config/unread-keys.ts';
