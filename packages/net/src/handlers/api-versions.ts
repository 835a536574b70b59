/**
 * Handles ApiVersions v0-5 (KIP-35, KIP-511, KIP-584). The response is derived from the handler table, so only
 * implemented APIs are advertised. An unknown request version gets a v0 response with UNSUPPORTED_VERSION and the
 * supported range of ApiVersions itself.
 *
 * As in Kafka, Produce is advertised from v0 although v0-2 are rejected, because old librdkafka releases check the
 * minimum version. Up to v3, features with a minimum version of 0 are omitted, because old clients cannot parse them.
 *
 * From v5, a client may name the cluster and node that it expects to reach. Any other broker responds with
 * REBOOTSTRAP_REQUIRED (KIP-1242), so that a broker which took over the address does not receive the client's records.
 */
import type { RateLimitedLog } from '@tidelog/base';
import {
  ApiVersions,
  checkNameLength,
  ErrorCode,
  Produce,
  type Api,
  type RequestOf,
  type ResponseInputOf,
} from '@tidelog/protocol';
import { bind, handler, type BoundHandler, type VersionRange } from './handler.ts';

interface FeatureRange {
  readonly name: string;
  readonly minVersion: number;
  readonly maxVersion: number;
}

/** The feature versions that ApiVersions reports. They are read again for each response. */
export interface AdvertisedFeatures {
  readonly supported: readonly FeatureRange[];
  readonly finalized: readonly FeatureRange[];
  /** The metadata offset at which the finalized features were read, or -1 if they are not known yet. */
  readonly finalizedEpoch: number;
}

/** The cluster ID and node ID by which clients identify a node. */
export interface NodeIdentity {
  readonly clusterId: string;
  readonly nodeId: number;
}

export interface Advertisement {
  readonly handlers: readonly BoundHandler[];
  readonly features: () => AdvertisedFeatures;
  /**
   * Narrows the advertised versions of an API, for example to the controller's range for a forwarded API. Returns
   * undefined to omit the API.
   */
  readonly advertise: (api: Api, versions: VersionRange) => VersionRange | undefined;
  /** Undefined on a controller, which does not check which node the client expects. */
  readonly identity: NodeIdentity | undefined;
  readonly log: RateLimitedLog;
}

/** Returns the given handlers, preceded by an ApiVersions handler that advertises them. */
export function withApiVersions(advertisement: Advertisement): readonly BoundHandler[] {
  const all: BoundHandler[] = [...advertisement.handlers];
  all.unshift(bind(apiVersions, { ...advertisement, handlers: all }));
  return all;
}

/** Returns the response to an ApiVersions request with an unsupported version. It must be encoded as v0. */
export function unsupportedApiVersions(): ResponseInputOf<typeof ApiVersions> {
  const { min, max } = ApiVersions.versions;
  return {
    errorCode: ErrorCode.UNSUPPORTED_VERSION,
    apiKeys: [{ apiKey: ApiVersions.key, minVersion: min, maxVersion: max }],
  };
}

const apiVersions = handler(ApiVersions, [0, 5], (deps: Advertisement, request, context) => {
  const { apiVersion } = context;
  if (apiVersion >= 3 && !isValid(request)) return { errorCode: ErrorCode.INVALID_REQUEST, apiKeys: [] };
  if (isForAnother(request, deps.identity)) {
    const { clusterId, nodeId } = request;
    const fields = { client: context.clientId, remoteAddress: context.remoteAddress, clusterId, nodeId };
    deps.log.write('warn', 'misrouted', fields, misrouted);
    return { errorCode: ErrorCode.REBOOTSTRAP_REQUIRED, apiKeys: [] };
  }
  const { supported, finalized, finalizedEpoch } = deps.features();
  return {
    errorCode: ErrorCode.NONE,
    apiKeys: advertisedApis(deps),
    supportedFeatures: supported.filter((feature) => apiVersion > 3 || feature.minVersion > 0),
    finalizedFeaturesEpoch: finalizedEpoch,
    finalizedFeatures: finalized.map(({ name, minVersion, maxVersion }) => ({
      name,
      minVersionLevel: minVersion,
      maxVersionLevel: maxVersion,
    })),
  };
});

function advertisedApis({ handlers, advertise }: Advertisement) {
  const out: { apiKey: number; minVersion: number; maxVersion: number }[] = [];
  for (const { api, versions } of handlers) {
    const range = advertise(api, versions);
    if (range === undefined) continue;
    out.push({ apiKey: api.key, minVersion: api.key === Produce.key ? 0 : range[0], maxVersion: range[1] });
  }
  return out.sort((a, b) => a.apiKey - b.apiKey);
}

const misrouted =
  'a client connected to this broker but expected a different one, and was told to bootstrap again. Check that ' +
  "the other broker's advertised.listeners, DNS name or load balancer does not point here";

type ApiVersionsRequest = RequestOf<typeof ApiVersions>;

/** Checks the client software name and version, and that the cluster ID and node ID are both set or both unset. */
function isValid({ clientSoftwareName, clientSoftwareVersion, clusterId, nodeId }: ApiVersionsRequest): boolean {
  return isName(clientSoftwareName) && isName(clientSoftwareVersion) && (clusterId === null) === (nodeId === -1);
}

function isForAnother({ clusterId, nodeId }: ApiVersionsRequest, identity: NodeIdentity | undefined): boolean {
  if (identity === undefined || clusterId === null) return false;
  return clusterId !== identity.clusterId || nodeId !== identity.nodeId;
}

/** Checks that the text has only letters, digits, dots and hyphens, and starts and ends with a letter or digit. */
function isName(text: string): boolean {
  if (checkNameLength('client software name or version', text) !== undefined) return false;
  return /^[a-zA-Z0-9.-]+$/.test(text) && !/^[.-]|[.-]$/.test(text);
}
