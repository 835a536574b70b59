/** An in-process cluster with HTTP endpoints, consoles, and faults in its disks and clocks. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka } from '@tidelog/client';
import { combinedNodeSettings, replicationSettings, toProperties, type NodeSettings } from '@tidelog/config';
import { DiskError, must, silentLogger, type DiskErrorCode, type DiskFile, type World } from '@tidelog/base';
import type { ClusterView } from '@tidelog/operations/views';
import { MemoryBucket } from '@tidelog/remote';
import { freePorts } from '@tidelog/testing';
import { Links, TestNode } from '@tidelog/testing/internal';

export interface Ports {
  readonly port: number;
  readonly controllerPort: number;
  readonly httpPort: number;
  readonly adminPort: number;
}

export interface BreakableOptions {
  /** @defaultValue 1 */
  readonly nodes?: number;
  /** The number of nodes that are also controllers. By default, all are. */
  readonly controllers?: number;
  readonly settings?: (node: Ports & { readonly nodeId: number; readonly directory: string }) => NodeSettings;
}

export interface Faults {
  clockLeadMs: number;
  /** The fault of the files of the topic `orders`. */
  disk: 'failed' | 'hung' | undefined;
  /** The error with which the creation of the write test's file fails. */
  createError: DiskErrorCode | undefined;
  /** If true, the node reports that it has always used its whole quota of half a core. */
  isAtCpuLimit: boolean;
}

const host = '127.0.0.1';
export const adminToken = 'a-token-for-the-health-tests';
const clusterId = 'AAAAAAAAAAAAAAAAAAAAAA';

export class BreakableCluster implements AsyncDisposable {
  readonly kafka: Kafka;
  readonly links: Links;
  /** The store of the nodes that have a remote.storage.url. */
  readonly bucket: MemoryBucket = new MemoryBucket();
  readonly #directory = mkdtempSync(join(tmpdir(), 'tidelog-health-'));
  readonly #nodes: readonly (Ports & { readonly process: TestNode; readonly faults: Faults })[];

  private constructor(ports: readonly number[], { nodes = 1, controllers = nodes, settings }: BreakableOptions) {
    const addresses = Array.from({ length: nodes }, (_, i) => {
      const [port = 0, controllerPort = 0, httpPort = 0, adminPort = 0] = ports.slice(4 * i);
      return { nodeId: i + 1, host, port, controllerPort, httpPort, adminPort };
    });
    const links = new Links(new Map(ports.map((port, i) => [port, (i >> 2) + 1])));
    this.links = links;
    this.#nodes = addresses.map((address) => {
      const { nodeId, adminPort } = address;
      const directory = this.#directory;
      const texts = toProperties({
        ...combinedNodeSettings(address, addresses.slice(0, controllers), join(directory, `node-${nodeId}`)),
        ...(nodeId > controllers && { 'process.roles': 'broker', listeners: `PLAINTEXT://${host}:${address.port}` }),
        ...replicationSettings(nodes),
        'admin.listeners': `http://${host}:${adminPort}`,
        'admin.token': adminToken,
        'health.stall.ms': 300,
        // A busy machine can get any broker demoted, and a demotion takes long to end.
        'self.healing.enable': false,
        'balancer.mode': 'requested',
        'balancer.max.disk.usage.percent': -1,
        'group.initial.rebalance.delay.ms': 0,
        'offsets.topic.num.partitions': 1,
        'transaction.state.log.num.partitions': 1,
        'share.coordinator.state.topic.num.partitions': 1,
        ...settings?.({ ...address, directory }),
      });
      const faults: Faults = { clockLeadMs: 0, disk: undefined, createError: undefined, isAtCpuLimit: false };
      const wrapWorld = (world: World): World => ({ ...withFaults(world, faults), bucket: this.bucket });
      const process = new TestNode({ nodeId, texts, clusterId, links, wrapWorld, onLog: () => undefined });
      return { ...address, faults, process };
    });
    this.kafka = new Kafka({ brokers: addresses.map(({ port }) => `${host}:${port}`), logger: silentLogger });
  }

  static async start(options: BreakableOptions): Promise<BreakableCluster> {
    const cluster = new BreakableCluster(await freePorts(4 * (options.nodes ?? 1)), options);
    await Promise.all(cluster.#nodes.map(({ process }) => process.start()));
    return cluster;
  }

  node(id: number): Ports & { readonly process: TestNode; readonly faults: Faults } {
    return must(this.#nodes[id - 1]);
  }

  /** Returns the cluster as the console of node 1 shows it. */
  async view(): Promise<ClusterView> {
    const headers = { authorization: `Bearer ${adminToken}` };
    const response = await fetch(`http://${host}:${this.node(1).adminPort}/api/cluster`, { headers });
    return (await response.json()) as ClusterView;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.kafka.cluster.close();
    for (const { process } of this.#nodes) process.kill();
    await Promise.all(this.#nodes.map(({ process }) => process.exited()));
    rmSync(this.#directory, { recursive: true, force: true, maxRetries: 5, retryDelay: 20 });
  }
}

function withFaults(world: World, faults: Faults): World {
  const { clock, disk } = world;
  const faulty = (file: DiskFile): DiskFile =>
    overriding(file, {
      write: (pieces, position) => {
        if (faults.disk === 'failed') throw new DiskError('EIO', file.path);
        file.write(pieces, position);
      },
      writeAsync: (pieces, position) =>
        faults.disk === 'failed' ? Promise.reject(new DiskError('EIO', file.path)) : file.writeAsync(pieces, position),
      sync: () => (faults.disk === 'hung' ? new Promise(() => undefined) : file.sync()),
    });
  const faultyJournal = (file: DiskFile): DiskFile =>
    overriding(file, {
      writeAsync: (pieces, position) =>
        faults.disk === 'hung' ? new Promise(() => undefined) : faulty(file).writeAsync(pieces, position),
    });
  return {
    ...world,
    clock: overriding(clock, { wall: () => clock.wall() + faults.clockLeadMs }),
    readCpu: () => {
      const usedMs = faults.isAtCpuLimit ? clock.monotonic() / 2 : 0;
      return { processMs: usedMs, eventLoopMs: usedMs, waitedMs: 0, quotaCores: 0.5, throttledMs: 0 };
    },
    disk: overriding(disk, {
      replaceFileAsync: (path, content, options) =>
        faults.createError !== undefined && path.endsWith('.write-test')
          ? Promise.reject(new DiskError(faults.createError, path))
          : disk.replaceFileAsync(path, content, options),
      open: (path, mode) => (path.includes('/orders-') ? faulty(disk.open(path, mode)) : disk.open(path, mode)),
      openAsync: async (path, mode) => {
        const file = await disk.openAsync(path, mode);
        if (mode === 'durable') return faultyJournal(file);
        return path.includes('/orders-') ? faulty(file) : file;
      },
    }),
  };
}

/** Replaces some members of an object whose other methods use private fields. */
function overriding<T extends object>(target: T, members: Partial<T>): T {
  return new Proxy(target, {
    get(_, name) {
      const member: unknown = Reflect.get(members, name) ?? Reflect.get(target, name);
      return typeof member === 'function' ? (member.bind(target) as unknown) : member;
    },
  });
}
