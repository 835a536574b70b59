/** Connections from this broker to other brokers, at the inter-broker addresses in the cluster metadata. */
import type { Logger, World } from '@tidelog/core';
import type { MetadataImage } from '@tidelog/metadata';
import {
  Connection,
  NetworkError,
  type ChannelSendOptions,
  type ConnectionSecurity,
  type PeerConnection,
  type PeerConnections,
} from '@tidelog/net';
import type { Api, RequestInputOf, ResponseOf } from '@tidelog/protocol';

export interface PeersOptions {
  readonly world: World;
  readonly logger: Logger;
  readonly nodeId: number;
  readonly listenerName: string;
  readonly security: ConnectionSecurity;
  readonly image: () => MetadataImage;
}

/**
 * The response size limit between nodes, set to the largest possible frame. With a lower limit, a node could reject a
 * large response and request it again forever.
 */
export const maxResponseBytes = 0x7fffffff;

export class Peers implements PeerConnections {
  readonly #options: PeersOptions;

  constructor(options: PeersOptions) {
    this.#options = options;
  }

  open(brokerId: number, purpose: string): PeerConnection {
    return new Peer({ ...this.#options, brokerId, purpose });
  }
}

interface PeerOptions extends PeersOptions {
  readonly brokerId: number;
  readonly purpose: string;
}

/** A connection to one broker. Reconnects if the broker registers with a new address. */
class Peer implements PeerConnection {
  readonly #options: PeerOptions;
  #connection: Connection | undefined;
  #address = '';

  constructor(options: PeerOptions) {
    this.#options = options;
  }

  async send<A extends Api>(api: A, request: RequestInputOf<A>, options?: ChannelSendOptions): Promise<ResponseOf<A>> {
    return await this.#current().send(api, request, options);
  }

  close(): void {
    this.#connection?.close();
    this.#connection = undefined;
    this.#address = '';
  }

  #current(): Connection {
    const { world, logger, nodeId, brokerId, purpose, listenerName, security, image } = this.#options;
    const endpoint = image().cluster.broker(brokerId)?.endpoints.get(listenerName);
    if (endpoint === undefined) {
      throw new NetworkError('connect', `broker ${brokerId} has no registered endpoint for listener ${listenerName}`);
    }
    const { host, port } = endpoint;
    const address = `${host}:${port}`;
    if (this.#connection === undefined || this.#address !== address) {
      this.#connection?.close();
      this.#address = address;
      const clientId = `broker-${nodeId}-${purpose}`;
      this.#connection = new Connection({ world, logger, host, port, clientId, security, maxResponseBytes });
    }
    return this.#connection;
  }
}
