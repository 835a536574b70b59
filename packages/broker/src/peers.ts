/**
 * Owns this broker's connections to the other brokers, at the inter-broker addresses in the cluster metadata.
 *
 * A crashed host does not reset its connections, so the requests sent to it would wait for their timeouts. `Peers`
 * therefore closes the connections to a broker that is fenced, is unregistered or registers again. The requests in
 * flight fail immediately, and their callers can retry with the broker's successor. The same applies whenever a
 * demoted broker loses a leadership, because such a broker may be unreachable or hung although it is not fenced.
 */
import type { Millis } from '@tidelog/base';
import {
  emptyMetadataImage,
  type BrokerImage,
  type MetadataDelta,
  type MetadataImage,
  type MetadataPublisher,
} from '@tidelog/metadata';
import {
  NetworkError,
  type Endpoint,
  type PeerConnection,
  type PeerConnections,
  type PeerPurpose,
  type PeerSendOptions,
} from '@tidelog/net';
import { ApiVersions, type Api, type RequestInputOf, type ResponseOf } from '@tidelog/protocol';

export interface PeerTransport {
  /** inter.broker.listener.name */
  readonly listenerName: string;
  /** Returns a new connection, which `Peers` does not use again after closing it. */
  readonly connect: (endpoint: Endpoint, purpose: PeerPurpose, brokerId: number) => PeerConnection;
}

/** A connection, and the broker's registration as of the last metadata change. */
interface OpenConnection {
  readonly brokerId: number;
  readonly connection: PeerConnection;
  readonly endpoint: Endpoint;
  registration: BrokerImage;
  /** The requests in flight that have the option `outlastsFencing`. */
  readonly outlasting: Set<{ readonly timeoutMs: Millis | undefined }>;
}

export class Peers implements PeerConnections, MetadataPublisher {
  readonly name = 'peers';
  readonly #transport: PeerTransport;
  /** By broker ID and purpose. */
  readonly #open = new Map<string, OpenConnection>();
  #image = emptyMetadataImage;
  #isClosed = false;

  constructor(transport: PeerTransport) {
    this.#transport = transport;
  }

  to(brokerId: number, purpose: PeerPurpose): PeerConnection {
    const key = `${brokerId} ${purpose}`;
    return {
      send: async (api, request, options) =>
        await send(this.#open.get(key) ?? this.#connect(key, brokerId, purpose), api, request, options),
      close: () => this.#disconnect(key),
    };
  }

  /** Must receive each image before the callers of `to` do, so that their requests go to the current addresses. */
  onMetadata(image: MetadataImage, delta: MetadataDelta): void {
    const { cluster } = this.#image;
    const replaced = replacedLeaders({ before: this.#image, image, delta });
    this.#image = image;
    if (image.cluster === cluster && replaced.size === 0) return;
    for (const [key, open] of this.#open) {
      const broker = image.cluster.broker(open.brokerId);
      if (replaced.has(open.brokerId) && open.outlasting.size === 0) this.#disconnect(key);
      else if (broker !== open.registration) this.#onBrokerChanged(key, open, broker);
    }
  }

  /** Fails the requests in flight and all later ones. */
  close(): void {
    this.#isClosed = true;
    for (const key of this.#open.keys()) this.#disconnect(key);
  }

  #onBrokerChanged(key: string, open: OpenConnection, broker: BrokerImage | undefined): void {
    const { host, port } = broker?.endpoints.get(this.#transport.listenerName) ?? open.endpoint;
    const hasMoved = host !== open.endpoint.host || port !== open.endpoint.port;
    const isGone = broker === undefined || broker.fenced || broker.epoch !== open.registration.epoch;
    const [outlasting] = open.outlasting;
    if (hasMoved || (isGone && outlasting === undefined)) return this.#disconnect(key);
    open.registration = broker ?? open.registration;
    if (outlasting === undefined) return;
    // A host that has restarted resets the connection when it receives data on it.
    const { timeoutMs } = outlasting;
    const options = { version: 0, ...(timeoutMs !== undefined && { timeoutMs }) };
    open.connection.send(ApiVersions, {}, options).catch(() => undefined);
  }

  #connect(key: string, brokerId: number, purpose: PeerPurpose): OpenConnection {
    if (this.#isClosed) throw new NetworkError('closed', 'the node is shutting down');
    const { listenerName, connect } = this.#transport;
    const registration = this.#image.cluster.broker(brokerId);
    const endpoint = registration?.endpoints.get(listenerName);
    if (registration === undefined || endpoint === undefined) {
      throw new NetworkError('connect', `broker ${brokerId} has no registered endpoint for listener ${listenerName}`);
    }
    const connection = connect(endpoint, purpose, brokerId);
    const open: OpenConnection = { brokerId, connection, endpoint, registration, outlasting: new Set() };
    this.#open.set(key, open);
    return open;
  }

  #disconnect(key: string): void {
    this.#open.get(key)?.connection.close();
    this.#open.delete(key);
  }
}

interface MetadataChange {
  readonly before: MetadataImage;
  readonly image: MetadataImage;
  readonly delta: MetadataDelta;
}

/** Returns the IDs of the demoted brokers that lose a leadership in this change. */
export function replacedLeaders({ before, image, delta }: MetadataChange): ReadonlySet<number> {
  const replaced = new Set<number>();
  for (const { id, partitionChanges } of delta.changes.topics.changed.values()) {
    for (const [partition, { leader }] of partitionChanges) {
      const former = before.topics.partition(id, partition)?.leader ?? leader;
      if (former !== leader && image.cluster.isDemoted(former)) replaced.add(former);
    }
  }
  return replaced;
}

function send<A extends Api>(
  { connection, outlasting }: OpenConnection,
  api: A,
  request: RequestInputOf<A>,
  options: PeerSendOptions | undefined,
): Promise<ResponseOf<A>> {
  const response = connection.send(api, request, options);
  if (options?.outlastsFencing !== true) return response;
  const entry = { timeoutMs: options.timeoutMs };
  outlasting.add(entry);
  return response.finally(() => outlasting.delete(entry));
}
