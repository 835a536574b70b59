/** Removes the oldest segments that the plan names, and moves the log's start behind them. */
import { DiskError, must } from '@tidelog/core';
import { planRetention, type RetentionHold } from '../core/retention.ts';
import type { Segment } from '../segment/segment.ts';
import type { LogState } from './log-state.ts';
import { saveSnapshot } from './producer-files.ts';
import { removeSegments, removeSnapshots } from './segment-files.ts';

export interface RetentionRun {
  readonly wallNow: number;
  readonly hold?: RetentionHold | undefined;
}

/** Answers how many segments went. Nothing may be waiting to be written. Throws DiskError. */
export async function applyRetention(state: LogState, { wallNow, hold }: RetentionRun): Promise<number> {
  const { config, context } = state;
  const segments = state.segments.map((segment) => ({
    baseOffset: segment.baseOffset,
    sizeInBytes: segment.writtenBytes,
    largestTimestamp: needsTime(state) ? segment.maxTimestamp : -1,
    modifiedAt: segment.modifiedAt,
  }));
  const { start: logStartOffset, end: logEndOffset, highWatermark } = state.offsets;
  const facts = { logStartOffset, logEndOffset, highWatermark, segments };
  const rules = { config, wallNow, hold };
  let plan = planRetention(facts, rules);
  if (plan.count === segments.length) {
    const { segments: before } = state;
    const isSaved = state.producers.size === 0 || (await saveProducers(state));
    // What was appended or cut meanwhile is for the next run.
    if (state.closed || state.segments !== before || state.offsets.next !== logEndOffset) return 0;
    // The older ones make the room, and the active one goes with a later run.
    if (!isSaved || !rollAtEnd(state)) {
      plan = planRetention({ ...facts, highWatermark: state.active.baseOffset }, rules);
    }
  }
  if (plan.count === 0) {
    hold?.onStats?.(plan);
    return 0;
  }
  const expired = state.segments.slice(0, plan.count);
  state.segments = state.segments.slice(plan.count);
  const first = must(state.segments[0]).baseOffset;
  state.offsets.startMoved(Math.max(first, state.offsets.start));
  // Written later: on a full disk there is room only when the segments are gone.
  if (state.epochs.truncateFromStart(state.offsets.start)) state.epochFile.onChange();
  removeOldest(state, expired);
  removeSnapshots(state, (offset) => offset < first);
  hold?.onStats?.(plan);
  const fields = { log: state.name, segments: plan.count, reason: plan.reason, logStartOffset: first };
  context.logger.info(fields, 'old segments are deleted');
  return plan.count;
}

/** All batches go; who has sent them is still known after a restart. False when there is no room for that. */
async function saveProducers(state: LogState): Promise<boolean> {
  try {
    await saveSnapshot(state, state.offsets.end, state.producers.entries());
    return true;
  } catch (error) {
    return onDiskFull(state, error);
  }
}

/** False when there is no room for the new file. */
function rollAtEnd(state: LogState): boolean {
  const fresh = state.newSegment(state.offsets.end);
  try {
    fresh.create();
  } catch (error) {
    return onDiskFull(state, error);
  }
  state.segments = [...state.segments, fresh];
  state.hasUnsavedState = true;
  return true;
}

function onDiskFull(state: LogState, error: unknown): false {
  if (!(error instanceof DiskError) || !error.isResourceExhausted) throw error;
  const fields = { log: state.name, path: error.path, code: error.code };
  state.context.logger.warn(fields, 'the active segment is too old, but to delete it takes a little room: make some');
  return false;
}

/** What cannot be removed now stays for the next run: forgotten, it would be back at a restart, before a hole. */
function removeOldest(state: LogState, expired: readonly Segment[]): void {
  try {
    removeSegments(state, expired, state.config.fileDeleteDelayMs);
  } catch (error) {
    const left = expired.filter(({ path }) => state.context.world.disk.stat(path) !== undefined);
    state.segments = [...left, ...state.segments];
    throw error;
  }
}

/** The log begins there from now on; what lies before is removed by the next retention run. */
export function advanceStart(state: LogState, offset: number): void {
  state.offsets.startMoved(offset);
  if (state.epochs.truncateFromStart(offset)) state.epochFile.write();
}

/** Timestamps are looked up only where they decide something: an idle log's time index stays unread. */
function needsTime({ config }: LogState): boolean {
  return config.retentionMs >= 0 && config.cleanupPolicy.includes('delete');
}
