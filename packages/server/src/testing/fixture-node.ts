/** The node that writes and loads the format fixtures. Its clock starts at a fixed date, so that no fixture expires. */
import { posix } from 'node:path';
import { Kafka, type KafkaOptions } from '@tidelog/client';
import { combinedNodeSettings, replicationSettings, toProperties, type Properties } from '@tidelog/config';
import { createNodeWorld, MemoryDisk, SeededRandom, silentLogger, type Clock, type World } from '@tidelog/base';
import { MemoryBucket, parseKey } from '@tidelog/remote';
import { freePorts, type LogLine } from '@tidelog/testing';
import { Links, TestNode } from '@tidelog/testing/internal';
import { nodeConfigOf } from '../config/node-config.ts';
import { restoreCluster } from '../restore/restore-cluster.ts';
import { eventually } from './backed-up-cluster.ts';
import { FastForwardTime } from './fast-forward-time.ts';

/** File contents by path. Each path starts with `data/` or `bucket/`. */
export type Files = ReadonlyMap<string, Buffer>;

export const dayMs = 86_400_000;
const host = '127.0.0.1';
const clusterId = 'FormatFixtureClusterAA';
const writtenAt = Date.parse('2026-01-01T00:00Z');
const loadedAt = Date.parse('2026-01-01T01:00Z');

const settings = {
  ...replicationSettings(1),
  'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL:SASL_PLAINTEXT',
  'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
  'delegation.token.secret.key': 'fixture',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS;User:admin',
  'offsets.topic.num.partitions': 1,
  'transaction.state.log.num.partitions': 1,
  'share.coordinator.state.topic.num.partitions': 1,
  'group.initial.rebalance.delay.ms': 0,
  'transaction.max.timeout.ms': dayMs,
  'log.flush.before.ack': true,
  'log.cleaner.backoff.ms': 500,
  'log.retention.check.interval.ms': 500,
  'metadata.log.max.record.bytes.between.snapshots': 8192,
  'metadata.log.reserved.bytes': 0,
  'remote.storage.url': 's3://fixture/cluster',
};

export class FixtureNode implements AsyncDisposable {
  readonly bucket: MemoryBucket = new MemoryBucket();
  readonly disk: MemoryDisk;
  readonly clock: Clock;
  readonly kafka: Kafka;
  readonly registryUrl: string;
  /** The warnings and errors that the node has logged. */
  readonly problems: LogLine[] = [];
  readonly #time = new FastForwardTime();
  readonly #disposed = Promise.withResolvers<void>();
  readonly #texts: Properties;
  readonly #saslAddress: string;
  readonly #node: TestNode;

  private constructor(files: Files, [port = 0, controllerPort = 0, saslPort, registryPort]: readonly number[]) {
    const time = this.#time;
    const shiftMs = (files.size === 0 ? writtenAt : loadedAt) - Math.floor(time.wall());
    const timers = time.createTimers();
    this.clock = { monotonic: () => time.monotonic(), wall: () => time.wall() + shiftMs };
    this.disk = new MemoryDisk({ wall: () => this.clock.wall(), defer: (done) => timers.endOfTurn(done) });
    for (const [path, content] of files) this.#add(path, Buffer.from(content));
    const address = { nodeId: 1, host, port, controllerPort };
    this.#saslAddress = `${host}:${saslPort}`;
    this.registryUrl = `http://admin:fixture@${host}:${registryPort}`;
    this.#texts = toProperties({
      ...combinedNodeSettings(address, [address], '/data'),
      ...settings,
      listeners: `PLAINTEXT://${host}:${port},CONTROLLER://${host}:${controllerPort},SASL://${this.#saslAddress}`,
      'schema.registry.listeners': `http://${host}:${registryPort}`,
    });
    this.kafka = this.#connect({ brokers: `${host}:${port}` });
    this.#node = new TestNode({
      nodeId: 1,
      clusterId,
      texts: this.#texts,
      links: new Links(new Map()),
      timers,
      // The default disk of a test node skips syncs, so nothing would survive a power failure.
      wrapWorld: (world): World => ({ ...world, disk: this.disk, clock: this.clock, bucket: this.bucket }),
      onLog: (line) => void (['warn', 'error'].includes(line.level) && this.problems.push(line)),
    });
  }

  /** Creates a stopped node with a copy of the files. */
  static async create(files: Files = new Map()): Promise<FixtureNode> {
    return new FixtureNode(files, await freePorts(4));
  }

  get disposed(): Promise<void> {
    return this.#disposed.promise;
  }

  get files(): Files {
    const { disk } = this;
    const below = (path: string): (readonly [string, Buffer])[] =>
      disk.stat(path)?.isDirectory === true
        ? disk.list(path).flatMap((name) => below(`${path}/${name}`))
        : [[path.slice(1), disk.readFile(path)]];
    const objects = Array.from(this.bucket.objects, ([key, content]) => [`bucket/${key}`, content] as const);
    return new Map([...(disk.stat('/data') === undefined ? [] : below('/data')), ...objects]);
  }

  start(): Promise<void> {
    return this.#node.start();
  }

  stop(): Promise<void> {
    return this.#node.stop();
  }

  /** Kills the node and discards its unsynced writes. */
  losePower(): void {
    this.#node.kill();
    this.disk.crash(new SeededRandom(1));
  }

  async restore(): Promise<void> {
    const config = nodeConfigOf(this.#texts);
    await restoreCluster({ world: this.#world(), config, logger: silentLogger, isForced: true, promotes: true });
  }

  /** Waits for a consistent backup checkpoint that began after this call. */
  async backedUp(): Promise<void> {
    const now = this.clock.wall();
    const isCurrent = (key: string): boolean => {
      const name = key.endsWith('.copy') ? undefined : parseKey(key);
      return name?.kind === 'checkpoint' && name.isConsistent && name.time > now;
    };
    await eventually(() => this.bucket.objects.keys().some(isCurrent)).toBe(true);
  }

  connectAs(user: { readonly username: string; readonly password: string; readonly isToken?: boolean }): Kafka {
    return this.#connect({ brokers: this.#saslAddress, sasl: { mechanism: 'SCRAM-SHA-512', ...user } });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const closing = this.kafka.close();
    this.kafka.cluster.close();
    this.#node.kill();
    this.#disposed.resolve();
    await closing.catch(() => undefined);
  }

  #add(path: string, content: Buffer): void {
    if (path.startsWith('bucket/')) return void this.bucket.objects.set(path.slice('bucket/'.length), content);
    this.disk.makeDirectory(posix.dirname(`/${path}`));
    this.disk.replaceFile(`/${path}`, content);
  }

  #connect(options: KafkaOptions): Kafka {
    return new Kafka({ ...options, retryBackoffMs: 5, timeoutMs: 600_000, logger: silentLogger, world: this.#world() });
  }

  #world(): World {
    const { clock, disk, bucket } = this;
    return { ...createNodeWorld(), clock, disk, bucket, timers: this.#time.createTimers() };
  }
}
