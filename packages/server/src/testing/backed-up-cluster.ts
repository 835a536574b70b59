/** A test fixture: combined nodes in this process, with in-memory disks and a bucket that other clusters can share. */
import { Kafka } from '@tidelog/client';
import { combinedNodeSettings, replicationSettings, toProperties, type NodeSettings } from '@tidelog/config';
import { Chunks, createNodeWorld, MemoryDisk, must, silentLogger, type Disk, type World } from '@tidelog/base';
import { LeaderRecoveryState, type MetadataImage, type PartitionImage } from '@tidelog/metadata';
import { Connection } from '@tidelog/net';
import { acceptLoss, type AcceptedLoss, type AcceptLossOptions } from '@tidelog/operations';
import {
  batchesOf,
  PromoteCluster,
  RestoreTopic,
  type Api,
  type RequestInputOf,
  type ResponseOf,
} from '@tidelog/protocol';
import { parseCheckpointKey, parseKey, type MemoryBucket, type ParsedKey } from '@tidelog/remote';
import { freePorts, type LogLine } from '@tidelog/testing';
import { Links, TestNode } from '@tidelog/testing/internal';
import { expect, vi } from 'vitest';
import { nodeConfigOf } from '../config/node-config.ts';
import { recoverQuorum } from '../recovery/quorum-recovery.ts';
import { adoptStray, type AdoptedLog } from '../recovery/stray-adoption.ts';
import { restoreCluster, type RestoreOptions, type RestoreReport } from '../restore/restore-cluster.ts';
import type { TidelogNode } from '../tidelog-node.ts';
import { FastForwardTime } from './fast-forward-time.ts';

const host = '127.0.0.1';
/** The clock of all nodes and clients, which skips idle time. Use `clock.wall()` instead of `Date.now()` in tests. */
export const clock: FastForwardTime = new FastForwardTime();
const timers = clock.createTimers();
const createWorld = (): World => ({ ...createNodeWorld(), clock, timers: clock.createTimers() });
export const clusterId = 'AAAAAAAAAAAAAAAAAAAAAA';

/** Retries an assertion until it passes. */
export function eventually<T>(read: () => T): ReturnType<typeof expect.poll<T>> {
  return expect.poll(read, { interval: 5 });
}

/** Unlike `eventually`, this also works in a hook. */
async function until(holds: () => boolean): Promise<void> {
  await vi.waitUntil(holds, { timeout: 60_000, interval: 5 });
}

/** Returns the metadata of the nodes that are running. */
function imagesOf(nodes: Iterable<TestNode>): MetadataImage[] {
  return [...nodes].flatMap(({ running }) => running?.broker?.broker.replicas.image ?? []);
}

/** Returns a test of whether the topic exists and none of its leaders is recovering. */
function hasRecovered(topic: string): (image: MetadataImage) => boolean {
  return ({ topics }) => {
    const states = [...(topics.get(topic)?.partitions.values() ?? [])].map((one) => one.leaderRecoveryState);
    return states.length > 0 && !states.includes(LeaderRecoveryState.RECOVERING);
  };
}

/** A topic config with which every few records fill a segment, and no uploaded segment stays on disk. */
export const smallSegments = { 'internal.segment.bytes': 300, 'local.retention.bytes': 1 } as const;

/** Returns the numbers in [from, to) as text. */
export function numbers(from: number, to: number): string[] {
  return Array.from({ length: to - from }, (_, index) => String(from + index));
}

export class BackedUpCluster implements AsyncDisposable {
  readonly bucket: MemoryBucket;
  readonly ids: readonly number[];
  readonly lines: LogLine[] = [];
  /** Settings that apply to every node that starts from now on. */
  settings: NodeSettings;
  /** The nodes that are also controllers. Defaults to all. */
  voters: readonly number[];
  clusterId: string = clusterId;
  readonly #ports: readonly number[];
  readonly #nodes = new Map<number, TestNode>();
  readonly #disks = new Map<number, Disk>();
  #kafka: Kafka | undefined;

  private constructor(bucket: MemoryBucket, ports: readonly number[], settings: NodeSettings) {
    this.bucket = bucket;
    this.ids = Array.from({ length: ports.length / 2 }, (_, index) => index + 1);
    this.settings = settings;
    this.voters = this.ids;
    this.#ports = ports;
  }

  /** Creates nodes 1 to `size` with empty disks, without starting them. */
  static async create(bucket: MemoryBucket, size = 1, settings: NodeSettings = {}): Promise<BackedUpCluster> {
    return new BackedUpCluster(bucket, await freePorts(2 * size), settings);
  }

  /** Restores a cluster from the bucket and starts it. */
  static async restore(bucket: MemoryBucket, size = 1, options?: Partial<RestoreOptions>): Promise<BackedUpCluster> {
    const cluster = await BackedUpCluster.create(bucket, size);
    await cluster.restore(options);
    await cluster.start();
    return cluster;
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
    return (this.#kafka ??= new Kafka({ brokers, retryBackoffMs: 5, logger: silentLogger, world: createWorld() }));
  }

  node(id = 1): TidelogNode {
    return must(this.#nodes.get(id)?.running);
  }

  /** Returns false while the node is stopped or still starting. */
  isRunning(id: number): boolean {
    return this.#nodes.get(id)?.running !== undefined;
  }

  /** The ownership state of node 1. */
  get state(): string | undefined {
    return this.node().backup?.ownership.status.state;
  }

  disk(id: number): Disk {
    const disk =
      this.#disks.get(id) ?? new MemoryDisk({ wall: () => clock.wall(), defer: (done) => timers.endOfTurn(done) });
    this.#disks.set(id, disk);
    return disk;
  }

  /** Returns the number of records in the stray directories of a node. */
  strayRecords(id: number): number {
    const disk = this.disk(id);
    const pathsIn = (directory: string, suffix: string): string[] =>
      disk.list(directory).flatMap((name) => (name.endsWith(suffix) ? `${directory}/${name}` : []));
    const { logDirs } = nodeConfigOf(toProperties(this.#settingsOf(id)));
    const files = logDirs.flatMap((path) => pathsIn(path, '-stray')).flatMap((path) => pathsIn(path, '.log'));
    const batches = files.flatMap((file) => [...batchesOf(Chunks.of(disk.readFile(file)))]);
    return batches.reduce((sum, { header }) => sum + header.recordCount, 0);
  }

  loseDisk(id: number): void {
    this.#disks.delete(id);
  }

  /** Starts the nodes, by default all, and waits until each has the metadata of the others' registration. */
  async start(...ids: readonly number[]): Promise<void> {
    const nodes = (ids.length === 0 ? this.ids : ids).map((nodeId) => {
      const node = new TestNode({
        nodeId,
        clusterId: this.clusterId,
        texts: toProperties(this.#settingsOf(nodeId)),
        links: new Links(new Map()),
        diskOf: () => this.disk(nodeId),
        timers: clock.createTimers(),
        wrapWorld: (world): World => ({ ...world, clock, bucket: this.bucket }),
        onLog: (line) => void (line.level === 'debug' || this.lines.push(line)),
      });
      this.#nodes.set(nodeId, node);
      return node;
    });
    await Promise.all(nodes.map((node) => node.start()));
    const offsets = (): number[] => imagesOf(nodes).map(({ offset }) => offset);
    const newest = Math.max(...offsets());
    await until(() => offsets().every((offset) => offset >= newest));
  }

  /** Runs the restore on one node. By default, it promotes the cluster and does not check for a live one. */
  restore(options: Partial<RestoreOptions> = {}, id = 1): Promise<RestoreReport> {
    const world = { ...createWorld(), disk: this.disk(id), bucket: this.bucket };
    const config = nodeConfigOf(toProperties(this.#settingsOf(id)));
    return restoreCluster({
      world,
      config,
      logger: silentLogger,
      clusterId,
      isForced: true,
      promotes: true,
      ...options,
    });
  }

  /** Runs `tidelog cluster quorum recover` on node 1, by default with `--restored`. */
  async recoverQuorum({ isRestored = true } = {}): Promise<void> {
    const world = { ...createWorld(), disk: this.disk(1) };
    const config = nodeConfigOf(toProperties(this.#settingsOf(1)));
    await recoverQuorum({ world, config, keptVoters: [], isRestored });
  }

  /** Runs `tidelog storage adopt` on node 1. */
  adopt(path: string, topic: string): Promise<AdoptedLog> {
    const world = { ...createWorld(), disk: this.disk(1) };
    return adoptStray({ world, config: nodeConfigOf(toProperties(this.#settingsOf(1))) }, path, {
      topic,
      partition: 0,
    });
  }

  /** Waits until every running node owns the prefix and knows of a consistent checkpoint that began after this call. */
  async backedUp(): Promise<void> {
    const now = clock.wall();
    const isCurrent = ({ running }: TestNode): boolean =>
      running === undefined ||
      (running.backup?.ownership.generation !== undefined && running.backup.consistentAt > now);
    await eventually(() => [...this.#nodes.values()].every(isCurrent)).toBe(true);
  }

  /** Waits until the controller has stored more than `count` further checkpoints. */
  async awaitRounds(count: number): Promise<void> {
    const { requests } = this.bucket;
    const from = requests.length;
    const stored = () => requests.slice(from).filter((one) => one.operation === 'put' && parseCheckpointKey(one.key));
    await until(() => stored().length > count);
  }

  /** Returns the error message, or an empty string once every running node writes in the new generation. */
  async promote({ isForced = false } = {}): Promise<string> {
    const { errorMessage, generation } = await this.send(PromoteCluster, { isForced });
    const isPromoted = ({ running }: TestNode): boolean =>
      running === undefined || (running.backup?.ownership.generation ?? -1) >= generation;
    if (errorMessage === '') await until(() => [...this.#nodes.values()].every(isPromoted));
    return errorMessage;
  }

  /** Returns the error message, or an empty string once every running node sees all partitions as recovered. */
  async restoreTopic(name: string, options: Partial<RequestInputOf<typeof RestoreTopic>> = {}): Promise<string> {
    const errorMessage = await this.beginTopicRestore(name, options);
    if (errorMessage === '')
      await until(() => imagesOf(this.#nodes.values()).every(hasRecovered(options.newName ?? name)));
    return errorMessage;
  }

  /** Like `restoreTopic`, but does not wait for the leaders to download the records. */
  async beginTopicRestore(name: string, options: Partial<RequestInputOf<typeof RestoreTopic>> = {}): Promise<string> {
    return (await this.send(RestoreTopic, { name, newName: name, configs: [], ...options })).errorMessage;
  }

  /** Runs `tidelog topics accept-loss`. */
  acceptLoss(topic: string, partition = 0, options: AcceptLossOptions = {}): Promise<AcceptedLoss> {
    return acceptLoss(this.kafka.cluster, { topic, partition }, options);
  }

  /** Sends a request to node 1. */
  async send<A extends Api>(api: A, request: RequestInputOf<A>): Promise<ResponseOf<A>> {
    const connection = new Connection({
      world: createWorld(),
      logger: silentLogger,
      clientId: 'test',
      ...this.#address(1),
    });
    try {
      return await connection.send(api, request);
    } finally {
      connection.close();
    }
  }

  /** Returns the keys of one kind of object in the bucket, without copies, in ascending order. */
  keys(kind: ParsedKey['kind']): string[] {
    return [...this.bucket.objects.keys()]
      .filter((key) => parseKey(key)?.kind === kind && !key.endsWith('.copy'))
      .sort();
  }

  /** Returns the metadata of a partition as one node sees it. */
  partition(topic: string, index = 0, id = 1): PartitionImage | undefined {
    return this.node(id).broker?.broker.replicas.image.topics.get(topic)?.partitions.get(index);
  }

  /** Sends each value in its own batch. */
  async produce(topic: string, values: readonly string[], partition = 0): Promise<void> {
    await using producer = this.kafka.producer();
    for (const value of values) await producer.send(topic, { partition, key: value, value });
  }

  /** Returns the values that a read_committed consumer receives from the log start to the log end. */
  async consume(topic: string): Promise<string[]> {
    const values: string[] = [];
    await using consumer = this.kafka.consumer({ topics: [topic], stopAtEnd: true });
    for await (const { value } of consumer) values.push(String(value));
    // A leader serves its records before the controller has recorded the end of its recovery.
    await until(() => imagesOf(this.#nodes.values()).some(hasRecovered(topic)));
    return values;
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
    const voters = this.voters.map((voter) => this.#address(voter));
    const brokerOnly = { 'process.roles': 'broker', listeners: `PLAINTEXT://${host}:${this.#address(id).port}` };
    return {
      ...combinedNodeSettings(this.#address(id), voters, `/node-${this.#address(id).port}`),
      ...(!this.voters.includes(id) && brokerOnly),
      ...replicationSettings(this.ids.length),
      // A power cut can then lose records, which the backup must repair.
      'log.flush.before.ack': false,
      'offsets.topic.num.partitions': 1,
      'transaction.state.log.num.partitions': 1,
      'share.coordinator.state.topic.num.partitions': 1,
      'group.initial.rebalance.delay.ms': 0,
      'log.retention.check.interval.ms': 100,
      'transaction.abort.timed.out.transaction.cleanup.interval.ms': 1000,
      'remote.storage.url': 's3://test/cluster',
      'remote.tail.interval.ms': 100,
      'remote.upload.check.interval.ms': 100,
      ...this.settings,
    };
  }

  #address(nodeId: number): { nodeId: number; host: string; port: number; controllerPort: number } {
    const [port = 0, controllerPort = 0] = this.#ports.slice(2 * nodeId - 2);
    return { nodeId, host, port, controllerPort };
  }
}
