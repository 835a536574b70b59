/**
 * Test fixtures: a real listener with a few small handlers, and a raw client that sends bytes and collects frames. The
 * handlers use real APIs with simple messages. Heartbeat responds immediately or when the test releases it, and Produce
 * is pipelined.
 */
import { noMetrics, type LogFields, type Logger, type Metrics, type Socket } from '@tidelog/base';
import { createLoopWorld, pause } from '@tidelog/base/testing';
import {
  ApiVersions,
  Heartbeat,
  Metadata,
  Produce,
  RequestHeader,
  type Api,
  type RequestInputOf,
} from '@tidelog/protocol';
import type { NodeIdentity } from '../handlers/api-versions.ts';
import { Dispatcher, type DispatcherOptions } from '../inbound/dispatcher.ts';
import { FrameReader } from '../socket/frame.ts';
import { bind, handler, noResponse, type BoundHandler } from '../handlers/handler.ts';
import { KafkaListener, type KafkaListenerOptions } from '../inbound/kafka-listener.ts';
import type { RequestContext } from '../handlers/request-context.ts';

export const world = createLoopWorld();

interface LogLine extends LogFields {
  readonly level: string;
  readonly message: string;
}

class CollectedLog implements Logger {
  readonly lines: LogLine[] = [];
  readonly debug = this.#collect('debug');
  readonly info = this.#collect('info');
  readonly warn = this.#collect('warn');
  readonly error = this.#collect('error');

  /** The messages logged at warn or error level. */
  get warnings(): string[] {
    return this.lines.filter(({ level }) => level === 'warn' || level === 'error').map(({ message }) => message);
  }

  #collect(level: string): (fields: LogFields, message: string) => void {
    return (fields, message) => this.lines.push({ ...fields, level, message });
  }
}

/** Request handlers whose calls a test can observe and complete. */
export class ScriptedHandlers {
  /** The names of the started calls, in order: the group ID of a Heartbeat or the transactional ID of a Produce. */
  readonly started: string[] = [];
  readonly contexts: RequestContext[] = [];
  /** The contexts of the Produce requests. */
  readonly writes: RequestContext[] = [];
  metadataResponses = 0;
  readonly #settle = new Map<string, () => void>();

  /** Completes the waiting call with this name. */
  finish(name: string): void {
    this.#settle.get(name)?.();
  }

  handlers(): BoundHandler[] {
    return [bind(heartbeat, this), bind(produce, this), bind(metadata, this)];
  }

  /**
   * Behaves according to the prefix of the call's name: `wait` blocks until finish() is called, `reject` throws an
   * error, and `slow` throttles the client.
   */
  async serve(name: string, context: RequestContext): Promise<void> {
    if (name.startsWith('wait')) await new Promise<void>((resolve) => this.#settle.set(name, resolve));
    if (name.startsWith('reject')) throw new Error('injected handler rejection');
    if (name.startsWith('slow')) context.throttle(500);
  }
}

const heartbeat = handler(Heartbeat, [0, 4], (bench: ScriptedHandlers, request, context) => {
  const name = request.groupId;
  bench.started.push(name);
  bench.contexts.push(context);
  if (name.startsWith('boom')) throw new Error('injected handler failure');
  if (name.startsWith('bad')) return { errorCode: 1_000_000 };
  if (name.startsWith('now')) return { errorCode: name.length };
  return bench.serve(name, context).then(() => ({ errorCode: name.length }));
});

const produce = handler(
  Produce,
  [3, 9],
  (bench: ScriptedHandlers, request, context) => {
    const name = request.transactionalId ?? '';
    bench.started.push(name);
    bench.writes.push(context);
    context.chargeWrite();
    if (request.acks === 0) return noResponse;
    return bench.serve(name, context).then(() => ({ responses: [], throttleTimeMs: name.length }));
  },
  { pipelined: true },
);

/** Responds with approximately the number of bytes given as the name of the first requested topic. */
const metadata = handler(Metadata, [1, 1], (bench: ScriptedHandlers, request) => {
  bench.metadataResponses++;
  const size = Number(request.topics?.[0]?.name ?? 0);
  const brokers = Array.from({ length: Math.ceil(size / 30_000) }, (_, nodeId) => ({
    nodeId,
    host: 'h'.repeat(30_000),
    port: 1,
    rack: null,
  }));
  return { brokers, controllerId: 0, topics: [] };
});

export interface RunningListener {
  readonly bench: ScriptedHandlers;
  readonly log: CollectedLog;
  readonly listener: KafkaListener;
  readonly connect: () => RawClient;
}

export async function startListener(
  options: Partial<KafkaListenerOptions> &
    Partial<Pick<DispatcherOptions, 'features' | 'advertise' | 'handlers' | 'identity' | 'isWithdrawn'>> = {},
): Promise<RunningListener> {
  const bench = new ScriptedHandlers();
  const log = new CollectedLog();
  const metrics: Metrics = options.metrics ?? noMetrics;
  const {
    features,
    advertise,
    identity,
    isWithdrawn = () => false,
    handlers = bench.handlers(),
    ...listenerOptions
  } = options;
  const dispatcher = new Dispatcher({
    world,
    handlers,
    listenerKind: 'broker',
    isWithdrawn,
    logger: log,
    metrics,
    ...(identity === undefined ? {} : { identity }),
    ...(features === undefined ? {} : { features }),
    ...(advertise === undefined ? {} : { advertise }),
  });
  const listener = new KafkaListener({
    world,
    name: 'PLAINTEXT',
    host: '127.0.0.1',
    port: 0,
    dispatcher,
    logger: log,
    metrics,
    ...listenerOptions,
  });
  await listener.start();
  return { bench, log, listener, connect: () => new RawClient(listener.port) };
}

/** A client that sends arbitrary bytes, valid or not, and collects the response frames. */
export class RawClient {
  readonly socket: Socket;
  readonly frames: Buffer[] = [];
  closed = false;
  ended = false;
  bytes = 0;
  readonly #reader = new FrameReader({ minBytes: 0, maxBytes: 1 << 30 });

  constructor(port: number) {
    this.socket = world.network.connect({ host: '127.0.0.1', port });
    this.socket.handle({
      onData: (chunk) => this.#onData(chunk),
      onEnd: () => {
        this.ended = true;
        this.socket.end();
      },
      onClose: () => (this.closed = true),
    });
  }

  send(...pieces: Buffer[]): void {
    this.socket.write(pieces);
  }

  request<A extends Api>(api: A, version: number, request: RequestInputOf<A>): void {
    this.send(requestFrame(api, version, request));
  }

  heartbeat(name: string, correlationId = 0, version = 0): void {
    const request = { groupId: name, generationId: 0, memberId: 'm' };
    this.send(requestFrame(Heartbeat, version, request, correlationId));
  }

  produce(name: string, correlationId = 0, acks = -1): void {
    const request = { transactionalId: name, acks, timeoutMs: 1000, topicData: [] };
    this.send(requestFrame(Produce, 9, request, correlationId));
  }

  apiVersions(version: number, correlationId = 0, expected: Partial<NodeIdentity> = {}): void {
    const request = { clientSoftwareName: 'test', clientSoftwareVersion: '1.0', ...expected };
    this.send(requestFrame(ApiVersions, version, request, correlationId));
  }

  metadata(size: number, correlationId = 0): void {
    this.send(requestFrame(Metadata, 1, { topics: [{ name: String(size) }] }, correlationId));
  }

  /** The correlation IDs of the responses received so far. */
  get correlationIds(): number[] {
    return this.frames.map((frame) => frame.readInt32BE(0));
  }

  #onData(chunk: Buffer): void {
    this.bytes += chunk.length;
    this.#reader.push(chunk);
    for (let frame = this.#reader.next(); frame !== undefined; frame = this.#reader.next()) {
      this.frames.push(frame.toBuffer());
    }
  }
}

/** Encodes a request frame, including its length prefix and header. */
export function requestFrame<A extends Api>(
  api: A,
  version: number,
  request: RequestInputOf<A>,
  correlationId = 0,
): Buffer {
  const header = { requestApiKey: api.key, requestApiVersion: version, correlationId, clientId: 'raw' };
  const body = [
    ...RequestHeader.encode(header, api.requestHeaderVersion(version)).pieces,
    ...api.request.encode(request, version).pieces,
  ];
  return framed(Buffer.concat(body));
}

export function framed(body: Buffer): Buffer {
  const length = Buffer.alloc(4);
  length.writeInt32BE(body.length);
  return Buffer.concat([length, body]);
}

export const sleep = pause;

/** Polls until the condition holds. Fails after 20 seconds of loop time. */
export async function until(condition: () => boolean, what = 'the condition'): Promise<void> {
  const deadline = world.clock.monotonic() + 20_000;
  for (let i = 0; world.clock.monotonic() < deadline; i++) {
    if (condition()) return;
    await pause(i < 20 ? 1 : 5);
  }
  throw new Error(`timed out waiting for ${what}`);
}
