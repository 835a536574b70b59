/**
 * Deletes the segments that the retention plan selects, and advances the log start offset past them. In a tiered log it
 * advances only the local log start offset, because the leader applies the total retention through the controller.
 */
import { DiskError, logEvent, must } from '@tidelog/base';
import { planLocalRetention } from '../../core/remote-log.ts';
import { planRetention, type RetentionHold, type RetentionPlan } from '../../core/retention.ts';
import type { LogState } from '../log-state.ts';
import type { LogSyncer } from '../write/log-syncer.ts';
import { saveSnapshot, snapshotPath } from '../producer-files.ts';
import { removeFiles, removeSegments, removeSnapshots } from '../segment-files.ts';

/** Reads and syncs wait for the log's FileQueue, so retention queues the files of only this many segments at a time. */
const segmentsPerSlice = 16;

export interface RetentionOptions {
  readonly hold: RetentionHold | undefined;
  readonly writer: { readonly isIdle: boolean };
  /** Returns false while no segment may be deleted. */
  readonly mayDelete: () => boolean;
}

/** One retention check of one log. It plans again before each slice, because the log and its config can change. */
export class RetentionRun {
  readonly #state: LogState;
  readonly #syncer: LogSyncer;
  readonly #options: RetentionOptions;
  #deleted = 0;
  #unreadBytes = 0;

  constructor(state: LogState, syncer: LogSyncer, options: RetentionOptions) {
    this.#state = state;
    this.#syncer = syncer;
    this.#options = options;
  }

  /** Returns the number of deleted segments. Throws DiskError. */
  async run(): Promise<number> {
    const plan = this.#plan();
    if (!this.#isTiered) this.#state.retentionBlock.update(plan.blockedBy);
    try {
      await this.#deleteInSlices(plan);
    } finally {
      this.#hold?.onStats?.({ waitingBytes: plan.waitingBytes, unreadBytes: this.#unreadBytes });
    }
    return this.#deleted;
  }

  get #isTiered(): boolean {
    return this.#state.config.remoteStorageEnable || this.#state.markers.values.remoteLog !== undefined;
  }

  get #hold(): RetentionHold | undefined {
    return this.#isTiered ? undefined : this.#options.hold;
  }

  #plan(): RetentionPlan {
    const state = this.#state;
    const { config, context, tier } = state;
    const usesTime = needsTime(state);
    const segments = state.segments.all.map((segment) => ({
      baseOffset: segment.baseOffset,
      sizeInBytes: segment.writtenBytes,
      largestTimestamp: usesTime ? segment.maxTimestamp : -1,
      modifiedAt: segment.modifiedAt,
    }));
    const { start: logStartOffset, end: logEndOffset } = state.offsets;
    const highWatermark = deletableEnd(state, { isWriting: !this.#options.writer.isIdle });
    const facts = { logStartOffset, logEndOffset, highWatermark, segments };
    const clock = context.aging.read();
    if (!this.#isTiered) return planRetention(facts, { config, clock, hold: this.#hold });
    const uploadedUpTo = Math.min(tier.uploadedUpTo, tier.pinnedFrom);
    return planLocalRetention(facts, { config, clock, uploadedUpTo, needsSpace: state.needsSpace });
  }

  async #deleteInSlices({ count: planned, reason }: RetentionPlan): Promise<void> {
    const { segments, files, offsets } = this.#state;
    const view = this.#state.view();
    // The hold is valid only for the config of the first plan, so no later plan may delete more.
    const end = segments.all[planned]?.baseOffset ?? offsets.end;
    let count = planned;
    while (count > segmentsPerSlice) {
      const sliced = segments.all.slice(0, segmentsPerSlice);
      const snapshots = sliced.map(({ baseOffset }) => snapshotPath(this.#state, baseOffset));
      const start = this.#deleteOldest(segmentsPerSlice, reason);
      removeFiles(this.#state, snapshots);
      await files.settled();
      // If the start has moved, a later run has taken over.
      if (view.isStale || !this.#options.mayDelete() || segments.first.baseOffset !== start) return;
      count = Math.min(this.#plan().count, end === offsets.end ? Infinity : segments.floorIndex(end));
    }
    await this.#deleteLastSlice(count, reason);
  }

  async #deleteLastSlice(planned: number, reason: RetentionPlan['reason']): Promise<void> {
    const state = this.#state;
    const { all } = state.segments;
    let count = planned;
    if (count === all.length) {
      const { end } = state.offsets;
      const { remote } = state.tier;
      const isSaved = state.producers.size === 0 || (await saveProducers(state));
      // If the log changed while the producer snapshot was being saved, leave the work to the next run.
      if (state.segments.all !== all || state.offsets.next !== end || state.tier.remote !== remote) return;
      if (!this.#options.mayDelete()) return;
      // The disk is too full to save the producer snapshot. Delete only the older segments to free space.
      if (!isSaved) count--;
    }
    if (count === 0) return;
    const start = this.#deleteOldest(count, reason);
    // Only a listing finds the snapshots that were taken inside a segment.
    removeSnapshots(state, (offset) => offset < start);
    await state.files.settled();
  }

  /** Removes segments from the log, and queues the deletion of their files. Returns the new first offset on disk. */
  #deleteOldest(count: number, reason: RetentionPlan['reason']): number {
    const state = this.#state;
    const { config, losses, markers, offsets, deleteDelayMs } = state;
    const { all, active } = state.segments;
    const isTiered = this.#isTiered;
    const expired = all.slice(0, count);
    const start = all[count]?.baseOffset ?? offsets.end;
    const readUpTo = Math.max(offsets.start, this.#hold?.readUpTo ?? Infinity);
    for (const [index, { writtenBytes }] of expired.entries())
      if ((expired[index + 1]?.baseOffset ?? start) > readUpTo) this.#unreadBytes += writtenBytes;
    this.#deleted += count;
    // Missing oldest segments are a hole in a compacted log, unless the start marker or a remote pointer explains them.
    if (isTiered || !config.cleanupPolicy.includes('compact')) markers.moveStart(start);
    else markers.moveStart(start, { deleted: expired });
    // Delete the older segments before rolling, because a full disk may have no space for a new file until then.
    removeOldest(state, count - 1, deleteDelayMs);
    // One file must remain to record the log end offset. A full disk may have left an empty segment without its file.
    if (count === all.length) rollAtEnd(state, this.#syncer);
    else if (count === all.length - 1 && active.writtenBytes === 0) active.create();
    removeOldest(state, 1, deleteDelayMs);
    if (isTiered) state.tier.onLocalSegmentsDeleted(start);
    else offsets.startMoved(Math.max(start, offsets.start));
    markers.markStart();
    // The lost segments that precede an expired one have expired too.
    if (!isTiered) losses.forgetBelow(must(expired.at(-1)).baseOffset);
    // Defer writing the leader epoch file, because a full disk has no space until the segments are deleted.
    if (state.epochs.truncateFromStart(offsets.start)) state.epochFile.onChange();
    this.#report(count, reason);
    return start;
  }

  #report(count: number, reason: RetentionPlan['reason']): void {
    const { context, name, identity, segments } = this.#state;
    const start = segments.first.baseOffset;
    const fields = { log: name, topic: identity.topic, segments: count, reason };
    if (this.#isTiered) context.logger.info({ ...fields, localLogStartOffset: start }, 'deleted local segments');
    else {
      const message = `deleted the segments of ${name} below offset ${start}`;
      logEvent(context.logger, { event: 'records-expired', message, ...fields, logStartOffset: start });
    }
  }
}

function removeOldest(state: LogState, count: number, delayMs: number): void {
  removeSegments(state, state.segments.removeOldest(count), delayMs);
}

/** A pending write may extend, seal or roll back to the last written segment, so that segment must remain. */
function deletableEnd({ offsets, segments }: LogState, { isWriting }: { readonly isWriting: boolean }): number {
  if (!isWriting) return offsets.highWatermark;
  return Math.min(
    offsets.highWatermark,
    segments.all.findLast(({ writtenBytes }) => writtenBytes > 0)?.baseOffset ?? 0,
  );
}

/** Saves the producer state before all batches are deleted. Returns false if the disk is full. */
async function saveProducers(state: LogState): Promise<boolean> {
  try {
    await saveSnapshot(state, state.offsets.end, state.producers.entries());
    return true;
  } catch (error) {
    if (!(error instanceof DiskError) || !error.isResourceExhausted) throw error;
    const fields = { log: state.name, path: error.path, code: error.code };
    state.context.logger.warn(fields, 'cannot delete the active segment: the disk is full. Free some disk space');
    return false;
  }
}

/** Rolls a new active segment at the log end offset. */
export function rollAtEnd(state: LogState, syncer: LogSyncer): void {
  const fresh = state.newSegment(state.offsets.end);
  fresh.create();
  state.segments.roll(fresh, state.offsets.next);
  syncer.onStateChanged();
}

/** Advances the log start offset. The next retention run deletes the segments below it. */
export function advanceStart(state: LogState, offset: number): void {
  state.offsets.startMoved(offset);
  if (state.epochs.truncateFromStart(offset)) state.epochFile.onChange();
}

/** Returns true if time-based retention applies. Otherwise the time indexes of an idle log need not be loaded. */
function needsTime({ config }: LogState): boolean {
  if (config.remoteStorageEnable) return config.localRetentionMs >= 0;
  return config.retentionMs >= 0 && config.cleanupPolicy.includes('delete');
}
