/** A controller without brokers that owns generation 1 of a bucket in memory, and builders for its content. */
import { crc32c, noMetrics, silentLogger, zeroUuid, type Chunks, type Millis } from '@tidelog/base';
import { ConfigResourceType } from '@tidelog/config';
import { testSettings } from '@tidelog/config/testing';
import { TestWorld } from '@tidelog/log/testing';
import {
  emptyMetadataImage,
  initialRemotePointer,
  MetadataDelta,
  newPartition,
  RemoteOwnerState,
  type MetadataImage,
  type MetadataRecord,
} from '@tidelog/metadata';
import type { BackupController } from '../backup/backup-context.ts';
import { tryClaim } from '../backup/claims.ts';
import { entryAt, withTail } from '../backup/core/entries.ts';
import { PrefixOwnership, type ControllerContext } from '../backup/prefix-ownership.ts';
import { encodeCheckpoint, type Checkpoint, type CheckpointEntry } from '../format/checkpoint.ts';
import { putWithCopy } from '../format/copies.ts';
import { checkpointKey, copyKey, metadataKey, partitionId, tailKey } from '../format/keys.ts';
import { encodeMetadataObject } from '../format/metadata-object.ts';
import { encodeTail } from '../format/tail.ts';
import { Manifests } from '../manifests.ts';
import { MemoryBucket } from './memory-bucket.ts';
import { batchAt, nextStamp, uploadSegment } from './segments.ts';

export const intervalMs: Millis = 30_000;

export class BackupFixture implements BackupController {
  readonly world: TestWorld;
  readonly bucket: MemoryBucket = new MemoryBucket();
  readonly fatalErrors: Error[] = [];
  activeEpoch: number | undefined = 1;
  image: MetadataImage = emptyMetadataImage;
  /** The latest time at which `image` is known to have been current. */
  metadataAsOf: number = Infinity;

  constructor(world: TestWorld = new TestWorld()) {
    this.world = world;
  }

  /** Returns the dependencies of the controller's tasks. The garbage collector keeps two intervals of history. */
  createContext(): ControllerContext {
    const { world, bucket } = this;
    const settings = testSettings({
      'remote.tail.interval.ms': intervalMs,
      'remote.history.ms': intervalMs,
      'remote.gc.delay.ms': intervalMs,
    });
    const context = {
      world,
      bucket,
      settings,
      logger: silentLogger,
      metrics: noMetrics,
      hasMetadataAsOf: (time: number) => time <= this.metadataAsOf,
      onBucketError: () => undefined,
      onFatal: (error: Error) => this.fatalErrors.push(error),
    };
    return { ...context, clusterId: 'cluster', controller: this, ownership: new PrefixOwnership(context) };
  }

  /** Like `createContext`, but also claims the prefix. */
  async claim(): Promise<ControllerContext> {
    const owner = { generation: 1, ownerId: zeroUuid, state: RemoteOwnerState.OWNER };
    await tryClaim(this.bucket, owner, this.world.random);
    this.apply({ type: 'remoteOwner', ...owner });
    const context = this.createContext();
    context.ownership.onMetadata(this.image);
    await this.advance(0);
    return context;
  }

  commit(epoch: number, decide: (image: MetadataImage) => readonly MetadataRecord[]): Promise<boolean> {
    if (epoch === this.activeEpoch) this.apply(...decide(this.image));
    return Promise.resolve(epoch === this.activeEpoch);
  }

  apply(...records: MetadataRecord[]): void {
    const delta = new MetadataDelta(this.image);
    for (const record of records) delta.replay(record);
    this.image = delta.apply({ offset: this.image.offset + records.length, epoch: 1 });
  }

  /** Creates a tiered topic with one partition, which broker 1 leads. */
  addTopic(name: string, topicId: string, configs: Readonly<Record<string, string>> = {}): void {
    const partition = newPartition({ topicId, partitionId: 0, replicas: [1], directories: [zeroUuid] });
    this.apply({ type: 'topic', name, topicId }, partition);
    const resource = { type: 'config', resourceType: ConfigResourceType.TOPIC, resourceName: name } as const;
    for (const [key, value] of Object.entries({ 'remote.storage.enable': 'true', ...configs }))
      this.apply({ ...resource, name: key, value });
  }

  /**
   * Creates the topic `orders`, and stores a checkpoint with its records. The offsets 0 and 1 are in a segment each,
   * and the offsets 2 and 3 in a tail each. `keys` has the object of each offset.
   */
  async storeRecords(
    configs: Readonly<Record<string, string>> = {},
  ): Promise<{ readonly entry: CheckpointEntry; readonly keys: readonly string[] }> {
    const topicId = 'OOOOOOOOOOOOOOOOOOOOOQ';
    this.addTopic('orders', topicId, configs);
    const { entry, keys } = await this.uploadRecords(topicId, batchAt);
    await this.store({ partitions: new Map([[partitionId(entry), entry]]) });
    return { entry, keys };
  }

  /** Uploads four batches of a topic in the layout of `storeRecords`, and returns their entry for a checkpoint. */
  async uploadRecords(
    topicId: string,
    batchOf: (offset: number) => Chunks,
  ): Promise<{ readonly entry: CheckpointEntry; readonly keys: readonly string[] }> {
    const { bucket } = this;
    const partition = { topicId, partition: 0 };
    const upload = (offset: number) => uploadSegment(bucket, [offset, offset + 1], [batchOf(offset)]);
    const append = [await upload(0), await upload(1)];
    const epochs = [{ epoch: 2, startOffset: 0 }];
    const manifest = await new Manifests(bucket).write({ partition, append, epochs, nextStamp });
    const keys = append.map(({ key }) => key);
    let entry = entryAt(partition, { ...initialRemotePointer, manifest: manifest.key, endOffset: 2, lastEpoch: 2 });
    for (const baseOffset of [2, 3]) {
      const key = tailKey(1, nextStamp());
      const batches = batchOf(baseOffset);
      const range = { baseOffset, nextOffset: baseOffset + 1 };
      await bucket.put(key, encodeTail(key, [{ ...partition, ...range, batches, crc: crc32c(batches.toBuffer()) }]));
      entry = withTail(entry, { ...range, key, segmentOffset: 2, lastEpoch: 2, epochs, mayExtendRun: true });
      keys.push(key);
    }
    return { entry, keys };
  }

  /** Advances the clock, and waits until the tasks have stopped sending requests. */
  async advance(ms: Millis): Promise<void> {
    await this.world.advance(ms);
    let seen: number;
    do {
      seen = this.bucket.requests.length;
      await this.world.settle();
    } while (seen < this.bucket.requests.length);
  }

  /** Stores and commits the next checkpoint, with its own image. By default, it is consistent and has no entries. */
  async store(changes: Partial<Checkpoint> = {}): Promise<Checkpoint> {
    const { sequence = (this.image.remoteCheckpoint?.sequence ?? 0) + 1, time = sequence * intervalMs } = changes;
    const name = { generation: 1, sequence, time, durationMs: 5, isConsistent: true, isRoot: false, dropsTopic: false };
    const round = 100 * sequence;
    const imageKey = metadataKey({ ...nextStamp(), offset: round });
    const key = checkpointKey({ ...name, ...changes });
    const consistentAt = changes.isConsistent === false ? (this.image.remoteCheckpoint?.consistentAt ?? 0) : time;
    const content = { round, consistentAt, mayBeOutdated: false, imageKey, intervalMs, settings: [] };
    const checkpoint = { ...name, key, ...content, partitions: new Map(), ...changes };
    await putWithCopy(
      this.bucket,
      imageKey,
      await encodeMetadataObject(this.world, { clusterId: 'cluster', image: this.image }),
    );
    await putWithCopy(this.bucket, key, await encodeCheckpoint(checkpoint));
    this.apply({ type: 'remoteCheckpoint', sequence, key, consistentAt });
    return checkpoint;
  }

  /** Removes an object and its copy. */
  lose(key: string): void {
    for (const one of [key, copyKey(key)]) this.bucket.objects.delete(one);
  }
}
