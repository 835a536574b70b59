/**
 * Validates dynamic TLS settings in IncrementalAlterConfigs and AlterConfigs requests. As in Kafka, the broker loads
 * the new certificates before it forwards the request to the controller. Unusable settings are rejected with
 * INVALID_CONFIG and are not stored.
 */
import { ConfigError, ConfigResourceType, type ConfigTexts } from '@tidelog/config';
import { bind, handler, type BoundHandler, type RequestContext } from '@tidelog/net';
import {
  AlterConfigs,
  ErrorCode,
  IncrementalAlterConfigs,
  type RequestOf,
  type ResponseInputOf,
} from '@tidelog/protocol';
import { clusterResource, type Authorizer } from '../authorizer/authorizer.ts';

export interface CertificateChecks {
  readonly nodeId: number;
  readonly authorizer: Authorizer;
  /** Returns the current dynamic settings of this broker. */
  readonly current: () => ConfigTexts;
  /** Validates proposed dynamic settings. Rejects with a ConfigError if they are unusable. */
  readonly check: (texts: ConfigTexts) => Promise<void>;
}

type Request = RequestOf<typeof IncrementalAlterConfigs> | RequestOf<typeof AlterConfigs>;
type Response = ResponseInputOf<typeof IncrementalAlterConfigs>;
type Resource = Request['resources'][number];

const certificateKey = /^listener\.name\.[^.]+\.ssl\./;
const set = 0;

export function withCertificateChecks(handlers: readonly BoundHandler[], checks: CertificateChecks): BoundHandler[] {
  // AlterConfigs replaces all dynamic settings, so validation starts from an empty set.
  const replacing: CertificateChecks = { ...checks, current: () => new Map() };
  return handlers.map((one) => {
    if (one.api.key === AlterConfigs.key)
      return bind(handler(AlterConfigs, [0, 2], checked(one, replacing)), undefined);
    if (one.api.key !== IncrementalAlterConfigs.key) return one;
    return bind(handler(IncrementalAlterConfigs, [0, 1], checked(one, checks)), undefined);
  });
}

function checked(next: BoundHandler, checks: CertificateChecks) {
  return async (_: undefined, request: Request, context: RequestContext): Promise<Response> => {
    const requested: readonly Resource[] = request.resources;
    const changesCertificate = (resource: Resource): boolean => isOwnCertificate(resource, checks.nodeId);
    // Skip validation for an unauthorized principal, so that errors reveal nothing about local files. The controller
    // denies the request.
    const mayChange =
      requested.some(changesCertificate) && checks.authorizer.authorize(context, 'ALTER_CONFIGS', clusterResource);
    const errors = new Map<Resource, string>();
    for (const resource of mayChange ? requested.filter(changesCertificate) : []) {
      const error = await validationError(resource, checks);
      if (error !== undefined) errors.set(resource, error);
    }
    const responses = Array.from(errors, ([{ resourceType, resourceName }, errorMessage]) => {
      return { errorCode: ErrorCode.INVALID_CONFIG, errorMessage, resourceType, resourceName };
    });
    const resources = requested.filter((resource) => !errors.has(resource));
    if (resources.length === 0) return { responses };
    const response = (await next.handle({ ...request, resources } as never, context)) as Response;
    return { ...response, responses: [...responses, ...response.responses] };
  };
}

function isOwnCertificate({ resourceType, resourceName, configs }: Resource, nodeId: number): boolean {
  const isOwn = resourceType === ConfigResourceType.BROKER && resourceName === String(nodeId);
  return isOwn && configs.some(({ name }) => certificateKey.test(name));
}

async function validationError(
  { configs }: Resource,
  { current, check }: CertificateChecks,
): Promise<string | undefined> {
  const texts = new Map(current());
  for (const config of configs) {
    const { name, value } = config;
    const isSet = !('configOperation' in config) || config.configOperation === set;
    if (isSet && value !== null) texts.set(name, value);
    else texts.delete(name);
  }
  try {
    await check(texts);
    return undefined;
  } catch (error) {
    if (error instanceof ConfigError) return error.message;
    throw error;
  }
}
