/**
 * Forwards a client's request to the active controller in an Envelope (KIP-590), which carries the client's principal
 * and address, and returns the response. While no controller is available, it retries until request.timeout.ms expires.
 * A request whose envelope would exceed the controller's size limit is rejected. A broker whose session has expired
 * closes the connection instead of waiting, because another broker may still reach the controller.
 */
import type { Settings } from '@tidelog/config';
import { Chunks, sleep, type Logger, type Millis, type Steps, type World } from '@tidelog/base';
import { RejectedRequestError, type ControllerChannel, type RequestContext } from '@tidelog/net';
import {
  arrayBytesPerElement,
  DefaultPrincipalData,
  Envelope,
  ErrorCode,
  errorName,
  RequestHeader,
  ResponseHeader,
  type Api,
  type RequestOf,
  type ResponseOf,
} from '@tidelog/protocol';
import { partsOf } from '@tidelog/security';

export interface ForwardingDeps {
  readonly world: World;
  readonly logger: Logger;
  readonly controller: ControllerChannel;
  /** request.timeout.ms */
  readonly timeoutMs: Millis;
  /** The controller is assumed to have the same request limits as this broker. */
  readonly settings: Settings;
  readonly hasSessionExpired: () => boolean;
  readonly isStopping: () => boolean;
  readonly hasActiveBroker: () => boolean;
}

/** These requests wait for an active broker. Without one, the controller returns an error that clients do not retry. */
const placingApis: ReadonlySet<string> = new Set(['CreateTopics', 'CreatePartitions', 'RestoreTopic']);
const retryMs = 50;
/** An upper bound on the envelope's overhead: its header, length fields and client address. */
const wrappingBytes = 128;
/** A sent envelope stays in memory even if its client disconnects, so further ones wait above this total size. */
const maxInFlightBytes = 4 * 1024 * 1024;

export class ControllerForwarding {
  readonly #deps: ForwardingDeps;
  #inFlightBytes = 0;

  constructor(deps: ForwardingDeps) {
    this.#deps = deps;
  }

  /**
   * Returns the controller's response, or undefined if the controller rejects the envelope or the request times out.
   */
  async forward<A extends Api>(
    api: A,
    request: RequestOf<A>,
    context: RequestContext,
  ): Promise<ResponseOf<A> | undefined> {
    const { world, logger, timeoutMs, settings, hasSessionExpired, isStopping, hasActiveBroker } = this.#deps;
    const deadline = world.clock.monotonic() + timeoutMs;
    const envelope = toEnvelope(api, request, context);
    const bytes = envelope.requestData.length + envelope.requestPrincipal.length + wrappingBytes;
    // Reject an oversized request here. The controller would close the connection on every attempt, and all forwarded
    // requests share that connection.
    const sizes = { 'socket.request.max.bytes': bytes, 'socket.request.max.elements': bytes / arrayBytesPerElement };
    for (const limit of ['socket.request.max.bytes', 'socket.request.max.elements'] as const) {
      if (sizes[limit] <= settings.current[limit]) continue;
      const detail = `the forwarded ${api.name} request of ${bytes} bytes exceeds ${limit}`;
      throw new RejectedRequestError('size', `${detail}: split it into smaller requests`);
    }
    for (;;) {
      const remainingMs = deadline - world.clock.monotonic();
      if (remainingMs <= 0 || context.closed) return undefined;
      if (hasSessionExpired())
        throw new RejectedRequestError('noController', `cannot forward ${api.name}: no active controller is reachable`);
      const mustWait = placingApis.has(api.name) && !hasActiveBroker();
      if (mustWait && isStopping())
        throw new RejectedRequestError('noController', `cannot forward ${api.name}: the last broker is shutting down`);
      const canSend = !mustWait && this.#inFlightBytes < maxInFlightBytes;
      const response = canSend ? await this.#send(envelope, remainingMs) : undefined;
      if (response === 'rejected') return undefined;
      if (response !== undefined) return await context.inSteps(decodeResponse(api, response, context.apiVersion));
      logger.debug({ api: api.name }, 'no active controller responded to a forwarded request; retrying');
      await sleep(world, retryMs);
    }
  }

  async #send(envelope: EnvelopeRequest, timeoutMs: Millis): Promise<Buffer | 'rejected' | undefined> {
    this.#inFlightBytes += envelope.requestData.length;
    try {
      const { errorCode, responseData } = await this.#deps.controller.send(Envelope, envelope, { timeoutMs });
      if (errorCode === ErrorCode.NONE && responseData !== null) return responseData;
      if (errorCode === ErrorCode.NOT_CONTROLLER) return undefined;
      this.#deps.logger.warn({ error: errorName(errorCode) }, 'the controller rejected a forwarded request');
      return 'rejected';
    } catch (error) {
      this.#deps.logger.debug({ err: error }, 'failed to forward a request to the controller');
      return undefined;
    } finally {
      this.#inFlightBytes -= envelope.requestData.length;
    }
  }
}

interface EnvelopeRequest {
  readonly requestData: Buffer;
  readonly requestPrincipal: Buffer;
  readonly clientHostAddress: Buffer;
}

type Sender = Pick<
  RequestContext,
  'apiVersion' | 'correlationId' | 'clientId' | 'principal' | 'isByToken' | 'remoteAddress'
>;

/** Wraps a request so that the controller handles it with the sender's principal. */
export function toEnvelope<A extends Api>(api: A, request: RequestOf<A>, context: Sender): EnvelopeRequest {
  const { apiVersion, correlationId, clientId } = context;
  const header = RequestHeader.encode(
    { requestApiKey: api.key, requestApiVersion: apiVersion, correlationId, clientId },
    api.requestHeaderVersion(apiVersion),
  );
  const { principalType: type, principalName: name } = partsOf(context.principal);
  const principal = DefaultPrincipalData.encode({ type, name, tokenAuthenticated: context.isByToken }, 0);
  const version = Buffer.alloc(2);
  return {
    requestData: Chunks.join([header, api.request.encode(request, apiVersion)]).toBuffer(),
    requestPrincipal: Buffer.concat([version, principal.toBuffer()]),
    clientHostAddress: addressBytes(context.remoteAddress),
  };
}

function* decodeResponse<A extends Api>(api: A, bytes: Buffer, version: number): Steps<ResponseOf<A>> {
  const chunks = Chunks.of(bytes);
  const { end } = ResponseHeader.decodePrefix(chunks, api.responseHeaderVersion(version), 0);
  return (yield* api.response.decodeInSteps(chunks, version, end)) as ResponseOf<A>;
}

const ipv6Bytes = 16;

/** Encodes an IP address as 4 or 16 bytes, like Java's InetAddress.getAddress(). */
function addressBytes(address: string): Buffer {
  const ipv4 = /(\d+)\.(\d+)\.(\d+)\.(\d+)$/.exec(address);
  if (ipv4 !== null) return Buffer.from(ipv4.slice(1).map(Number));
  const bytes = Buffer.alloc(ipv6Bytes);
  const [head = '', tail = ''] = address.split('%')[0]?.split('::') ?? [];
  const groups = (part: string): number[] => (part === '' ? [] : part.split(':').map((group) => parseInt(group, 16)));
  groups(head).forEach((group, i) => bytes.writeUInt16BE(group & 0xffff, i * 2));
  groups(tail)
    .toReversed()
    .forEach((group, i) => bytes.writeUInt16BE(group & 0xffff, ipv6Bytes - (i + 1) * 2));
  return bytes;
}
