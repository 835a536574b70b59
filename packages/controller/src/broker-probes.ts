/**
 * Detects a dead broker process by connecting to its listeners. The kernel accepts connections for a process that is
 * overloaded or paused, so a refused connection shows that the process is gone.
 *
 * An advertised address can also refuse connections because it is meant for other networks, such as `localhost` in a
 * container. Every controller, active or standby, therefore connects once to each unfenced broker, and later
 * probes only the listeners that accepted that connection.
 */
import { sleep, type Millis, type Socket, type Timer, type World } from '@tidelog/base';
import type { ClusterImage, Endpoint } from '@tidelog/metadata';

export interface BrokerProbesOptions {
  readonly world: World;
  /** The controller's node ID. A broker in the same process is never probed. */
  readonly nodeId: number;
  /** Returns true while the active controller is waiting for the broker to connect. */
  readonly isDisconnected: (brokerId: number) => boolean;
  /** Reports whether the process of a disconnected broker is alive. Not called if the probes are inconclusive. */
  readonly onProbed: (brokerId: number, brokerEpoch: number, isAlive: boolean) => void;
}

interface ProbedBroker {
  readonly epoch: number;
  readonly reachable: Endpoint[];
}

type Outcome = 'accepted' | 'closedPort' | 'unknown';

/**
 * The delay between a broker's unfencing and the first connection to it. The delay also avoids connections for outdated
 * registrations while the metadata log is replayed.
 */
const settleMs: Millis = 100;
const connectTimeoutMs: Millis = 1000;
/** A dying process closes its sockets one by one, so its listener may still accept the first probe. */
const retryDelaysMs: readonly Millis[] = [20, 100];

export class BrokerProbes {
  readonly #options: BrokerProbesOptions;
  readonly #brokers = new Map<number, ProbedBroker>();
  readonly #sockets = new Set<Socket>();
  #cluster: ClusterImage | undefined;
  #settleTimer: Timer | undefined;
  #isStopped = false;

  constructor(options: BrokerProbesOptions) {
    this.#options = options;
  }

  /** Call this whenever the committed metadata changes. */
  onCluster(cluster: ClusterImage): void {
    if (cluster === this.#cluster) return;
    this.#cluster = cluster;
    this.#settleTimer?.cancel();
    this.#settleTimer = this.#options.world.timers.after(settleMs, () => this.#findReachableListeners(cluster));
  }

  /**
   * Probes a broker until it reconnects. It is dead if all its reachable listeners refuse connections, and alive if
   * they all accept them. A later probe can still find it dead.
   */
  async probe(brokerId: number): Promise<void> {
    const { world, isDisconnected, onProbed } = this.#options;
    const broker = this.#brokers.get(brokerId);
    if (broker === undefined || broker.reachable.length === 0) return;
    for (const delayMs of [0, ...retryDelaysMs]) {
      if (delayMs > 0) await sleep(world, delayMs);
      if (this.#isStopped || !isDisconnected(brokerId)) return;
      const outcomes = await Promise.all(broker.reachable.map((endpoint) => this.#connect(endpoint)));
      if (outcomes.every((outcome) => outcome === 'closedPort')) return onProbed(brokerId, broker.epoch, false);
      if (outcomes.every((outcome) => outcome === 'accepted')) onProbed(brokerId, broker.epoch, true);
    }
  }

  stop(): void {
    this.#isStopped = true;
    this.#settleTimer?.cancel();
    for (const socket of this.#sockets) socket.destroy();
  }

  #findReachableListeners({ brokers }: ClusterImage): void {
    for (const id of this.#brokers.keys()) if (brokers.get(id)?.fenced !== false) this.#brokers.delete(id);
    for (const { id, epoch, fenced, endpoints } of brokers.values()) {
      if (fenced || id === this.#options.nodeId || this.#brokers.get(id)?.epoch === epoch) continue;
      const reachable: Endpoint[] = [];
      this.#brokers.set(id, { epoch, reachable });
      for (const endpoint of endpoints.values()) {
        void this.#connect(endpoint).then((outcome) => outcome === 'accepted' && reachable.push(endpoint));
      }
    }
  }

  #connect({ host, port }: Endpoint): Promise<Outcome> {
    return new Promise((resolve) => {
      const socket = this.#options.world.network.connect({ host, port, timeoutMs: connectTimeoutMs });
      this.#sockets.add(socket);
      socket.handle({
        onOpen: () => {
          resolve('accepted');
          socket.destroy();
        },
        onData: () => undefined,
        onClose: (error) => {
          this.#sockets.delete(socket);
          resolve(error !== undefined && 'code' in error && error.code === 'ECONNREFUSED' ? 'closedPort' : 'unknown');
        },
      });
    });
  }
}
