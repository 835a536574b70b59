/**
 * Decides when a snapshot is due, writes it, and enforces `metadata.max.retention.*` by deleting older snapshots and
 * the log that they cover. The latest snapshot and the log after it are never deleted (KIP-630).
 */
import { DiskError, type Logger, type World } from '@tidelog/base';
import type { PartitionLog } from '@tidelog/log';
import { batchesOf } from '@tidelog/protocol';
import type { OffsetAndEpoch } from './core/epoch-cache.ts';
import type { RaftInput } from './core/events.ts';
import type { RaftCore } from './core/raft-core.ts';
import type { Delivery } from './delivery.ts';
import type { RaftConfig } from './raft-config.ts';
import type { SnapshotStore } from './storage/snapshot-store.ts';

const cleanIntervalMs = 60_000;
/** The delay after a failed snapshot write. On a full disk an immediate retry would fail too. */
const retryAfterMs = 60_000;

export interface SnapshotManagerOptions {
  readonly world: World;
  readonly logger: Logger;
  readonly log: PartitionLog;
  readonly core: RaftCore;
  readonly snapshots: SnapshotStore;
  readonly delivery: Delivery;
  readonly config: RaftConfig;
  readonly step: (input: RaftInput) => void;
  readonly onError: (error: unknown) => void;
  /** The size of the log after the latest snapshot, at startup. */
  readonly bytesSinceSnapshot: number;
}

export class SnapshotManager {
  readonly #options: SnapshotManagerOptions;
  #bytesSinceSnapshot: number;
  #snapshotAt: number;
  #isRequested = false;
  #isWriting = false;
  #cleanedAt: number;
  #cleaning = Promise.resolve();
  #notBefore = -Infinity;

  constructor(options: SnapshotManagerOptions) {
    this.#options = options;
    this.#bytesSinceSnapshot = options.bytesSinceSnapshot;
    this.#snapshotAt = options.world.clock.monotonic();
    this.#cleanedAt = this.#snapshotAt;
  }

  onAppended(sizeInBytes: number): void {
    this.#bytesSinceSnapshot += sizeInBytes;
  }

  /** Deletes the older snapshots after the log has restarted at a fetched snapshot. */
  async onRestarted(id: OffsetAndEpoch): Promise<void> {
    await this.#options.snapshots.removeBefore(id.offset);
    this.#restartCount();
  }

  /** Resolves when no snapshot is being deleted. */
  settled(): Promise<void> {
    return this.#cleaning;
  }

  onCommitted(): void {
    const { config, delivery, world } = this.#options;
    const now = world.clock.monotonic();
    if (now - this.#cleanedAt >= cleanIntervalMs) void this.#clean();
    if (this.#isRequested || this.#bytesSinceSnapshot === 0 || now < this.#notBefore) return;
    const bySize = this.#bytesSinceSnapshot >= config.maxBytesBetweenSnapshots;
    const byAge = config.maxSnapshotIntervalMs > 0 && now - this.#snapshotAt >= config.maxSnapshotIntervalMs;
    if (!bySize && !byAge) return;
    this.#isRequested = true;
    delivery.onSnapshotDue();
  }

  /**
   * Writes a snapshot. Returns false if another snapshot is being written, or if this snapshot is not newer than the
   * latest. The second case occurs while a listener is still replaying the log after a restart, and that listener is
   * asked for a snapshot again later.
   */
  async create(id: OffsetAndEpoch, records: Iterable<Buffer>): Promise<boolean> {
    const { core, snapshots, step, logger, world } = this.#options;
    const { log } = core;
    if (this.#isWriting) return false;
    if (id.offset <= Math.max(log.startOffset, log.latestSnapshot?.offset ?? 0)) {
      this.#isRequested = false;
      return false;
    }
    if (id.offset > log.highWatermark || log.epochs.epochAt(id.offset - 1) !== id.epoch) {
      throw new RangeError(
        `cannot create a snapshot at offset ${id.offset} in epoch ${id.epoch}: the offset is not committed or has ` +
          'a different epoch',
      );
    }
    this.#isWriting = true;
    let sizeInBytes: number;
    try {
      const voters = log.voterSets.before(id.offset).value;
      const kraftVersion = log.kraftVersions.before(id.offset).value;
      const lastContainedLogTimestamp = await this.#timestampBefore(id.offset);
      sizeInBytes = await snapshots.create({ id, lastContainedLogTimestamp, kraftVersion, voters, records });
    } catch (error) {
      this.#notBefore = world.clock.monotonic() + retryAfterMs;
      throw error;
    } finally {
      this.#isWriting = false;
      this.#isRequested = false;
    }
    step({ kind: 'snapshotCreated', id });
    logger.info({ offset: id.offset, epoch: id.epoch, sizeInBytes }, 'wrote a metadata snapshot');
    this.#restartCount();
    await this.#clean();
    return true;
  }

  #restartCount(): void {
    this.#bytesSinceSnapshot = 0;
    this.#snapshotAt = this.#options.world.clock.monotonic();
    this.#isRequested = false;
  }

  async #timestampBefore(offset: number): Promise<number> {
    const range = { offset: offset - 1, maxBytes: 1, minOneBatch: true, upTo: offset };
    const outcome = await this.#options.log.read(range);
    if (outcome.kind !== 'data') return -1;
    for (const { header } of batchesOf(outcome.records)) return header.maxTimestamp;
    return -1;
  }

  /** Enforces retention after any run that is in progress. Never rejects. */
  #clean(): Promise<void> {
    const { world, logger, onError } = this.#options;
    this.#cleanedAt = world.clock.monotonic();
    this.#cleaning = this.#cleaning
      .then(() => this.#enforceRetention())
      .catch((error: unknown) => {
        if (error instanceof DiskError) logger.warn({ err: error }, 'failed to delete an old metadata snapshot');
        else onError(error);
      });
    return this.#cleaning;
  }

  /** While a retention limit is exceeded, deletes the oldest snapshot and the log before the next snapshot. */
  async #enforceRetention(): Promise<void> {
    const { core, log, snapshots, config, world, step, logger } = this.#options;
    for (;;) {
      const ids = core.log.snapshots;
      const [oldest, next] = ids;
      if (oldest === undefined || next === undefined) return;
      const stats = await Promise.all(ids.map((id) => snapshots.stat(id)));
      if (core.log.snapshots !== ids) continue;
      if (next.offset > log.highWatermark) {
        // The effect that commits this offset in the log is still queued. It will start the next run.
        this.#cleanedAt = -Infinity;
        return;
      }
      const bytes = stats.reduce((sum, stat) => sum + (stat?.size ?? 0), log.sizeInBytes);
      const ageMs = world.clock.wall() - (stats[0]?.modifiedMs ?? 0);
      const tooLarge = config.retentionBytes >= 0 && bytes > config.retentionBytes;
      const tooOld = config.retentionMs >= 0 && ageMs > config.retentionMs;
      if (!tooLarge && !tooOld) return;
      const reason = tooLarge ? 'metadata.max.retention.bytes' : 'metadata.max.retention.ms';
      step({ kind: 'logCleaned', startOffset: next.offset });
      // Return if the core did not remove the snapshot. A stopped node ignores the input above, so the loop would
      // otherwise never end.
      if (core.log.snapshots[0] === oldest) return;
      log.incrementLogStartOffset(next.offset, reason);
      await snapshots.removeBefore(next.offset);
      logger.info(
        { logStartOffset: next.offset, reason },
        'deleted an old metadata snapshot and advanced the log start offset',
      );
    }
  }
}
