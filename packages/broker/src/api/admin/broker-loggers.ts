/**
 * Handles BROKER_LOGGER config resources (KIP-412), which change the log level at runtime. The change is not persisted
 * across restarts. Tidelog has a single logger, `root`. Other resources in the same request are forwarded to the
 * controller.
 */
import { ConfigResourceType, ConfigSource, type ConfigDefinition, type EffectiveConfigs } from '@tidelog/config';
import type { Logger, LogLevel } from '@tidelog/base';
import { bind, handler, type BoundHandler, type RequestContext } from '@tidelog/net';
import { ErrorCode, IncrementalAlterConfigs, type RequestOf, type ResponseInputOf } from '@tidelog/protocol';
import { clusterResource, type Authorizer } from '@tidelog/security';

export interface BrokerLoggerDeps {
  readonly nodeId: number;
  readonly logger: Logger;
  readonly authorizer: Authorizer;
}

type Resource = RequestOf<typeof IncrementalAlterConfigs>['resources'][number];
type Response = ResponseInputOf<typeof IncrementalAlterConfigs>;
type Failure = readonly [ErrorCode, string];

const root = 'root';
const set = 0;
/** Maps Kafka's log levels to Tidelog's. TRACE and FATAL map to the nearest level that exists. */
const levels: Readonly<Record<string, LogLevel>> = {
  TRACE: 'debug',
  DEBUG: 'debug',
  INFO: 'info',
  WARN: 'warn',
  ERROR: 'error',
  FATAL: 'error',
};

const definition: ConfigDefinition = {
  name: root,
  type: 'string',
  default: undefined,
  validator: undefined,
  update: 'per-broker',
  internal: false,
  sensitive: false,
  documentation: `The log level of this broker: one of ${Object.keys(levels).join(', ')}.`,
  synonyms: [],
};

/** Returns the log level as a config entry, or an error if `name` is not this broker's ID. */
export function describeLoggers({ nodeId, logger }: BrokerLoggerDeps, name: string): EffectiveConfigs | Failure {
  if (name !== String(nodeId)) return otherBroker(name, nodeId);
  const value = logger.level?.toUpperCase() ?? null;
  return new Map([[root, { definition, value, source: ConfigSource.DYNAMIC_BROKER_LOGGER_CONFIG, synonyms: [] }]]);
}

/** Returns an IncrementalAlterConfigs handler that alters loggers locally and passes other resources to `others`. */
export function withLoggers(deps: BrokerLoggerDeps, others: BoundHandler): BoundHandler {
  const served = handler(IncrementalAlterConfigs, [0, 1], async (_: undefined, request, context): Promise<Response> => {
    const isLogger = ({ resourceType }: Resource): boolean => resourceType === ConfigResourceType.BROKER_LOGGER;
    const responses = request.resources.filter(isLogger).map((resource) => {
      const [errorCode, errorMessage] = alter(deps, resource, { context, validateOnly: request.validateOnly });
      return { errorCode, errorMessage, resourceType: resource.resourceType, resourceName: resource.resourceName };
    });
    const rest = request.resources.filter((resource) => !isLogger(resource));
    if (rest.length === 0) return { responses };
    const forwarded = (await others.handle({ ...request, resources: rest } as never, context)) as Response;
    return { ...forwarded, responses: [...responses, ...forwarded.responses] };
  });
  return bind(served, undefined);
}

interface AlterOptions {
  readonly context: RequestContext;
  readonly validateOnly: boolean;
}

function alter(
  deps: BrokerLoggerDeps,
  resource: Resource,
  { context, validateOnly }: AlterOptions,
): Failure | readonly [0, null] {
  const { nodeId, logger, authorizer } = deps;
  if (!authorizer.allowsAll && !authorizer.authorize(context, 'ALTER_CONFIGS', clusterResource)) {
    return [ErrorCode.CLUSTER_AUTHORIZATION_FAILED, 'Altering broker loggers requires ALTER_CONFIGS on the cluster.'];
  }
  if (resource.resourceName !== String(nodeId)) return otherBroker(resource.resourceName, nodeId);
  const requestedLevels: LogLevel[] = [];
  for (const { name, value, configOperation } of resource.configs) {
    const level = value !== null && Object.hasOwn(levels, value) ? levels[value] : undefined;
    if (name !== root) return [ErrorCode.INVALID_CONFIG, `Unknown logger ${name}: the only logger is ${root}.`];
    if (configOperation !== set)
      return [ErrorCode.INVALID_REQUEST, `The ${root} logger supports only the SET operation.`];
    if (level === undefined) {
      return [
        ErrorCode.INVALID_CONFIG,
        `Invalid log level ${value}: expected one of ${Object.keys(levels).join(', ')}.`,
      ];
    }
    requestedLevels.push(level);
  }
  const level = requestedLevels.at(-1);
  if (level !== undefined && !validateOnly) logger.level = level;
  return [ErrorCode.NONE, null];
}

function otherBroker(name: string, nodeId: number): Failure {
  return [
    ErrorCode.INVALID_REQUEST,
    `The request is for the loggers of broker ${name}, but this is broker ${nodeId}. Send it to that broker.`,
  ];
}
