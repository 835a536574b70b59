/**
 * Describes a Kafka API: its key, supported versions, request and response.
 *
 * The header version depends on whether the body is flexible. The exception is the ApiVersions response, which always
 * uses header v0 because the client reads it before it knows the broker's versions (KIP-511).
 */
import type { Fields, InputOfFields, ValueOfFields } from './field.ts';
import { Message, requestMemoryPerByte } from './message.ts';
import type { VersionRange } from './plan.ts';

export interface Api<Request = unknown, Response = unknown, RequestInput = unknown, ResponseInput = unknown> {
  readonly name: string;
  readonly key: number;
  readonly versions: VersionRange;
  /** The first flexible version, or Infinity if there is none. */
  readonly flexibleSince: number;
  /** The latest stable version, which is the highest one advertised and used by default. */
  readonly latestStable: number;
  readonly request: Message<Request, RequestInput>;
  readonly response: Message<Response, ResponseInput>;
  requestHeaderVersion(version: number): number;
  responseHeaderVersion(version: number): number;
}

export interface ApiDeclaration<Req extends Fields, Res extends Fields> {
  readonly key: number;
  readonly versions: readonly [min: number, max: number];
  /** The first flexible version. Omit it if no version is flexible. */
  readonly flexibleSince?: number;
  /** The latest stable version. Defaults to the highest version. */
  readonly latestStable?: number;
  readonly request: Req;
  readonly response: Res;
}

/** The type of a decoded request of this API. */
export type RequestOf<A extends Api> = A extends Api<infer Request> ? Request : never;
/** The type of a decoded response of this API. */
export type ResponseOf<A extends Api> = A extends Api<infer _, infer Response> ? Response : never;
/** The input type for encoding a request of this API. */
export type RequestInputOf<A extends Api> = A extends Api<infer _, infer __, infer Input> ? Input : never;
/** The input type for encoding a response of this API. */
export type ResponseInputOf<A extends Api> = A extends Api<infer _, infer __, infer ___, infer Input> ? Input : never;

const apiVersionsKey = 18;

/** Declares an API. */
export function api<Req extends Fields, Res extends Fields>(
  name: string,
  declaration: ApiDeclaration<Req, Res>,
): Api<ValueOfFields<Req>, ValueOfFields<Res>, InputOfFields<Req>, InputOfFields<Res>> {
  const { key, versions, flexibleSince = Infinity } = declaration;
  const range = { min: versions[0], max: versions[1] };
  const common = { versions: range, flexibleSince };
  const request = { ...common, fields: declaration.request, strict: true, memoryPerByte: requestMemoryPerByte };
  return {
    name,
    key,
    versions: range,
    flexibleSince,
    latestStable: declaration.latestStable ?? range.max,
    request: new Message(`${name}Request`, request),
    response: new Message(`${name}Response`, { ...common, fields: declaration.response }),
    requestHeaderVersion: (version) => (version >= flexibleSince ? 2 : 1),
    responseHeaderVersion: (version) => (version >= flexibleSince && key !== apiVersionsKey ? 1 : 0),
  };
}
