/**
 * Uploads the committed records of the partitions that a broker leads, once per remote.tail.interval.ms. The records
 * are read from the logs for each attempt, so an outage of any length holds at most one object in memory.
 */
import { BucketError, Chunks, type Bucket, type Counter, type Millis, type PeriodicTask } from '@tidelog/core';
import type { PartitionLog } from '@tidelog/log';
import { initialRemotePointer, type MetadataImage } from '@tidelog/metadata';
import { batchesOf } from '@tidelog/protocol';
import { tailKey, tailsPrefix, type RemotePartition } from '../format/keys.ts';
import { Stamps } from '../format/stamp.ts';
import { encodeTail, tailPartOf, type TailPart } from '../format/tail.ts';
import { createBackupTask, type BackupContext } from './backup-context.ts';
import { isBackedUp, partitionId } from './core/partitions.ts';
import { leaderOf, type LocatedEntry } from './core/tail-index.ts';
import { TailProgress, type LeaderView, type PendingRange } from './core/tail-progress.ts';
import type { PrefixOwnership } from './prefix-ownership.ts';
import { listStamped, readTailHeaders } from './stamped-objects.ts';

interface TailLeader {
  readonly log: PartitionLog;
  readonly leaderEpoch: number;
  readonly epochStartOffset: number;
  /**
   * True while the broker serves no requests for the partition, because it may have been replaced as the leader. The
   * partition is not uploaded then, but its records still count toward the recovery point.
   */
  readonly isSuspended: boolean;
}

/** The part of a broker that the uploader reads. */
export interface TailSource {
  readonly brokerId: number;
  readonly image: () => MetadataImage;
  /** Returns the partition's replica if it is the leader. */
  readonly leaderOf: (partition: RemotePartition) => TailLeader | undefined;
}

export interface TailUploaderOptions extends BackupContext {
  readonly ownership: PrefixOwnership;
  readonly source: TailSource;
}

type View = LeaderView & TailLeader;

/** A tail exceeds this size by at most one read. */
const maxTailBytes = 16 * 1024 * 1024;
const probeBytes = 64 * 1024;
const readBytes = 1024 * 1024;
/** Bounds the time for encoding a header. */
const maxTailEntries = 4096;

export class TailUploader {
  readonly #options: TailUploaderOptions;
  readonly #progress = new TailProgress();
  readonly #stamps: Stamps;
  readonly #task: PeriodicTask;
  readonly #uploadedBytes: Counter;
  #observedAt: Millis;
  /** The generation in which `#progress` was made. */
  #generation: number | undefined;
  /** After a failure, the next tail is small, so that an outage does not cause a large read for each attempt. */
  #hasFailed = false;

  constructor(options: TailUploaderOptions) {
    const { world, metrics, settings, ownership } = options;
    this.#options = options;
    this.#stamps = new Stamps(world.random);
    this.#observedAt = world.clock.monotonic();
    this.#uploadedBytes = metrics.counter({
      name: 'tidelog_remote_tail_bytes_total',
      help: 'Bytes of log tails that this broker has uploaded.',
    });
    this.#task = createBackupTask(options, {
      step: () => this.#step(),
      retryMs: Math.min(settings.current['remote.tail.interval.ms'], 1000),
      onBucketError: (error) => {
        this.#hasFailed = true;
        options.onBucketError('tail', error);
      },
    });
    ownership.onChange(() => this.#task.wake());
    this.#task.start(0);
  }

  /** The monotonic time before which all committed records are in the bucket, or undefined if it has all of them. */
  get recoveryPoint(): Millis | undefined {
    return this.#progress.recoveryPoint(this.#capture().views, this.#unknownAt());
  }

  /** Returns the offset up to which the bucket is known to have the partition, or Infinity if it is not backed up. */
  endOffsetOf(partition: RemotePartition): number {
    const { source } = this.#options;
    const image = source.image();
    const topic = image.topics.getById(partition.topicId);
    if (topic === undefined || !isBackedUp(image, topic)) return Infinity;
    return this.#progress.endOffsetOf(partition, source.leaderOf(partition)?.leaderEpoch);
  }

  /** Uploads one more tail, waiting at most `timeoutMs`, and stops. */
  finish(timeoutMs: Millis): Promise<void> {
    return this.#task.finish(timeoutMs);
  }

  async #step(): Promise<Millis> {
    const { world, bucket, settings, ownership, source } = this.#options;
    const intervalMs = settings.current['remote.tail.interval.ms'];
    const { image, views, isWholeCluster } = this.#capture();
    const [now, capturedAt] = [world.clock.monotonic(), world.clock.wall()];
    this.#progress.observe(views, now, this.#unknownAt());
    this.#observedAt = now;
    const { generation } = ownership;
    if (generation === undefined) return intervalMs;
    if (generation !== this.#generation) this.#progress.reset();
    this.#generation = generation;
    const serving = views.filter(({ isSuspended }) => !isSuspended);
    await this.#resume(serving, generation);
    const pending = this.#progress.pending(serving);
    const { parts, isFull } = await this.#readAll(pending);
    if (parts.size === 0) return intervalMs;
    const isComplete = pending.every(({ view }) => (parts.get(view)?.range.nextOffset ?? -1) >= view.highWatermark);
    const body = encodeTail({ capturedAt, isConsistent: isWholeCluster && isComplete }, [...parts.values()]);
    await bucket.put(tailKey(source.brokerId, this.#stamps.next({ generation, offset: image.offset })), body);
    this.#hasFailed = false;
    this.#uploadedBytes.add(body.byteLength);
    for (const [view, { range }] of parts) this.#progress.onWritten(view, range.nextOffset, now);
    return isFull ? 0 : now + intervalMs - world.clock.monotonic();
  }

  /** Reads the state of all leaders at one instant. */
  #capture(): { readonly image: MetadataImage; readonly views: View[]; readonly isWholeCluster: boolean } {
    const { source } = this.#options;
    const image = source.image();
    const views: View[] = [];
    let total = 0;
    for (const topic of image.topics) {
      if (!isBackedUp(image, topic)) continue;
      total += topic.partitions.size;
      for (const [partition, { leader: leaderId, remote: pointer = initialRemotePointer }] of topic.partitions) {
        const leader = leaderId === source.brokerId ? source.leaderOf({ topicId: topic.id, partition }) : undefined;
        if (leader === undefined) continue;
        const { logStartOffset, highWatermark } = leader.log;
        views.push({ ...leader, topicId: topic.id, partition, pointer, logStartOffset, highWatermark });
      }
    }
    return { image, views, isWholeCluster: views.length === total && !views.some(({ isSuspended }) => isSuspended) };
  }

  /**
   * Returns the time up to which a partition that this broker has just started to lead is assumed to be in the bucket.
   * This assumes that the previous leader could upload whenever this broker could.
   */
  #unknownAt(): Millis {
    return Math.min(this.#options.ownership.blockedSince ?? Infinity, this.#observedAt);
  }

  async #resume(all: readonly View[], generation: number): Promise<void> {
    const views = all.filter((view) => this.#progress.needsSearch(view));
    if (views.length === 0) return;
    const offsets = await searchTails(this.#options.bucket, views, generation);
    views.forEach((view, index) => this.#progress.resume(view, offsets[index] ?? 0));
  }

  async #readAll(pending: readonly PendingRange<View>[]): Promise<{ parts: Map<View, TailPart>; isFull: boolean }> {
    const parts = new Map<View, TailPart>();
    let leftBytes = this.#hasFailed ? probeBytes : maxTailBytes;
    for (const range of pending) {
      if (leftBytes <= 0 || parts.size >= maxTailEntries) return { parts, isFull: true };
      const part = await this.#read(range, leftBytes);
      if (part === undefined) continue;
      parts.set(range.view, part);
      leftBytes -= part.batches.byteLength;
    }
    return { parts, isFull: leftBytes <= 0 };
  }

  /** Returns undefined if the log cannot be read or has a new leader. The log reports its own errors. */
  async #read({ view, from }: PendingRange<View>, maxBytes: number): Promise<TailPart | undefined> {
    const { log, highWatermark: upTo, isSuspended: _isSuspended, ...fields } = view;
    const pieces: Chunks[] = [];
    let nextOffset = from;
    for (let size = 0; nextOffset < upTo && size < maxBytes;) {
      // If the segment was uploaded and deleted since `view` was captured, omit the partition. The next tail has the
      // new pointer and skips those records.
      if (nextOffset < log.localLogStartOffset && log.tier.remote?.endOffset !== view.pointer.endOffset)
        return undefined;
      const offset = Math.max(nextOffset, log.localLogStartOffset);
      // The memory is never released for reuse, because a request that has timed out may still be sending it.
      const outcome = await log.read({ offset, maxBytes: Math.min(readBytes, maxBytes), minOneBatch: true, upTo });
      if (outcome.kind !== 'data') return undefined;
      let length = 0;
      nextOffset = upTo;
      for (const { header } of batchesOf(outcome.records)) {
        length += header.sizeInBytes;
        nextOffset = header.nextOffset;
      }
      pieces.push(outcome.records.slice(0, length));
      size += length;
    }
    const leader = this.#options.source.leaderOf(view);
    if (leader?.leaderEpoch !== view.leaderEpoch || leader.isSuspended) return undefined;
    const range = { ...fields, baseOffset: from, nextOffset, lastEpoch: log.epochAt(nextOffset - 1) };
    return tailPartOf(range, Chunks.join(pieces));
  }
}

/** A partition that none of the newest tails mentions is uploaded again from its remote end. */
const maxTailsSearched = 256;

/**
 * Finds out how far the tails of earlier leaders cover a partition, so that a new leader does not upload it again.
 * Returns the offset up to which the bucket has the same records as the log, or 0, for each view.
 */
async function searchTails(
  bucket: Bucket,
  views: readonly (LeaderView & { readonly log: PartitionLog })[],
  generation: number,
): Promise<number[]> {
  const wanted = new Set(views.map(partitionId));
  const found = new Map<string, LocatedEntry>();
  const newestFirst = (await listStamped(bucket, tailsPrefix())).slice(-maxTailsSearched).reverse();
  for await (const { tail, header } of readTailHeaders(bucket, newestFirst)) {
    // The corrupt tail may be a link in any partition's chain.
    if (header instanceof BucketError) return views.map(() => 0);
    for (const entry of header.entries) {
      const located = { ...tail, entry };
      const known = found.get(partitionId(entry));
      const isLater = known === undefined || leaderOf(located) > leaderOf(known);
      if (wanted.has(partitionId(entry)) && isLater) found.set(partitionId(entry), located);
    }
    if (found.size === wanted.size) break;
  }
  return views.map((view) => {
    const { log, pointer } = view;
    const { entry, stamp } = found.get(partitionId(view)) ?? {};
    if (entry?.pointer.incarnation !== pointer.incarnation || entry.pointer.endOffset > pointer.endOffset) return 0;
    // Two logs that have the same leader epoch at an offset are identical up to that offset.
    const { nextOffset, lastEpoch } = entry;
    if (nextOffset > log.logEndOffset || log.epochAt(nextOffset - 1) !== lastEpoch) return 0;
    // In a new generation, a leader counts as newly elected, which discards the tails beyond the start of its epoch.
    return stamp?.generation === generation ? nextOffset : Math.min(nextOffset, view.epochStartOffset);
  });
}
