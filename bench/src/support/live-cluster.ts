/** A running three-node cluster with one connection per node. Tracks which nodes are still running. */
import { setTimeout as sleep } from 'node:timers/promises';
import { connectTo, type NodeProcess, type ProcessCluster } from '@tidelog/harness';
import type { Connection } from '@tidelog/net';
import { DescribeQuorum, ErrorCode, Metadata } from '@tidelog/protocol';
import { prepareCluster, productLabels, type Product } from './broker-process.ts';
import type { EmulatedNetwork } from './emulated-network.ts';

export interface LiveNode {
  readonly id: number;
  readonly pid: number;
  readonly port: number;
  readonly httpPort: number;
  readonly connection: Connection;
}

export interface QuorumView {
  readonly leaderId: number;
  readonly leaderEpoch: number;
}

export class LiveCluster implements AsyncDisposable {
  readonly #processes: ProcessCluster;
  readonly #running = new Map<number, LiveNode>();

  private constructor(processes: ProcessCluster) {
    this.#processes = processes;
  }

  /** Starts the cluster and resolves when every broker's metadata lists all three brokers. */
  static async start(
    product: Product,
    settings: Readonly<Record<string, string | number>> = {},
    network?: EmulatedNetwork,
  ) {
    const cluster = new LiveCluster(await prepareCluster(product, settings, network));
    for (const node of cluster.#processes.nodes) {
      const { nodeId: id, host, port, httpPort } = node;
      node.spawn();
      cluster.#running.set(id, { id, pid: node.pid, port, httpPort, connection: connectTo(port, {}, host) });
    }
    try {
      await cluster.#waitForAllBrokers();
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw error;
    }
    return cluster;
  }

  get name(): string {
    return productLabels[this.#processes.node(1).runtime.name];
  }

  get running(): readonly LiveNode[] {
    return [...this.#running.values()];
  }

  get processes(): readonly NodeProcess[] {
    return this.#processes.nodes;
  }

  get first(): LiveNode {
    const [first] = this.running;
    if (first === undefined) throw new Error('no node is running');
    return first;
  }

  get bootstrap(): string {
    return this.running.map(({ id }) => this.#processes.node(id).bootstrap).join(',');
  }

  get pids(): number[] {
    return this.running.map(({ pid }) => pid);
  }

  /** Counts how often the brokers have logged a text. */
  countInLogs(text: string): number {
    return this.#processes.nodes.flatMap((node) => node.output().split(text).slice(1)).length;
  }

  /** Waits until the metadata of every broker contains a new topic. */
  async waitUntilKnown(name: string): Promise<void> {
    const request = { topics: [{ name }], allowAutoTopicCreation: false };
    for (const { connection } of this.running) {
      const errorCode = async () => (await connection.send(Metadata, request, { version: 9 })).topics[0]?.errorCode;
      while ((await errorCode()) !== ErrorCode.NONE) await sleep(20);
    }
  }

  async quorum(): Promise<QuorumView> {
    const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }];
    const response = await this.first.connection.send(DescribeQuorum, { topics }, { version: 1 });
    const partition = response.topics[0]?.partitions[0];
    return { leaderId: partition?.leaderId ?? -1, leaderEpoch: partition?.leaderEpoch ?? -1 };
  }

  /** Sends SIGKILL to a node and resolves when its process has exited. */
  async kill(id: number): Promise<void> {
    this.#running.get(id)?.connection.close();
    this.#running.delete(id);
    await this.#processes.node(id).signal('SIGKILL');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { connection } of this.running) connection.close();
    await this.#processes[Symbol.asyncDispose]();
  }

  async #waitForAllBrokers(): Promise<void> {
    const deadline = performance.now() + 180_000;
    for (const { connection } of this.running) {
      while ((await brokersSeen(connection)).length < this.running.length) {
        if (performance.now() > deadline)
          throw new Error(`the ${this.name} brokers did not form a cluster within three minutes`);
        await sleep(20);
      }
    }
  }
}

/** Returns the broker IDs in one broker's Metadata response, or an empty list if the request fails. */
export async function brokersSeen(connection: Connection): Promise<readonly number[]> {
  const request = { topics: [], allowAutoTopicCreation: false };
  const seen = await connection.send(Metadata, request, { version: 9, timeoutMs: 5000 }).catch(() => undefined);
  return seen?.brokers.map(({ nodeId }) => nodeId) ?? [];
}
