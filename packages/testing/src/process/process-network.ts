/**
 * Wraps the real network for a node that runs inside the test process (see virtual-process.ts). The node's sockets
 * close when it is killed, stall while it is paused, and buffer traffic while it is partitioned from the peer.
 *
 * During a partition, the side that opened the connection buffers both directions. Only that side can tell which node
 * is its peer, because it knows the destination port.
 */
import {
  NodeNetwork,
  type ConnectOptions,
  type ListeningSocket,
  type ListenOptions,
  type Network,
  type Socket,
} from '@tidelog/base';
import type { Links } from './links.ts';
import { ProcessSocket } from './process-socket.ts';
import type { VirtualProcess } from './virtual-process.ts';

export interface ProcessNetworkOptions {
  readonly nodeId: number;
  readonly process: VirtualProcess;
  readonly links: Links;
}

export class ProcessNetwork implements Network {
  readonly #options: ProcessNetworkOptions;
  readonly #network = new NodeNetwork();
  readonly #sockets = new Set<ProcessSocket>();
  readonly #listening = new Set<ListeningSocket>();

  constructor(options: ProcessNetworkOptions) {
    this.#options = options;
    options.process.onKill(() => this.#release());
  }

  async listen(options: ListenOptions, onConnection: (socket: Socket) => void): Promise<ListeningSocket> {
    const { process } = this.#options;
    const listening = await this.#network.listen(options, (inner) => {
      const socket = this.#adopt(inner, () => false);
      process.dispatch(() => onConnection(socket));
    });
    if (process.isDead) await listening.close();
    this.#listening.add(listening);
    return {
      port: listening.port,
      close: () => {
        this.#listening.delete(listening);
        return listening.close();
      },
    };
  }

  connect(options: ConnectOptions): Socket {
    const { nodeId, links, process } = this.#options;
    const peer = links.ownerOf(options.port);
    const isPartitioned = (): boolean => peer !== undefined && links.arePartitioned(nodeId, peer);
    const socket = this.#adopt(this.#network.connect(options), isPartitioned);
    const { timeoutMs } = options;
    if (timeoutMs !== undefined) socket.setConnectTimeout(timeoutMs);
    if (process.isDead) socket.abandon();
    return socket;
  }

  #adopt(inner: Socket, isPartitioned: () => boolean): ProcessSocket {
    const { process, links } = this.#options;
    const socket: ProcessSocket = new ProcessSocket(inner, {
      process,
      isPartitioned,
      onClosed: () => {
        stopWatching();
        this.#sockets.delete(socket);
      },
    });
    const stopWatching = links.watch(() => socket.onLinkChanged());
    this.#sockets.add(socket);
    return socket;
  }

  #release(): void {
    for (const listening of this.#listening) void listening.close();
    for (const socket of this.#sockets) socket.abandon();
  }
}
