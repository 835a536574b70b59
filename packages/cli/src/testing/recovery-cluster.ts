/**
 * A test fixture for the procedures in docs/operate/disaster-recovery.md. It runs up to three combined nodes in this
 * process. Tests can change a node's disk, address and configuration file between starts.
 */
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka } from '@tidelog/client';
import {
  combinedNodeSettings,
  formatProperties,
  toProperties,
  type NodeAddress,
  type NodeSettings,
} from '@tidelog/config';
import { createNodeWorld, must } from '@tidelog/base';
import { readIdentity } from '@tidelog/server';
import { freePorts } from '@tidelog/testing';
import { Links, TestNode } from '@tidelog/testing/internal';
import { runCommand } from './formatted-nodes.ts';

const host = '127.0.0.1';
export const clusterId = 'AAAAAAAAAAAAAAAAAAAAAA';

export class RecoveryCluster implements AsyncDisposable {
  readonly directory: string = mkdtempSync(join(tmpdir(), 'tidelog-recovery-'));
  /** The node IDs in `controller.quorum.voters`, or in `controller.quorum.bootstrap.servers` for a dynamic quorum. */
  voters: readonly number[] = [1, 2, 3];
  /** Settings that apply to every node that starts from now on. */
  settings: NodeSettings = {};
  readonly #isDynamic: boolean;
  readonly #nodes = new Map<number, TestNode>();
  #ports: readonly number[] = [];

  private constructor(isDynamic: boolean) {
    this.#isDynamic = isDynamic;
  }

  static async create(quorum: 'static' | 'dynamic'): Promise<RecoveryCluster> {
    const cluster = new RecoveryCluster(quorum === 'dynamic');
    await cluster.changeAddresses();
    return cluster;
  }

  async changeAddresses(): Promise<void> {
    this.#ports = await freePorts(6);
  }

  brokerAddress(id: number): string {
    return `${host}:${this.#address(id).port}`;
  }

  controllerAddress(id: number): string {
    return `${host}:${this.#address(id).controllerPort}`;
  }

  logDir(id: number): string {
    return join(this.directory, `node-${id}`);
  }

  directoryId(id: number): string {
    return must(readIdentity(createNodeWorld().disk, this.logDir(id))).directoryId;
  }

  /** Writes the node's `server.properties` and returns its path. */
  configFile(id: number): string {
    const path = join(this.directory, `${id}.properties`);
    writeFileSync(path, formatProperties(this.#settingsOf(id)));
    return path;
  }

  /** Starts the nodes concurrently. Resolves when all are ready, and rejects if one stops with an error. */
  async start(...ids: readonly number[]): Promise<void> {
    await this.#exited(ids);
    const nodes = ids.map((nodeId) => {
      const texts = toProperties(this.#settingsOf(nodeId));
      const node = new TestNode({ nodeId, texts, clusterId, links: new Links(new Map()), onLog: () => undefined });
      this.#nodes.set(nodeId, node);
      return node;
    });
    await Promise.all(nodes.map((node) => node.start()));
  }

  async stop(id: number): Promise<void> {
    await this.#nodes.get(id)?.stop();
  }

  kill(...ids: readonly number[]): void {
    for (const id of ids) this.#nodes.get(id)?.kill();
  }

  /** Kills the nodes and empties their disks. */
  async loseDisks(...ids: readonly number[]): Promise<void> {
    this.kill(...ids);
    await this.#exited(ids);
    for (const id of ids) rmSync(this.logDir(id), { recursive: true, force: true, maxRetries: 5 });
  }

  /** Copies a node's disk, as a volume snapshot does. Returns a function that kills the node and restores the copy. */
  snapshot(id: number): () => Promise<void> {
    const copy = mkdtempSync(join(this.directory, 'snapshot-'));
    copyLiveDirectory(this.logDir(id), copy);
    return async () => {
      await this.loseDisks(id);
      cpSync(copy, this.logDir(id), { recursive: true });
    };
  }

  client(id: number): Kafka {
    return new Kafka(this.brokerAddress(id));
  }

  /** Runs a `tidelog` command in this process. */
  async run(...args: readonly string[]): Promise<void> {
    await runCommand(...args);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.loseDisks(...this.#nodes.keys());
    rmSync(this.directory, { recursive: true, force: true, maxRetries: 5 });
  }

  async #exited(ids: readonly number[]): Promise<void> {
    await Promise.all(ids.flatMap((id) => this.#nodes.get(id)?.exited() ?? []));
  }

  #settingsOf(id: number): NodeSettings {
    const voters = this.voters.map((voter) => this.#address(voter));
    const dynamic = {
      'controller.quorum.voters': undefined,
      'controller.quorum.bootstrap.servers': this.voters.map((voter) => this.controllerAddress(voter)).join(','),
    };
    return {
      ...combinedNodeSettings(this.#address(id), voters, this.logDir(id)),
      ...(this.#isDynamic && dynamic),
      ...this.settings,
    };
  }

  #address(nodeId: number): NodeAddress {
    const [port = 0, controllerPort = 0] = this.#ports.slice(2 * nodeId - 2);
    return { nodeId, host, port, controllerPort };
  }
}

/** Starts over if the node's thread pool removes a file during the copy. The node can start no new I/O meanwhile. */
function copyLiveDirectory(from: string, to: string, attemptsLeft = 10): void {
  try {
    cpSync(from, to, { recursive: true });
  } catch (error) {
    if (attemptsLeft === 1 || (error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    rmSync(to, { recursive: true });
    copyLiveDirectory(from, to, attemptsLeft - 1);
  }
}
