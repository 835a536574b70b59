/**
 * The state of one open log, shared by the code that appends, writes, syncs, reads, truncates and applies retention.
 */
import { must, type Uuid } from '@tidelog/core';
import { LeaderEpochs } from '../core/leader-epochs.ts';
import type { LogConfig } from '../core/log-config.ts';
import { LogOffsets } from '../core/log-offsets.ts';
import { LogSegments } from '../core/log-segments.ts';
import { Producers } from '../core/producers.ts';
import type { RemoteLog } from '../core/remote-log.ts';
import { partitionDirectoryName } from '../core/segment-names.ts';
import type { AbortedEntry, OffsetRange } from '../core/transaction-index.ts';
import type { DirectoryHealth } from '../shared/directory-health.ts';
import { EpochFile } from './epoch-file.ts';
import { onCorruptIndex } from './index-rebuild.ts';
import type { LogContext } from '../shared/log-context.ts';
import type { LogOfflineError } from '../shared/log-offline-error.ts';
import { Segment } from '../segment/segment.ts';
import { TailCache } from '../memory/tail-cache.ts';

export interface LogIdentity {
  readonly topic: string;
  readonly partition: number;
  readonly topicId: Uuid;
}

/** A truncation that has been requested but not yet applied. */
export interface PlannedTruncation {
  readonly offset: number;
  /** The highest recovery point that may be checkpointed until the truncation is applied. */
  readonly recoveryPoint: number;
}

export interface CheckpointOffsets {
  readonly start: number;
  readonly highWatermark: number;
  readonly recoveryPoint: number;
  readonly cleanPoint: number | undefined;
}

export interface UploadLag {
  readonly segments: number;
  readonly bytes: number;
}

export class LogState {
  identity: LogIdentity;
  /** The number of truncations so far. Asynchronous operations compare it to detect that their result is stale. */
  truncations = 0;
  /** The high watermark in the checkpoint file. It is outdated if the log has been truncated since. */
  checkpointed = { highWatermark: 0, truncations: 0 };
  /** The pending truncation. While it is set, checkpoints contain only offsets that remain valid after it. */
  pendingTruncation: PlannedTruncation | undefined;
  /** True if recovery ran, so the files may have changes that are only in the page cache. */
  recovered = false;
  /** True if the log had no segment at startup. It is reset when the log is restarted at another offset. */
  hasLostSegments = false;
  /**
   * True if the log had remote-only records at startup. Their leader epochs come from the checkpoint file and could not
   * be checked against local batches.
   */
  hasUnverifiedEpochs = false;
  /** True if closing must save derived state, such as indexes. If false, the log closes without touching its files. */
  hasUnsavedState = false;
  /** The offset where the last compaction ended. The log has no duplicate keys below it. */
  cleanPoint: number | undefined;
  /** The committed remote log, or undefined if there is none or `LogTier.setRemote` has not been called yet. */
  remote: RemoteLog | undefined;
  /** The incarnation in the log's remote marker file, or undefined if there is no such file. */
  remoteMarker: number | undefined;
  /** True once the owner has supplied the topic config. Retention and compaction do not run before that. */
  configured = false;
  /** The reason why the cleaner skips this log until the next restart. */
  uncleanable: string | undefined;
  /** True if partition.metadata and the log's directory entry may not be synced yet. */
  metadataUnsynced = false;
  readonly context: LogContext;
  directory: DirectoryHealth;
  /** The directory that the log is leaving. It keeps the log's checkpoint entries until the move is durable. */
  formerDirectory: DirectoryHealth | undefined;
  /** True while the log is being copied to another directory. The cleaner leaves it alone in the meantime. */
  isMoving = false;
  /** True while all segments are being uploaded to replace the remote log. No cleaning starts in the meantime. */
  isUploadingWhole = false;
  /** True while the cleaner is working on this log. */
  isCleaning = false;
  readonly offsets: LogOffsets = new LogOffsets();
  readonly epochs: LeaderEpochs = new LeaderEpochs();
  producers: Producers = new Producers();
  /** The number of producers evicted since the active segment was created. */
  evictedSinceRoll = 0;
  readonly tailCache: TailCache;
  readonly segments: LogSegments<Segment> = new LogSegments();
  config: LogConfig;
  path: string;
  /** True once the log is closed or deleted. Operations in flight must not touch its files afterward. */
  closed = false;
  /** Called when only this log fails. It is not called when the whole directory fails. */
  onFailure: ((error: LogOfflineError) => void) | undefined;
  /** The error that took only this log offline. It is not set when the whole directory fails. */
  failure: LogOfflineError | undefined;
  /** Called each time an operation encounters corrupt data. */
  onCorruption: ((error: LogOfflineError) => void) | undefined;
  /** The last corruption found. The rest of the log remains readable. */
  corruption: LogOfflineError | undefined;
  /** Returns the offset from which compaction must keep expired tombstones and transaction markers. */
  retainTombstonesFrom: () => number = () => Infinity;
  #epochFile: EpochFile | undefined;

  constructor(identity: LogIdentity, config: LogConfig, context: LogContext, directory: DirectoryHealth) {
    this.identity = identity;
    this.config = config;
    this.context = context;
    this.directory = directory;
    this.path = `${directory.path}/${partitionDirectoryName(identity)}`;
    this.tailCache = new TailCache(context.tailCacheBudget);
  }

  get name(): string {
    return partitionDirectoryName(this.identity);
  }

  get lastStableOffset(): number {
    const unstable = this.producers.firstUnstableOffset;
    const { localStart, highWatermark } = this.offsets;
    return unstable === undefined ? highWatermark : Math.max(localStart, Math.min(unstable, highWatermark));
  }

  /** Continues with the files at another path, which must have the same content. */
  relocate(directory: DirectoryHealth, path: string): void {
    this.directory.logCount--;
    directory.logCount++;
    this.directory = directory;
    this.path = path;
    for (const segment of this.segments.all) segment.setDirectory(path);
  }

  fail(error: LogOfflineError): void {
    if (this.offline !== undefined) return;
    this.failure = error;
    this.onFailure?.(error);
  }

  get offline(): LogOfflineError | undefined {
    return this.failure ?? this.directory.offline;
  }

  /** The offsets that are safe to checkpoint, given any pending truncation. */
  get checkpointOffsets(): CheckpointOffsets {
    const { offsets, pendingTruncation, cleanPoint } = this;
    const { start, highWatermark, recoveryPoint } = offsets;
    if (pendingTruncation === undefined) return { start, highWatermark, recoveryPoint, cleanPoint };
    return {
      start: Math.min(start, pendingTruncation.offset),
      highWatermark,
      recoveryPoint: Math.min(recoveryPoint, pendingTruncation.recoveryPoint),
      cleanPoint: cleanPoint && Math.min(cleanPoint, pendingTruncation.offset),
    };
  }

  get sizeInBytes(): number {
    let size = 0;
    for (const segment of this.segments.all) size += segment.writtenBytes;
    return size;
  }

  /** The inactive segments that are not completely in remote storage. */
  get uploadLag(): UploadLag {
    const { segments, remote, offsets } = this;
    const waiting = segments.all.slice(segments.floorIndex(Math.max(remote?.endOffset ?? 0, offsets.start)), -1);
    return { segments: waiting.length, bytes: waiting.reduce((sum, { writtenBytes }) => sum + writtenBytes, 0) };
  }

  /** True if the disk or max.log.segments is about to fill up. */
  get needsSpace(): boolean {
    const { segmentLimit, world } = this.context;
    return this.directory.freeSpace.isFilling || segmentLimit.isNearlyFull(world.clock.monotonic());
  }

  get epochFile(): EpochFile {
    this.#epochFile ??= new EpochFile(this);
    return this.#epochFile;
  }

  /** Returns the aborted transactions that overlap the range, in the order of their markers. */
  abortedIn(range: OffsetRange): AbortedEntry[] {
    const { all } = this.segments;
    const found: AbortedEntry[] = [];
    for (let index = this.segments.floorIndex(range.from); index < all.length; index++) {
      if (must(all[index]).transactions.collect(range, found)) break;
    }
    return found;
  }

  newSegment(baseOffset: number, sizeInBytes = 0, hasTxnIndex = false): Segment {
    const { world } = this.context;
    const jitterMax = Math.min(this.config.segmentJitterMs, this.config.segmentMs);
    return new Segment(
      {
        directory: this.path,
        baseOffset,
        sizeInBytes,
        createdAt: world.clock.wall(),
        jitterMs: jitterMax > 0 ? world.random.below(jitterMax) : 0,
        hasTxnIndex,
        onCorruptIndex: (segment, problem) => onCorruptIndex(this, segment, problem),
      },
      this.context,
    );
  }
}
