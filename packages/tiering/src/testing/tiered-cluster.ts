/** A test cluster with one tiered partition and a bucket in memory. By default, every batch gets its own segment. */
import type { Replica } from '@tidelog/broker';
import { ScriptedCluster, until } from '@tidelog/broker/testing';
import { ConfigResourceType } from '@tidelog/config';
import { type TestSettings } from '@tidelog/config/testing';
import { BucketError, Chunks, must, silentLogger, type Timers } from '@tidelog/base';
import { createLoopWorld } from '@tidelog/base/testing';
import type { PartitionLog, RetentionHold } from '@tidelog/log';
import { initialRemotePointer, remoteStorageFeature, type PartitionImage, type RemotePointer } from '@tidelog/metadata';
import { batchesOf, buildBatch, ErrorCode, readBatchHeader, recordsOf, type BatchInput } from '@tidelog/protocol';
import {
  ReliableBucket,
  Manifests,
  MemoryBucket,
  readSegment,
  type BucketRequest,
  type RemoteSegment,
} from '@tidelog/remote';
import { addTiering } from '../remote-log-manager.ts';

export const topicId = 'TTTTTTTTTTTTTTTTTTTTTQ';
export const producer = { producerId: 7, producerEpoch: 0 };

type Settings = Readonly<Record<string, string | number | boolean>>;

export interface TieredClusterOptions {
  readonly replicas: number[];
  readonly topic?: Settings;
  readonly broker?: TestSettings;
}

export class TieredCluster {
  readonly bucket: MemoryBucket;
  readonly nodes: ScriptedCluster;
  readonly ownership: { generation: number | undefined };
  /** The deadlines of the bucket requests in flight. They expire only when the test calls them. */
  readonly deadlines: Set<() => void>;

  private constructor(nodes: ScriptedCluster, parts: Pick<TieredCluster, 'bucket' | 'ownership' | 'deadlines'>) {
    this.nodes = nodes;
    this.bucket = parts.bucket;
    this.ownership = parts.ownership;
    this.deadlines = parts.deadlines;
  }

  static async start({ replicas, topic, broker }: TieredClusterOptions): Promise<TieredCluster> {
    const parts = { bucket: new MemoryBucket(), ownership: { generation: 1 }, deadlines: new Set<() => void>() };
    const world = createLoopWorld();
    const after: Timers['after'] = (delayMs, expire) => {
      const isBackoff = delayMs < 5000;
      if (isBackoff) return world.timers.after(0, expire);
      parts.deadlines.add(expire);
      return { cancel: () => void parts.deadlines.delete(expire) };
    };
    const nodes = await ScriptedCluster.start({
      brokers: 2,
      settings: {
        'replica.fetch.backoff.ms': 10,
        'replica.fetch.wait.max.ms': 10,
        'replica.fetch.max.bytes': 1,
        'remote.upload.check.interval.ms': 5,
        ...broker,
      },
      bucket: new ReliableBucket(parts.bucket, {
        ...world,
        timers: { after, endOfTurn: (run) => run() },
      }),
      addTier: (node, options) => {
        const bucket = must(options.bucket);
        const storage = { bucket, manifests: new Manifests(bucket, { pageEntries: 4 }), ownership: parts.ownership };
        const { metrics, settings } = node;
        return addTiering(node, { ...options, world: node.world, logger: silentLogger, metrics, settings, storage });
      },
    });
    const cluster = new TieredCluster(nodes, parts);
    cluster.nodes.controller.commit({ type: 'featureLevel', name: remoteStorageFeature, featureLevel: 1 });
    cluster.configure({ 'remote.storage.enable': true, 'internal.segment.bytes': 100, ...topic });
    cluster.nodes.controller.createTopic({ name: 't', topicId, replicas: [replicas] });
    await until(() => replicas.every((id) => cluster.nodes.broker(id).replicas.isSettled), 'the logs to open');
    return cluster;
  }

  get partition(): PartitionImage {
    return must(this.nodes.controller.image.topics.partition(topicId, 0));
  }

  get pointer(): RemotePointer {
    return this.partition.remote ?? initialRemotePointer;
  }

  replica(id: number): Replica {
    return must(this.nodes.broker(id).replicas.getById(topicId, 0));
  }

  log(id: number): PartitionLog {
    return must(this.replica(id).log);
  }

  configure(settings: Settings): void {
    const resource = { type: 'config', resourceType: ConfigResourceType.TOPIC, resourceName: 't' } as const;
    const records = Object.entries(settings).map(([name, value]) => ({ ...resource, name, value: String(value) }));
    this.nodes.controller.commit(...records);
  }

  /** Changes the partition, and waits until its leader serves. */
  async change(change: {
    leader?: number;
    isr?: number[];
    replicas?: number[];
    leaderRecoveryState?: 1;
  }): Promise<void> {
    this.nodes.controller.commit({ type: 'partitionChange', topicId, partitionId: 0, ...change });
    const { leader, leaderEpoch } = this.partition;
    const serves = (): boolean =>
      this.replica(leader).role === 'leader' && this.replica(leader).leaderEpoch === leaderEpoch;
    await until(() => this.nodes.isSettled && serves(), 'the leader to serve');
  }

  /** Appends a batch with acks=all. */
  async append(batch: Buffer): Promise<void> {
    await this.#settled();
    const { leader } = this.partition;
    const { producerId, producerEpoch, baseSequence } = must(readBatchHeader(Chunks.of(batch)));
    const verificationGuard = this.log(leader).startVerification({
      producerId,
      producerEpoch,
      baseSequence,
      supportsEpochBump: false,
    });
    const target = { topic: 't', partition: 0, records: Chunks.of(batch), verificationGuard, timeoutMs: 20_000 };
    const error = await this.nodes.broker(leader).replicas.appendAndCommit(target).committed;
    if (error !== ErrorCode.NONE) throw new Error(`the append failed with error ${error}`);
  }

  /** Appends one batch for each entry, which is `key=value`, or only `key` for a tombstone. */
  async put(
    entries: string,
    {
      timestamp = this.nodes.broker(this.partition.leader).world.clock.wall(),
      ...batch
    }: Partial<BatchInput> & { timestamp?: number } = {},
  ): Promise<void> {
    for (const [key = '', value] of entries.split(' ').map((entry) => entry.split('='))) {
      const record = { key: Buffer.from(key), value: value === undefined ? null : Buffer.from(value), timestamp };
      await this.append(buildBatch({ records: [record], ...batch }));
    }
  }

  async uploadedTo(offset: number): Promise<void> {
    await until(() => this.pointer.endOffset === offset, `the remote end to be ${offset}`);
    await this.#settled();
  }

  /** A busy broker applies metadata over several event loop iterations. */
  async #settled(): Promise<void> {
    await until(() => this.nodes.isSettled, 'the brokers to apply the metadata');
  }

  /** Fails the matching requests, and returns a function that waits until another one has failed. */
  failRequests(matches: (request: BucketRequest) => boolean = () => true): () => Promise<void> {
    let failures = 0;
    this.bucket.intercept = (request) => {
      if (!matches(request)) return;
      failures++;
      throw new BucketError('unavailable', request.key, 'the bucket is down');
    };
    return async () => {
      await until(() => failures > 0, 'a request to fail');
      failures = 0;
    };
  }

  async runRetention(id: number, hold?: RetentionHold): Promise<void> {
    const { store, replicas } = this.nodes.broker(id);
    await this.#settled();
    await store.runRetention(() => hold);
    await replicas.tiering?.runRetention(() => hold);
    await this.#settled();
  }

  /** Returns the objects of the committed manifest. */
  async objects(): Promise<RemoteSegment[]> {
    const manifests = new Manifests(this.bucket);
    const objects: RemoteSegment[] = [];
    for await (const object of manifests.segments(await manifests.load(this.pointer.manifest))) objects.push(object);
    return objects;
  }

  /** Returns the records of the committed manifest in the format of `put`. */
  async remoteRecords(): Promise<string> {
    const entries: string[] = [];
    for (const object of await this.objects()) {
      for await (const chunk of readSegment(this.bucket, object)) entries.push(...entriesOf(chunk));
    }
    return entries.join(' ');
  }

  /** Returns the records on a broker's disk in the format of `put`. */
  async localRecords(id: number): Promise<string> {
    const log = this.log(id);
    const entries: string[] = [];
    for (let offset = log.localLogStartOffset; offset < log.logEndOffset;) {
      const outcome = await log.read({ offset, maxBytes: 1, minOneBatch: true, upTo: Infinity });
      if (outcome.kind !== 'data') throw new Error(`cannot read offset ${offset}: ${outcome.kind}`);
      entries.push(...entriesOf(outcome.records));
      offset = must([...batchesOf(outcome.records)].at(-1)).header.nextOffset;
    }
    return entries.join(' ');
  }
}

function entriesOf(batches: Chunks): string[] {
  return [...batchesOf(batches)].flatMap(({ header, bytes }) =>
    header.isControl
      ? ['marker']
      : Array.from(recordsOf(bytes), ({ key, value }) => [key, value].filter((part) => part !== null).join('=')),
  );
}
