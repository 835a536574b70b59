/**
 * A minimal protocol client, for the workloads that need control over single requests. It manages connections and
 * caches partition leaders. It ignores metadata with an older leader epoch than the cached one (KIP-320).
 */
import { silentLogger, type Millis, type SeededRandom, type World } from '@tidelog/base';
import { Connection, NetworkError } from '@tidelog/net';
import { ErrorCode, Metadata, type Api, type RequestInputOf, type ResponseOf } from '@tidelog/protocol';
import { brokerPort } from '../cluster/settings.ts';
import { createOwner, type Owner, type Scheduler } from '../scheduler.ts';
import type { SimNetwork } from '../world/sim-network.ts';
import { createSimWorld } from '../world/sim-world.ts';

export interface Leader {
  readonly nodeId: number;
  readonly leaderEpoch: number;
}

export interface SimClientOptions {
  readonly scheduler: Scheduler;
  readonly network: SimNetwork;
  readonly random: SeededRandom;
  readonly id: number;
  readonly brokers: number;
  readonly topics: readonly string[];
}

const requestTimeoutMs: Millis = 5000;

export class SimClient {
  readonly hostName: string;
  readonly owner: Owner;
  readonly world: World;
  readonly random: SeededRandom;
  readonly #options: SimClientOptions;
  readonly #connections = new Map<string, Connection>();
  readonly #leaders = new Map<string, Leader>();
  readonly #topicIds = new Map<string, string>();
  readonly #partitionCounts = new Map<string, number>();
  #refreshing: Promise<void> | undefined;

  constructor(options: SimClientOptions) {
    const { scheduler, network, random, id } = options;
    this.#options = options;
    this.hostName = `c${id}`;
    this.owner = createOwner(100 + id);
    this.random = random.fork();
    const wall = { offsetMs: 0, drift: 1, clockReadMs: 0 };
    const { hostName: host, owner } = this;
    this.world = createSimWorld({ scheduler, network, host, owner, wall, volumes: [], random: random.fork() });
  }

  get brokers(): number {
    return this.#options.brokers;
  }

  get now(): Millis {
    return this.#options.scheduler.now;
  }

  /** Starts an asynchronous task as this client's process. A rejection is unhandled and fails the run. */
  spawn(run: () => Promise<void>): void {
    this.#options.scheduler.after(0, this.owner, 'spawn', () => void run());
  }

  sleep(ms: Millis): Promise<void> {
    return new Promise((resolve) => void this.world.timers.after(ms, resolve));
  }

  /**
   * Sends a request to a broker. Each `channel` has its own connection, so blocking requests do not delay the others.
   */
  send<A extends Api>(
    to: { nodeId: number; channel: string; timeoutMs?: Millis | undefined; maxVersion?: number },
    api: A,
    request: RequestInputOf<A>,
  ) {
    const key = `${to.nodeId}/${to.channel}`;
    let connection = this.#connections.get(key);
    if (connection === undefined) {
      connection = new Connection({
        world: this.world,
        host: `n${to.nodeId}`,
        port: brokerPort,
        clientId: `${this.hostName}-${to.channel}`,
        logger: silentLogger,
        requestTimeoutMs,
        connectTimeoutMs: 2000,
        reconnectBackoffMaxMs: 500,
      });
      this.#connections.set(key, connection);
    }
    const { timeoutMs, maxVersion } = to;
    return connection.send(api, request, {
      ...(timeoutMs !== undefined && { timeoutMs }),
      ...(maxVersion !== undefined && { maxVersion }),
    });
  }

  /** Sends a request to a random broker. Returns undefined after a network error. */
  async call<A extends Api>(api: A, request: RequestInputOf<A>): Promise<ResponseOf<A> | undefined> {
    const nodeId = 1 + this.random.below(this.brokers);
    return await this.send({ nodeId, channel: 'any' }, api, request).catch(onlyNetworkErrors);
  }

  leaderOf(topic: string, partition: number): Leader | undefined {
    return this.#leaders.get(`${topic}-${partition}`);
  }

  topicId(topic: string): string | undefined {
    return this.#topicIds.get(topic);
  }

  /** Returns the highest partition count that the client has seen for the topic. */
  partitionsOf(topic: string): number {
    return this.#partitionCounts.get(topic) ?? 0;
  }

  /** Refreshes the metadata. Concurrent callers share one request. */
  refresh(): Promise<void> {
    this.#refreshing ??= this.#refresh().finally(() => (this.#refreshing = undefined));
    return this.#refreshing;
  }

  /** Refreshes the metadata from one broker. */
  async refreshFrom(nodeId: number): Promise<void> {
    const response = this.send({ nodeId, channel: 'any' }, Metadata, this.#metadataRequest());
    this.#onMetadata(await response.catch(onlyNetworkErrors));
  }

  /** Discards the metadata of a recreated topic, because its leader epochs restart. */
  #forget(topic: string): void {
    for (let i = 0; i < this.partitionsOf(topic); i++) this.#leaders.delete(`${topic}-${i}`);
    this.#partitionCounts.delete(topic);
  }

  async #refresh(): Promise<void> {
    this.#onMetadata(await this.call(Metadata, this.#metadataRequest()));
  }

  #metadataRequest(): RequestInputOf<typeof Metadata> {
    return { topics: this.#options.topics.map((name) => ({ name })), allowAutoTopicCreation: false };
  }

  #onMetadata(response: ResponseOf<typeof Metadata> | undefined): void {
    for (const { errorCode, name, topicId, partitions } of response?.topics ?? []) {
      if (errorCode !== ErrorCode.NONE || name === null) continue;
      if (topicId !== this.#topicIds.get(name)) this.#forget(name);
      this.#topicIds.set(name, topicId);
      this.#partitionCounts.set(name, Math.max(this.partitionsOf(name), partitions.length));
      for (const { partitionIndex, leaderId, leaderEpoch } of partitions) {
        const key = `${name}-${partitionIndex}`;
        const known = this.#leaders.get(key);
        if (leaderId < 0 || (known !== undefined && known.leaderEpoch > leaderEpoch)) continue;
        this.#leaders.set(key, { nodeId: leaderId, leaderEpoch });
      }
    }
  }
}

/**
 * A `catch` handler that ignores network errors. Rethrows all other errors, which indicate a simulator or protocol bug.
 */
export function onlyNetworkErrors(error: unknown): undefined {
  if (error instanceof NetworkError && error.code !== 'protocol' && error.code !== 'unsupportedVersion')
    return undefined;
  throw error;
}
