/** A proxy in front of each broker that decodes the Kafka protocol, so that it can fail single requests. */
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { Chunks, must, type Millis } from '@tidelog/base';
import { apiByKey, type Api } from '@tidelog/protocol';

export interface ProxiedRequest {
  readonly api: Api;
  readonly clientId: string;
  readonly body: unknown;
}

export type ProxyAction =
  /** Forwards the request, optionally after a delay, and optionally modifies its response. */
  | { readonly kind: 'forward'; readonly delayMs?: Millis; readonly rewrite?: (response: unknown) => void }
  /** Responds without forwarding the request. */
  | { readonly kind: 'respond'; readonly response: object }
  /** Closes the client's connection, and forwards the request only after the delay. */
  | { readonly kind: 'late request'; readonly delayMs: Millis }
  /** Closes the client's connection before the request or the response is forwarded. */
  | { readonly kind: 'lost request' | 'lost response' }
  /** Keeps the connection open, but forwards no more responses. */
  | { readonly kind: 'silence' };

interface RequestFrame extends ProxiedRequest {
  readonly version: number;
  readonly bytes: Buffer;
}

type Endpoints = Partial<Record<'brokers' | 'coordinators' | 'nodeEndpoints', { port: number }[]>>;

const host = '127.0.0.1';

export class FaultProxy implements Disposable {
  readonly #decide: (request: ProxiedRequest) => ProxyAction;
  /** The proxy's ports, by the ports of the brokers. */
  readonly #ports = new Map<number, number>();
  readonly #servers: Server[] = [];
  readonly #sockets = new Set<Socket>();

  constructor(decide: (request: ProxiedRequest) => ProxyAction) {
    this.#decide = decide;
  }

  /** Starts listening for a broker, and returns the address at which clients reach it. */
  async listen(brokerPort: number): Promise<string> {
    const server = createServer((client) => void this.#serve(client, connect(brokerPort, host)));
    this.#servers.push(server);
    await once(server.listen(0, host), 'listening');
    const { port } = server.address() as AddressInfo;
    this.#ports.set(brokerPort, port);
    return `${host}:${port}`;
  }

  [Symbol.dispose](): void {
    for (const server of this.#servers) server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  /** Forwards one request at a time, which is how a Kafka broker processes a connection. */
  async #serve(client: Socket, broker: Socket): Promise<void> {
    for (const socket of [client, broker]) {
      this.#sockets.add(socket.setNoDelay(true));
      socket.on('error', () => client.destroy()).on('close', () => this.#sockets.delete(socket));
    }
    const responses = framesOf(broker);
    let isSilent = false;
    for await (const bytes of framesOf(client)) {
      const request = decodeRequest(bytes);
      const action = this.#decide(request);
      if (action.kind === 'lost request') break;
      if (action.kind === 'respond') {
        if (!isSilent) client.write(encodeResponse(request, action.response));
        continue;
      }
      if (action.kind === 'late request') client.destroy();
      if ('delayMs' in action) await sleep(action.delayMs);
      broker.write(bytes);
      const frame = await responses.next();
      if (frame.done === true || action.kind === 'lost response') break;
      isSilent ||= action.kind === 'silence';
      if (action.kind !== 'forward' || isSilent) continue;
      const response = request.api.response.decode(Chunks.of(frame.value), request.version, headerBytesOf(request));
      this.#redirect(response as Endpoints);
      action.rewrite?.(response);
      client.write(encodeResponse(request, response));
    }
    client.destroy();
    broker.destroy();
  }

  /** Replaces the brokers' advertised ports, so that the client never bypasses the proxy. */
  #redirect({ brokers = [], coordinators = [], nodeEndpoints = [] }: Endpoints): void {
    for (const endpoint of [...brokers, ...coordinators, ...nodeEndpoints]) {
      endpoint.port = this.#ports.get(endpoint.port) ?? endpoint.port;
    }
  }
}

/** Yields each frame with its length prefix, until the connection ends. */
async function* framesOf(socket: Socket): AsyncGenerator<Buffer, void> {
  let buffered = Buffer.alloc(0);
  try {
    for await (const chunk of socket) {
      buffered = Buffer.concat([buffered, chunk as Buffer]);
      while (buffered.length >= 4 && buffered.length >= 4 + buffered.readInt32BE(0)) {
        const frame = buffered.subarray(0, 4 + buffered.readInt32BE(0));
        buffered = buffered.subarray(frame.length);
        yield frame;
      }
    }
  } catch {
    // A reset ends the connection as a normal close does.
  }
}

function decodeRequest(bytes: Buffer): RequestFrame {
  const api = must(apiByKey(bytes.readInt16BE(4)));
  const version = bytes.readInt16BE(6);
  const clientIdEnd = 14 + Math.max(0, bytes.readInt16BE(12));
  const taggedFieldBytes = api.requestHeaderVersion(version) === 2 ? 1 : 0;
  const body: unknown = api.request.decode(Chunks.of(bytes), version, clientIdEnd + taggedFieldBytes);
  return { api, version, bytes, body, clientId: bytes.toString('utf8', 14, clientIdEnd) };
}

/** Returns the size of a response's length prefix, correlation ID and empty tagged fields. */
function headerBytesOf({ api, version }: RequestFrame): number {
  return api.responseHeaderVersion(version) === 1 ? 9 : 8;
}

function encodeResponse(request: RequestFrame, response: unknown): Buffer {
  const { pieces } = request.api.response.encode(response, request.version);
  const frame = Buffer.concat([Buffer.alloc(headerBytesOf(request)), ...pieces]);
  frame.writeInt32BE(frame.length - 4, 0);
  frame.writeInt32BE(request.bytes.readInt32BE(8), 4);
  return frame;
}
