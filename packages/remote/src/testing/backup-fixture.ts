/** A controller without brokers that owns generation 1 of a bucket in memory, and builders for its content. */
import { noMetrics, silentLogger, zeroUuid, type Millis } from '@tidelog/base';
import { testSettings } from '@tidelog/config/testing';
import { TestWorld } from '@tidelog/log/testing';
import {
  emptyMetadataImage,
  MetadataDelta,
  RemoteOwnerState,
  type MetadataImage,
  type MetadataRecord,
} from '@tidelog/metadata';
import type { BackupController } from '../backup/backup-context.ts';
import { tryClaim } from '../backup/claims.ts';
import { PrefixOwnership, type ControllerContext } from '../backup/prefix-ownership.ts';
import { encodeCheckpoint, type Checkpoint } from '../format/checkpoint.ts';
import { putWithCopy } from '../format/copies.ts';
import { checkpointKey, copyKey, metadataKey } from '../format/keys.ts';
import { encodeMetadataObject } from '../format/metadata-object.ts';
import { MemoryBucket } from './memory-bucket.ts';
import { nextStamp } from './segments.ts';

export const intervalMs: Millis = 30_000;

export class BackupFixture implements BackupController {
  readonly world: TestWorld;
  readonly bucket: MemoryBucket = new MemoryBucket();
  readonly fatalErrors: Error[] = [];
  activeEpoch: number | undefined = 1;
  image: MetadataImage = emptyMetadataImage;

  constructor(world: TestWorld = new TestWorld()) {
    this.world = world;
  }

  /** Claims the prefix. The garbage collector keeps two intervals of history. */
  async claim(): Promise<ControllerContext> {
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
      onBucketError: () => undefined,
      onFatal: (error: Error) => this.fatalErrors.push(error),
    };
    const owner = { generation: 1, ownerId: zeroUuid, state: RemoteOwnerState.OWNER };
    await tryClaim(bucket, owner, world.random);
    this.apply({ type: 'remoteOwner', ...owner });
    const ownership = new PrefixOwnership(context);
    ownership.onMetadata(this.image);
    await this.advance(0);
    return { ...context, clusterId: 'cluster', controller: this, ownership };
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
