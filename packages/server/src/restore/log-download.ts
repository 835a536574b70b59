/**
 * Downloads the partitions that one broker is to lead after a restore: the tails after the remote end, and all of each
 * compacted or internal topic. It starts from the beginning after an interruption.
 */
import { restartAtRemoteEnd, topicSettingsOf } from '@tidelog/broker';
import { OffsetRewind, offsetsTopic, ShareStateRewind, shareStateTopic, type Rewind } from '@tidelog/coordinator';
import { BucketError, must, type Bucket, type Logger, type World } from '@tidelog/core';
import type { LogStore } from '@tidelog/log';
import {
  initialRemotePointer,
  type MetadataImage,
  type RemotePointer,
  type RemoteRestoreImage,
} from '@tidelog/metadata';
import {
  BackupReader,
  loadAhead,
  partitionId,
  pendingPartitions,
  type PendingPartition,
  type TailPiece,
} from '@tidelog/remote';
import type { NodeConfig } from '../config/node-config.ts';
import { StorageError } from '../storage.ts';
import type { RestoreProgress } from './restore-progress.ts';
import { RestoredLog } from './restored-log.ts';

export interface LogDownloadOptions {
  readonly world: World;
  readonly logger: Logger;
  readonly config: NodeConfig;
  readonly store: LogStore;
  readonly bucket: Bucket;
  /** The restored cluster's metadata. */
  readonly image: MetadataImage;
  readonly onProgress: (progress: RestoreProgress) => void;
  readonly signal?: AbortSignal | undefined;
}

interface Download extends PendingPartition {
  readonly restored: RestoredLog;
  readonly pointer: RemotePointer;
}

const concurrentLogs = 8;
const rewinds: Readonly<Record<string, new () => Rewind>> = {
  [offsetsTopic]: OffsetRewind,
  [shareStateTopic]: ShareStateRewind,
};

export class LogDownload {
  readonly #options: LogDownloadOptions;
  readonly #restore: RemoteRestoreImage;
  readonly #reader: BackupReader;
  #hasEnded = false;

  constructor(options: LogDownloadOptions) {
    this.#options = options;
    this.#restore = must(options.image.remoteRestore);
    this.#reader = new BackupReader(options.bucket, (error) => this.#onDamage(error));
  }

  /** Resolves when the logs are durable. Rejects with StorageError, BucketError or the signal's reason. */
  async run(): Promise<void> {
    const { config, store, image } = this.#options;
    const pending = [...pendingPartitions(image)].filter(({ brokerId }) => brokerId === config.nodeId);
    if (pending.length === 0) return;
    try {
      const downloads = await this.#forEach('segments', pending, (partition) => this.#restart(partition));
      await this.#appendTails(downloads);
      const ends = new Map(this.#restore.topics.map(({ topicId, endOffsets }) => [topicId, endOffsets]));
      await this.#forEach('finishing', downloads, (download) => this.#finish(download, ends));
      await store.checkpoint();
    } finally {
      this.#hasEnded = true;
    }
  }

  async #forEach<Item, Result>(
    phase: RestoreProgress['phase'],
    items: readonly Item[],
    work: (item: Item) => Promise<Result>,
  ): Promise<Result[]> {
    const results: Result[] = [];
    for await (const result of loadAhead(items, concurrentLogs, work)) {
      this.#report({ phase, done: results.push(result), total: items.length });
    }
    return results;
  }

  async #restart(pending: PendingPartition): Promise<Download> {
    const { world, config, store, image, signal } = this.#options;
    const { topic, partition, startOffset } = pending;
    const settings = topicSettingsOf(config.settings, image, topic.name);
    const log = store.create({ topic: topic.name, topicId: topic.id, partition, config: settings.log });
    log.reconfigure(settings.log);
    const restored = new RestoredLog(world, log, this.#restore.leaderEpoch);
    const committed = topic.partitions.get(partition)?.remote ?? initialRemotePointer;
    const pointer =
      startOffset < committed.endOffset ? committed : { ...committed, startOffset, endOffset: startOffset };
    const { bucket, manifests } = this.#reader;
    const unless = (): boolean => this.#hasEnded || signal?.aborted === true;
    try {
      const isDone = await restartAtRemoteEnd(log, { pointer, bucket, manifests, unless });
      signal?.throwIfAborted();
      if (!isDone) throw new StorageError(`failed to write to ${log.path}: check the disk and its free space`);
    } catch (error) {
      if (!(error instanceof BucketError && error.isObjectFault)) throw error;
      this.#onDamage(error);
      await this.#restartDespiteDamage(restored, pointer);
    }
    return { ...pending, restored, pointer: committed };
  }

  async #restartDespiteDamage(restored: RestoredLog, pointer: RemotePointer): Promise<void> {
    const { log } = restored;
    const { startOffset, endOffset, lastEpoch } = pointer;
    if (!log.config.keepsWholeLog) {
      await log.tier.restartAtRemoteEnd({
        remote: pointer,
        epochs: [{ epoch: lastEpoch, startOffset }],
        producers: [],
      });
      return;
    }
    await log.truncateFullyAndStartAt(startOffset);
    for await (const batches of this.#reader.segments(pointer)) await restored.append(batches);
    await restored.padTo(endOffset, lastEpoch);
  }

  async #appendTails(downloads: readonly Download[]): Promise<void> {
    const index = await this.#reader.indexOfRestore(this.#options.image);
    const logs = new Map(downloads.map(({ restored }) => [partitionId(restored.log), restored]));
    const chains = downloads.map(({ restored, pointer }) => index.chainOf(restored.log, pointer).pieces);
    const sizeOf = (pieces: readonly TailPiece[]): number => pieces.reduce((sum, { entry }) => sum + entry.size, 0);
    const total = sizeOf(chains.flat());
    let done = 0;
    for await (const pieces of this.#reader.tails(chains)) {
      await Promise.all(pieces.map(({ piece, batches }) => must(logs.get(partitionId(piece.entry))).append(batches)));
      done += sizeOf(pieces.map(({ piece }) => piece));
      this.#report({ phase: 'tails', done, total });
    }
  }

  async #finish(download: Download, ends: ReadonlyMap<string, readonly number[]>): Promise<void> {
    const { world, logger, image } = this.#options;
    const { restored, topic, partition, startOffset, endOffset } = download;
    await restored.padTo(endOffset);
    await restored.endTransactions(new Set(this.#restore.committedProducerIds));
    if (Object.hasOwn(rewinds, topic.name)) {
      const endOf = (topicId: string, index: number): number | undefined => ends.get(topicId)?.[index];
      const rewind = new (must(rewinds[topic.name]))();
      const count = await restored.rewind(rewind, { topics: image.topics, endOf, wallNow: world.clock.wall() });
      const fields = { topic: topic.name, partition, count };
      if (count > 0) logger.warn(fields, 'lowered group offsets that were beyond the end of a restored partition');
    }
    await restored.commit(startOffset);
  }

  #report(progress: RestoreProgress): void {
    this.#options.signal?.throwIfAborted();
    this.#options.onProgress(progress);
  }

  #onDamage(error: BucketError): void {
    if (this.#restore.skipsCorrupt) {
      return this.#options.logger.error({ key: error.key }, `restoring without an object: ${error.message}`);
    }
    throw new StorageError(
      `cannot restore from a missing or corrupt object: ${error.message}. Repair it and retry, or empty the log ` +
        'directories of all nodes and run "tidelog restore --skip-corrupt"',
    );
  }
}
