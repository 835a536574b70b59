/** A fixture for efficiency tests: nodes and clients with default settings, on links with delay and a limited rate. */
import { Kafka, type KafkaOptions } from '@tidelog/client';
import { assert, SeededRandom, silentLogger, sleep, type Millis, type World } from '@tidelog/base';
import { pickSettings, withoutOptionalFeatures, type ClusterSettings } from '../cluster/settings.ts';
import { SimCluster } from '../cluster/sim-cluster.ts';
import { createOwner } from '../scheduler.ts';
import type { Link } from '../world/sim-link.ts';
import { createSimWorld } from '../world/sim-world.ts';

export interface LinkShape {
  readonly rttMs: Millis;
  readonly mbitPerSecond: number;
  /** Defaults to the bytes of one round trip and a queue of 100 ms. A large value models a buffering proxy. */
  readonly windowBytes?: number;
}

export class LinkedCluster {
  readonly sim: SimCluster;
  /** Receives the log lines of all nodes. */
  onLine: SimCluster['onLine'] | undefined;
  readonly #random = new SeededRandom(1);
  readonly #owner = createOwner(100);

  /** Starts the brokers, whose hosts are `n1`, `n2` and so on. */
  constructor(brokers: number, overrides: Record<string, string> = {}, layout: Partial<ClusterSettings> = {}) {
    const random = this.#random;
    const { minInsyncReplicas = Math.min(brokers, 2) } = layout;
    const replication = { brokers, replicationFactor: brokers, minInsyncReplicas };
    const picked = { ...pickSettings(random), ...withoutOptionalFeatures, flushBeforeAck: false, ...layout };
    const settings = { ...picked, ...replication, overrides };
    this.sim = new SimCluster({ random, settings, onLine: (line) => this.onLine?.(line) });
    for (const node of this.sim.allNodes) node.start();
  }

  get now(): Millis {
    return this.sim.scheduler.now;
  }

  /** Limits the link between two hosts, and returns its two directions. */
  shape(from: string, to: string, shape: LinkShape): { readonly forth: Link; readonly back: Link } {
    const bytesPerMs = 125 * shape.mbitPerSecond;
    const { rttMs, windowBytes = Math.ceil(bytesPerMs * (rttMs + 100)) } = shape;
    const segmentBytes = Math.min(65_536, Math.max(1460, Math.ceil(10 * bytesPerMs)));
    const links = { forth: this.sim.network.link(from, to), back: this.sim.network.link(to, from) };
    for (const link of Object.values(links)) {
      link.settings.latencyMs = rttMs / 2;
      link.limit({ bytesPerMs, windowBytes, segmentBytes });
    }
    return links;
  }

  /** Limits the total rate at which a host sends to the other nodes. */
  limitUplink(host: string, mbitPerSecond: number): void {
    const bottleneck = { bytesPerMs: 125 * mbitPerSecond, windowBytes: 1_048_576, segmentBytes: 65_536 };
    const queue = { busyUntil: 0 };
    for (const { hostName } of this.sim.allNodes)
      if (hostName !== host) this.sim.network.link(host, hostName).limit(bottleneck, queue);
  }

  /** Creates a client on a host of any name. */
  client(host: string, options: Partial<KafkaOptions> = {}): Kafka {
    const brokers = this.sim.nodes.map(({ hostName }) => `${hostName}:9092`);
    return new Kafka({ brokers, world: this.#worldOf(host), logger: silentLogger, ...options });
  }

  sleep(ms: Millis): Promise<void> {
    return sleep(this.#worldOf('test'), ms);
  }

  /** Advances virtual time until the program has ended. */
  async run<Result>(program: () => Promise<Result>, timeoutMs: Millis = 300_000): Promise<Result> {
    let hasEnded = false;
    const result = this.sleep(0).then(program);
    void Promise.allSettled([result]).then(() => (hasEnded = true));
    await this.sim.runUntil(() => hasEnded, timeoutMs);
    if (this.sim.violation !== undefined) throw this.sim.violation;
    assert(hasEnded, `the program did not end within ${timeoutMs} virtual ms`);
    return await result;
  }

  #worldOf(host: string): World {
    const { scheduler, network } = this.sim;
    const wall = { offsetMs: 0, drift: 1, clockReadMs: 0 };
    const random = this.#random.fork();
    return createSimWorld({ scheduler, network, host, owner: this.#owner, wall, volumes: [], random });
  }
}
