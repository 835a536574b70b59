/** A simulated process that can have clients of several clusters. */
import { Kafka, type KafkaOptions } from '@tidelog/client';
import { silentLogger, sleep, type Millis, type SeededRandom, type World } from '@tidelog/base';
import { brokerPort } from '../cluster/settings.ts';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { createOwner, type Owner } from '../scheduler.ts';
import type { SimSocket } from '../world/sim-socket.ts';
import { createSimWorld } from '../world/sim-world.ts';

export class ClientProcess {
  readonly host: string;
  readonly owner: Owner = createOwner(100);
  /** All connections that the process has made, including the closed ones. */
  readonly sockets: SimSocket[] = [];
  readonly #cluster: SimCluster;
  readonly #world: World;

  /** The process uses the cluster's scheduler and network. */
  constructor(cluster: SimCluster, host: string, random: SeededRandom) {
    this.host = host;
    this.#cluster = cluster;
    const { scheduler, network } = cluster;
    const wall = { offsetMs: 0, drift: 1, clockReadMs: 0 };
    const world = createSimWorld({ scheduler, network, host, owner: this.owner, wall, volumes: [], random });
    const connect: World['network']['connect'] = (options) => {
      const socket = world.network.connect(options);
      this.sockets.push(socket as SimSocket);
      return socket;
    };
    this.#world = { ...world, network: { ...world.network, connect } };
  }

  /** By default the client outlasts every fault, so that each of its operations has a known outcome. */
  connect({ nodes }: SimCluster, options: Partial<KafkaOptions> = {}): Kafka {
    const brokers = nodes.map(({ hostName }) => `${hostName}:${brokerPort}`);
    return new Kafka({ brokers, world: this.#world, logger: silentLogger, timeoutMs: 120_000, ...options });
  }

  sleep(ms: Millis): Promise<void> {
    return sleep(this.#world, ms);
  }

  kill(): void {
    this.owner.dead = true;
    this.#cluster.network.abandon(this.owner, true);
  }
}
