/** Configuration key tables, parsing and validation. */
export type { ConfigDefinition, ConfigType } from './config-definition.ts';
export { ConfigResourceType, type ConfigTexts } from './config-resource.ts';
export { arrayMax, longMax } from './config-spec.ts';
export {
  brokerDefinition,
  configDefinitions,
  unprefixedKey,
  type BrokerKey,
  type BrokerSettings,
  type ConfigTable,
  type GroupConfigValues,
  type TopicConfigValues,
} from './config-tables.ts';
export {
  validateClientMetricsConfig,
  validateDynamicBrokerConfig,
  validateGroupConfig,
  validateTopicConfig,
} from './config-validation.ts';
export { ConfigError } from './config-value.ts';
export {
  ConfigSource,
  autoRetentionKey,
  topicConfigOf,
  effectiveBrokerConfig,
  effectiveClientMetricsConfig,
  effectiveGroupConfig,
  effectiveTopicConfig,
  groupConfigValues,
  overrideOf,
  topicConfigValues,
  type ConfigContext,
  type EffectiveConfig,
  type EffectiveConfigs,
} from './effective-config.ts';
export { hiddenSettings } from './hidden-settings.ts';
export { ignoredKey } from './ignored-keys.ts';
export { staticWarnings, whyIneffective, type NodeLayout } from './ineffective-settings.ts';
export { limitsByAddress } from './limits-by-address.ts';
export { nearMissOf, securityKeys, unknownKeyText } from './near-misses.ts';
export { Checks, SettingsError } from './node/checks.ts';
export { impliedListenerOf, rejectZookeeperMode, withImpliedSettings } from './node/implied-settings.ts';
export { hasPlaceholder } from './node/config-providers.ts';
export { ConfigReader } from './node/config-reader.ts';
export {
  parseEndpoints,
  parseHostPorts,
  parsePort,
  parseVoters,
  splitList,
  type Endpoint,
  type Voter,
} from './node/endpoints.ts';
export { allowEveryoneKey, superUsersKey } from './node/extra-keys.ts';
export { withImageSecrets } from './node/image-secrets.ts';
export {
  checkAdvertisedHost,
  combinedNodeSettings,
  formatProperties,
  replicationSettings,
  toProperties,
  withAdvertisedListener,
  type NodeAddress,
  type NodeSettings,
} from './node/local-cluster.ts';
export { memoryLimitKey, memoryScale } from './node/memory-budgets.ts';
export { collectProperties, readProperties, type Properties, type PropertySources } from './node/properties.ts';
export { decodeProperties, parseUsers, readPropertiesFile } from './node/properties-file.ts';
export { parseStartupTopics, type StartupTopic } from './node/startup-topics.ts';
export { rejectUnenforcedSetting } from './node/unenforced-settings.ts';
export { isSecretKey } from './secret-keys.ts';
export { defaultSettings, Settings, type OptionalSettings } from './settings.ts';
export type { StateKind } from './state-limits.ts';
export { parseOffsetReset } from './offset-reset.ts';
export { allowedConfigsKey, parseTopicConfigRules, type TopicConfigRule } from './topic-config-rules.ts';
