/** A test fixture: combined nodes in this process, with in-memory disks and a bucket that other clusters can share. */
import { Kafka } from '@tidelog/client';
import { combinedNodeSettings, replicationSettings, toProperties, type NodeSettings } from '@tidelog/config';
import { MemoryDisk, must, NodeTimers, silentLogger, type Disk, type World } from '@tidelog/core';
import type { MemoryBucket } from '@tidelog/remote';
import { freePorts, type LogLine } from '@tidelog/testing';
import { Links, TestNode } from '@tidelog/testing/internal';
import { expect } from 'vitest';
import type { TidelogNode } from '../tidelog-node.ts';

const host = '127.0.0.1';
const timers = new NodeTimers();
export const clusterId = 'AAAAAAAAAAAAAAAAAAAAAA';

/** Retries an assertion until it passes. */
export function eventually<T>(read: () => T): ReturnType<typeof expect.poll<T>> {
  return expect.poll(read, { interval: 5 });
}

export class BackedUpCluster implements AsyncDisposable {
  readonly bucket: MemoryBucket;
  readonly ids: readonly number[];
  readonly lines: LogLine[] = [];
  /** Settings that apply to every node that starts from now on. */
  settings: NodeSettings;
  readonly #ports: readonly number[];
  readonly #nodes = new Map<number, TestNode>();
  readonly #disks = new Map<number, Disk>();
  #kafka: Kafka | undefined;

  private constructor(bucket: MemoryBucket, ports: readonly number[], settings: NodeSettings) {
    this.bucket = bucket;
    this.ids = Array.from({ length: ports.length / 2 }, (_, index) => index + 1);
    this.settings = settings;
    this.#ports = ports;
  }

  /** Creates nodes 1 to `size` with empty disks, without starting them. */
  static async create(bucket: MemoryBucket, size = 1, settings: NodeSettings = {}): Promise<BackedUpCluster> {
    return new BackedUpCluster(bucket, await freePorts(2 * size), settings);
  }

  /** Starts a new cluster and waits until it owns the bucket. */
  static async start(bucket: MemoryBucket, size = 1, settings: NodeSettings = {}): Promise<BackedUpCluster> {
    const cluster = await BackedUpCluster.create(bucket, size, settings);
    await cluster.start();
    await cluster.backedUp();
    return cluster;
  }

  get kafka(): Kafka {
    const brokers = this.ids.map((id) => `${host}:${this.#address(id).port}`).join(',');
    return (this.#kafka ??= new Kafka({ brokers, retryBackoffMs: 5, logger: silentLogger }));
  }

  node(id = 1): TidelogNode {
    return must(this.#nodes.get(id)?.running);
  }

  /** The ownership state of node 1. */
  get state(): string | undefined {
    return this.node().backup?.ownership.status.state;
  }

  disk(id: number): Disk {
    const disk = this.#disks.get(id) ?? new MemoryDisk({ wall: Date.now, defer: (done) => timers.endOfTurn(done) });
    this.#disks.set(id, disk);
    return disk;
  }

  async start(...ids: readonly number[]): Promise<void> {
    const nodes = (ids.length === 0 ? this.ids : ids).map((nodeId) => {
      const node = new TestNode({
        nodeId,
        clusterId,
        texts: toProperties(this.#settingsOf(nodeId)),
        links: new Links(new Map()),
        diskOf: () => this.disk(nodeId),
        wrapWorld: (world): World => ({ ...world, bucket: this.bucket }),
        onLog: (line) => void (line.level === 'debug' || this.lines.push(line)),
      });
      this.#nodes.set(nodeId, node);
      return node;
    });
    await Promise.all(nodes.map((node) => node.start()));
  }

  /** Waits until every running node owns the prefix and has uploaded everything. */
  async backedUp(): Promise<void> {
    const isCurrent = ({ running }: TestNode): boolean =>
      running === undefined ||
      (running.backup?.ownership.generation !== undefined && running.backup.recoveryPointAgeMs() === 0);
    await eventually(() => [...this.#nodes.values()].every(isCurrent)).toBe(true);
  }

  /** Sends each value in its own batch. */
  async produce(topic: string, values: readonly string[], partition = 0): Promise<void> {
    await using producer = this.kafka.producer();
    for (const value of values) await producer.send(topic, { partition, key: value, value });
  }

  async stop(id: number): Promise<void> {
    await this.#nodes.get(id)?.stop();
  }

  kill(...ids: readonly number[]): void {
    for (const id of ids.length === 0 ? this.ids : ids) this.#nodes.get(id)?.kill();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const closing = this.#kafka?.close();
    this.#kafka?.cluster.close();
    this.kill();
    await closing?.catch(() => undefined);
  }

  #settingsOf(id: number): NodeSettings {
    const voters = this.ids.map((voter) => this.#address(voter));
    return {
      ...combinedNodeSettings(this.#address(id), voters, `/node-${this.#address(id).port}`),
      ...replicationSettings(this.ids.length),
      'offsets.topic.num.partitions': 1,
      'transaction.state.log.num.partitions': 1,
      'share.coordinator.state.topic.num.partitions': 1,
      'group.initial.rebalance.delay.ms': 0,
      'log.retention.check.interval.ms': 20,
      'remote.storage.url': 's3://test/cluster',
      'remote.tail.interval.ms': 20,
      ...this.settings,
    };
  }

  #address(nodeId: number): { nodeId: number; host: string; port: number; controllerPort: number } {
    const [port = 0, controllerPort = 0] = this.#ports.slice(2 * nodeId - 2);
    return { nodeId, host, port, controllerPort };
  }
}
