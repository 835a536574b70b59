/**
 * Handles DescribeConfigs v1-4 for topics, brokers, groups and client metrics subscriptions. It returns each effective
 * value with its source and synonyms. Sensitive values, such as passwords, are never returned.
 */
import {
  ConfigResourceType,
  ConfigSource,
  effectiveBrokerConfig,
  effectiveClientMetricsConfig,
  effectiveGroupConfig,
  effectiveTopicConfig,
  type ConfigType,
  type EffectiveConfig,
} from '@tidelog/config';
import { getOrCreate, isLegalTopicName } from '@tidelog/base';
import type { MetadataImage } from '@tidelog/metadata';
import { handler, type RequestContext } from '@tidelog/net';
import { DescribeConfigs, ErrorCode, lazyList, type RequestOf, type ResponseInputOf } from '@tidelog/protocol';
import { clusterResource } from '@tidelog/security';
import { describeLoggers, type BrokerLoggerDeps } from './broker-loggers.ts';

export interface DescribeConfigsDeps extends BrokerLoggerDeps {
  readonly image: () => MetadataImage;
  /** The unparsed static configuration: server.properties with its overrides applied. */
  readonly staticConfig: ReadonlyMap<string, string>;
}

type Request = RequestOf<typeof DescribeConfigs>;
type Resource = Request['resources'][number];
type Result = ResponseInputOf<typeof DescribeConfigs>['results'][number];

const typeCodes: Readonly<Record<ConfigType, number>> = {
  boolean: 1,
  string: 2,
  int: 3,
  short: 4,
  long: 5,
  double: 6,
  list: 7,
  class: 8,
  password: 9,
};

/**
 * Kafka lists these settings only while they are set, and tools take their presence as a sign of an active throttle.
 */
const throttleRates: ReadonlySet<string> = new Set([
  'leader.replication.throttled.rate',
  'follower.replication.throttled.rate',
  'replica.alter.log.dirs.io.max.bytes.per.second',
]);

export const describeConfigs = handler(
  DescribeConfigs,
  [1, 4],
  (deps: DescribeConfigsDeps, request, context) => {
    const resources = distinctResources(request.resources);
    const results = lazyList(resources, (resource) => describe(deps, { request, resource, context }));
    return { results };
  },
  { large: true },
);

/** Merges duplicate resources and combines their requested keys. Null keys select all configs. */
function distinctResources(resources: readonly Resource[]): readonly Resource[] {
  const merged = new Map<string, { readonly first: Resource; keys: Set<string> | null }>();
  for (const resource of resources) {
    const { resourceType, resourceName, configurationKeys: keys } = resource;
    const id = `${resourceType}:${resourceName}`;
    const entry = getOrCreate(merged, id, () => ({ first: resource, keys: new Set<string>() }));
    if (keys === null || keys.length === 0) entry.keys = null;
    else for (const key of keys) entry.keys?.add(key);
  }
  return Array.from(merged.values(), ({ first, keys }) => ({ ...first, configurationKeys: keys && [...keys] }));
}

interface ResourceQuery {
  readonly request: Request;
  readonly resource: Resource;
  readonly context: RequestContext;
}

function describe(deps: DescribeConfigsDeps, { request, resource, context }: ResourceQuery): Result {
  const { resourceType, resourceName, configurationKeys } = resource;
  const found = lookUp(deps, resource, context);
  if (!(found instanceof Map)) {
    const [errorCode, errorMessage] = found as readonly [ErrorCode, string];
    return { errorCode, errorMessage, resourceType, resourceName, configs: [] };
  }
  const requestedKeys = configurationKeys === null ? undefined : new Set(configurationKeys);
  const configs = [...(found as ReadonlyMap<string, EffectiveConfig>).values()]
    .filter(
      ({ definition }) => !definition.internal && (requestedKeys === undefined || requestedKeys.has(definition.name)),
    )
    .filter(({ definition, source }) => source !== ConfigSource.DEFAULT_CONFIG || !throttleRates.has(definition.name))
    .map((config) => toConfigEntry(config, request, resourceType));
  return { errorCode: ErrorCode.NONE, errorMessage: null, resourceType, resourceName, configs };
}

function toConfigEntry(config: EffectiveConfig, request: Request, resourceType: number): Result['configs'][number] {
  const { definition, value, source, synonyms } = config;
  const shown = (text: string | null): string | null => (definition.sensitive ? null : text);
  return {
    name: definition.name,
    value: shown(value),
    readOnly: resourceType === ConfigResourceType.BROKER && definition.update === 'read-only',
    configSource: source,
    isSensitive: definition.sensitive,
    synonyms: request.includeSynonyms
      ? synonyms.map((synonym) => ({ name: synonym.name, value: shown(synonym.value), source: synonym.source }))
      : [],
    configType: typeCodes[definition.type],
    documentation: request.includeDocumentation ? definition.documentation : null,
  };
}

type Failure = readonly [ErrorCode, string];

function denied(type: 'TOPIC' | 'GROUP' | 'CLUSTER'): Failure {
  const message = `Describing this configuration requires DESCRIBE_CONFIGS permission on the ${type.toLowerCase()}.`;
  return [ErrorCode[`${type}_AUTHORIZATION_FAILED`], message];
}

function lookUp(
  deps: DescribeConfigsDeps,
  { resourceType, resourceName }: Resource,
  context: RequestContext,
): ReadonlyMap<string, EffectiveConfig> | Failure {
  const { authorizer, nodeId, staticConfig } = deps;
  const image = deps.image();
  const configContext = { configs: image.configs, brokerId: nodeId, staticConfig };
  const allowed = (type: 'TOPIC' | 'GROUP'): boolean =>
    authorizer.allowsAll || authorizer.authorize(context, 'DESCRIBE_CONFIGS', { type, name: resourceName });
  const allowedOnCluster = (): boolean =>
    authorizer.allowsAll || authorizer.authorize(context, 'DESCRIBE_CONFIGS', clusterResource);
  switch (resourceType) {
    case ConfigResourceType.TOPIC:
      if (!allowed('TOPIC')) return denied('TOPIC');
      if (!isLegalTopicName(resourceName)) return [ErrorCode.INVALID_TOPIC_EXCEPTION, 'The topic name is invalid.'];
      if (image.topics.get(resourceName) === undefined) {
        return [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `Topic ${resourceName} does not exist.`];
      }
      return effectiveTopicConfig(configContext, resourceName);
    case ConfigResourceType.BROKER:
      if (!allowedOnCluster()) return denied('CLUSTER');
      if (resourceName === '') return clusterDefaults(effectiveBrokerConfig(configContext));
      if (resourceName === String(nodeId)) return effectiveBrokerConfig(configContext);
      return [
        ErrorCode.INVALID_REQUEST,
        `The request is for the configuration of broker ${resourceName}, but this is broker ${nodeId}. Send it to ` +
          'that broker.',
      ];
    case ConfigResourceType.BROKER_LOGGER:
      if (!allowedOnCluster()) return denied('CLUSTER');
      return describeLoggers(deps, resourceName);
    case ConfigResourceType.GROUP:
      if (!allowed('GROUP')) return denied('GROUP');
      if (resourceName === '') return [ErrorCode.INVALID_REQUEST, 'The group name must not be empty.'];
      return effectiveGroupConfig(configContext, resourceName);
    case ConfigResourceType.CLIENT_METRICS:
      if (!allowedOnCluster()) return denied('CLUSTER');
      return effectiveClientMetricsConfig(configContext, resourceName);
    default:
      return [ErrorCode.INVALID_REQUEST, `Unsupported config resource type ${resourceType}.`];
  }
}

/** Returns only the dynamic cluster-wide defaults, which is what an empty broker resource name selects. */
function clusterDefaults(all: ReadonlyMap<string, EffectiveConfig>): ReadonlyMap<string, EffectiveConfig> {
  const out = new Map<string, EffectiveConfig>();
  for (const [name, config] of all) {
    const own = config.synonyms.find(({ source }) => source === ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);
    if (own !== undefined) out.set(name, { ...config, value: own.value, source: own.source });
  }
  return out;
}
