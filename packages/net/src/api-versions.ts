/**
 * ApiVersions v0-5, answered from the handler table: only what is served is advertised (KIP-35, KIP-511, KIP-584). A
 * version that is not known gets the v0 body with UNSUPPORTED_VERSION and the range of ApiVersions itself.
 *
 * Produce is advertised from version 0 although 0-2 are rejected, as Kafka does, because old librdkafka versions look at
 * the lower end. Up to v3 features with a minimum of 0 are left out, because old clients choke on them.
 *
 * From v5 a client may say which node of which cluster it means to reach. A broker that is another one sends it back to
 * its bootstrap servers (KIP-1242): an address that was given to somebody else must not take the client's records.
 */
import type { RateLimitedLog } from '@tidelog/core';
import { ApiVersions, ErrorCode, Produce, type Api, type RequestOf, type ResponseInputOf } from '@tidelog/protocol';
import { bind, handler, type BoundHandler, type VersionRange } from './handler.ts';

export interface FeatureRange {
  readonly name: string;
  readonly minVersion: number;
  readonly maxVersion: number;
}

/** What ApiVersions says about features; read anew for each response. */
export interface AdvertisedFeatures {
  readonly supported: readonly FeatureRange[];
  readonly finalized: readonly FeatureRange[];
  /** The metadata offset they were read at; -1 when not known yet. */
  readonly finalizedEpoch: number;
}

/** A node as clients know it. */
export interface NodeIdentity {
  readonly clusterId: string;
  readonly nodeId: number;
}

export interface Advertisement {
  readonly handlers: readonly BoundHandler[];
  readonly features: () => AdvertisedFeatures;
  /** Narrows what is advertised (forwarded APIs meet the controller's range); undefined leaves the API out. */
  readonly advertise: (api: Api, versions: VersionRange) => VersionRange | undefined;
  /** Undefined on a controller, which serves whoever finds it. */
  readonly identity: NodeIdentity | undefined;
  readonly log: RateLimitedLog;
}

/** Handlers with their own ApiVersions in front. */
export function withApiVersions(advertisement: Advertisement): readonly BoundHandler[] {
  const all: BoundHandler[] = [...advertisement.handlers];
  all.unshift(bind(apiVersions, { ...advertisement, handlers: all }));
  return all;
}

/** What answers an ApiVersions request of a version that nobody knows; its body is v0. */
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
  'a client took this broker for the one named here and was sent back to its bootstrap servers: look where the ' +
  'advertised address of that broker leads (advertised.listeners, DNS, a load balancer)';

type ApiVersionsRequest = RequestOf<typeof ApiVersions>;

/** The client's software has a proper name and version, and it expects a node of a cluster or none at all. */
function isValid({ clientSoftwareName, clientSoftwareVersion, clusterId, nodeId }: ApiVersionsRequest): boolean {
  return isName(clientSoftwareName) && isName(clientSoftwareVersion) && (clusterId === null) === (nodeId === -1);
}

function isForAnother({ clusterId, nodeId }: ApiVersionsRequest, identity: NodeIdentity | undefined): boolean {
  if (identity === undefined || clusterId === null) return false;
  return clusterId !== identity.clusterId || nodeId !== identity.nodeId;
}

/** Letters, digits, dots and hyphens, beginning and ending with a letter or digit. */
function isName(text: string): boolean {
  return /^[a-zA-Z0-9.-]+$/.test(text) && !/^[.-]|[.-]$/.test(text);
}
