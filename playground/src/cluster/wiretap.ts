/**
 * Decodes the traffic on the simulated network, to find the topic's records and their acknowledgments. It delays those
 * messages so that the eye can follow them. A record that the page shows in flight has therefore really not arrived.
 */
import { assert, must, type Chunks, type Millis, type Network, type Socket, type Uuid } from '@tidelog/base';
import { FrameReader } from '@tidelog/net';
import {
  batchesOf,
  ErrorCode,
  errorName,
  Fetch,
  Produce,
  recordsOf,
  RequestHeader,
  ResponseHeader,
} from '@tidelog/protocol';
import { SimSocket, type Flow, type Scheduler, type SimNetwork } from '@tidelog/simulation/world';

/** The latency of a message with records or an acknowledgment. All other messages take less than a millisecond. */
export const travelMs: Millis = 600;
export const brokerPort = 9092;

/** The part of a message that concerns one partition. */
interface Payload {
  readonly kind: 'records' | 'acknowledgment' | 'error';
  readonly partition: number;
  /** The values of the records, or a word for the response. */
  readonly labels: readonly string[];
}

export interface Flight extends Payload {
  /** The sending host. */
  readonly from: string;
  /** The receiving host. */
  readonly to: string;
  readonly sentAt: Millis;
  /** Returns true if a fault keeps the message from arriving. */
  readonly isBlocked: () => boolean;
}

interface Connection {
  readonly client: SimSocket;
  /** The Produce and Fetch requests that await a response, by correlation ID. */
  readonly requests: Map<number, { readonly apiKey: number; readonly version: number }>;
}

export class Wiretap {
  readonly #scheduler: Scheduler;
  readonly #network: SimNetwork;
  readonly #connections = new WeakMap<Flow, Connection>();
  readonly #flights = new Set<Flight>();
  #watched: { readonly topicId: Uuid; readonly onFlight: (flight: Flight) => void } | undefined;
  #dropsNextAcknowledgment = false;

  constructor(scheduler: Scheduler, network: SimNetwork) {
    this.#scheduler = scheduler;
    this.#network = network;
  }

  get flights(): Flight[] {
    return [...this.#flights];
  }

  /** Starts to follow the records of a topic. `onFlight` is called for each departure. */
  watch(topicId: Uuid, onFlight: (flight: Flight) => void): void {
    this.#watched = { topicId, onFlight };
  }

  /** Breaks the producer's connection just before the next acknowledgment arrives. */
  dropNextAcknowledgment(): void {
    this.#dropsNextAcknowledgment = true;
  }

  /** Returns the network of a host, with a tap on each of its sockets. */
  attach(host: string, network: Network): Network {
    return {
      listen: (options, onConnection) => network.listen(options, (socket) => onConnection(this.#tap(host, socket))),
      connect: (options) => this.#tap(host, network.connect(options)),
    };
  }

  #tap(host: string, socket: Socket): Socket {
    assert(socket instanceof SimSocket, 'the wiretap needs the simulated network');
    if (socket.flow.port !== brokerPort) return socket;
    if (socket.isDialed) this.#connections.set(socket.flow, { client: socket, requests: new Map() });
    const connection = must(this.#connections.get(socket.flow));
    const link = this.#network.link(host, socket.remoteAddress);
    const isBlocked = (): boolean =>
      link.isCut || socket.isClosed || !this.#network.isUp(socket.remoteAddress) || connection.client.losesNextResponse;
    const frames = new FrameReader({ minBytes: 0, maxBytes: Infinity });
    const write = socket.write.bind(socket);

    socket.write = (pieces) => {
      if (socket.isClosed) return;
      frames.push(Buffer.concat(pieces));
      const { latencyMs } = link.settings;
      for (let frame = frames.next(); frame !== undefined; frame = frames.next()) {
        const payloads = socket.isDialed ? readRequest(frame, connection) : readResponse(frame, connection);
        for (const { topicId, ...payload } of payloads) {
          if (topicId !== this.#watched?.topicId || payload.labels.length === 0) continue;
          link.settings.latencyMs = travelMs;
          const flight = { ...payload, from: host, to: socket.remoteAddress, sentAt: this.#scheduler.now, isBlocked };
          this.#launch(flight, connection);
        }
      }
      write(pieces);
      link.settings.latencyMs = latencyMs;
    };
    return socket;
  }

  #launch(flight: Flight, { client }: Connection): void {
    if (flight.kind === 'acknowledgment' && this.#dropsNextAcknowledgment) {
      this.#dropsNextAcknowledgment = false;
      client.losesNextResponse = true;
    }
    this.#flights.add(flight);
    this.#scheduler.after(0, undefined, 'departure', () => this.#watched?.onFlight(flight));
    this.#scheduler.after(travelMs, undefined, 'arrival', () => this.#flights.delete(flight));
  }
}

type TopicPayload = Payload & { readonly topicId: Uuid };

function* readRequest(frame: Chunks, { requests }: Connection): Generator<TopicPayload> {
  // Every version of the header starts with the fields of version 1.
  const { requestApiKey: apiKey, requestApiVersion: version, correlationId } = RequestHeader.decode(frame, 1);
  if (apiKey === Fetch.key) requests.set(correlationId, { apiKey, version });
  if (apiKey !== Produce.key) return;
  const { end } = RequestHeader.decodePrefix(frame, Produce.requestHeaderVersion(version));
  const { acks, topicData } = Produce.request.decode(frame, version, end);
  if (acks !== 0) requests.set(correlationId, { apiKey, version });
  for (const { topicId, partitionData } of topicData) {
    for (const { index, records } of partitionData) {
      yield { topicId, partition: index, kind: 'records', labels: valuesOf(records) };
    }
  }
}

function readResponse(frame: Chunks, { requests }: Connection): Iterable<TopicPayload> {
  const { correlationId } = ResponseHeader.decode(frame, 0);
  const request = requests.get(correlationId);
  if (request === undefined) return [];
  requests.delete(correlationId);
  const read = request.apiKey === Fetch.key ? readFetchResponse : readProduceResponse;
  return read(frame, request.version);
}

function* readFetchResponse(frame: Chunks, version: number): Generator<TopicPayload> {
  const { end } = ResponseHeader.decodePrefix(frame, Fetch.responseHeaderVersion(version));
  for (const { topicId, partitions } of Fetch.response.decode(frame, version, end).responses) {
    for (const { partitionIndex, records } of partitions) {
      yield { topicId, partition: partitionIndex, kind: 'records', labels: valuesOf(records) };
    }
  }
}

function* readProduceResponse(frame: Chunks, version: number): Generator<TopicPayload> {
  const { end } = ResponseHeader.decodePrefix(frame, Produce.responseHeaderVersion(version));
  for (const { topicId, partitionResponses } of Produce.response.decode(frame, version, end).responses) {
    for (const { index, errorCode } of partitionResponses) {
      yield errorCode === ErrorCode.NONE
        ? { topicId, partition: index, kind: 'acknowledgment', labels: ['ack'] }
        : { topicId, partition: index, kind: 'error', labels: [errorName(errorCode)] };
    }
  }
}

function valuesOf(records: Chunks | null): string[] {
  if (records === null) return [];
  return [...batchesOf(records)].flatMap(({ bytes }) => Array.from(recordsOf(bytes), ({ value }) => String(value)));
}
