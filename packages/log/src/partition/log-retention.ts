/** Removes the oldest segments that the plan names, and moves the log's start behind them. */
import { DiskError, must } from '@tidelog/core';
import { planRetention, type RetentionWait } from '../core/retention.ts';
import type { Segment } from '../segment/segment.ts';
import type { LogState } from './log-state.ts';
import { saveSnapshot } from './producer-files.ts';
import { removeSegments, removeSnapshots } from './segment-files.ts';

export interface RetentionRun {
  readonly wallNow: number;
  readonly wait?: RetentionWait | undefined;
}

/** Answers how many segments went. Nothing may be waiting to be written. Throws DiskError. */
export async function applyRetention(state: LogState, { wallNow, wait }: RetentionRun): Promise<number> {
  const { config, context } = state;
  const segments = state.segments.map((segment) => ({
    baseOffset: segment.baseOffset,
    sizeInBytes: segment.writtenBytes,
    largestTimestamp: needsTime(state) ? segment.maxTimestamp : -1,
    modifiedAt: segment.modifiedAt,
  }));
  const { start: logStartOffset, end: logEndOffset, highWatermark } = state.offsets;
  const facts = { logStartOffset, logEndOffset, highWatermark, segments };
  const rules = { config, wallNow, wait };
  let plan = planRetention(facts, rules);
  if (plan.count === segments.length) {
    const outcome = await rollAtEnd(state);
    // What was appended or cut meanwhile is for the next run.
    if (outcome === 'changed') return 0;
    // The older ones make the room, and the active one goes with a later run.
    if (outcome === 'no room') plan = planRetention({ ...facts, highWatermark: state.active.baseOffset }, rules);
  }
  if (plan.count === 0) {
    wait?.onWithheld?.(plan);
    return 0;
  }
  const doomed = state.segments.slice(0, plan.count);
  state.segments = state.segments.slice(plan.count);
  const first = must(state.segments[0]).baseOffset;
  state.offsets.startMoved(Math.max(first, state.offsets.start));
  // Written later: on a full disk there is room only when the segments are gone.
  if (state.epochs.truncateFromStart(state.offsets.start)) state.epochFile.onChange();
  removeOldest(state, doomed);
  removeSnapshots(state, (offset) => offset < first);
  wait?.onWithheld?.(plan);
  const fields = { log: state.name, segments: plan.count, reason: plan.reason, logStartOffset: first };
  context.logger.info(fields, 'old segments are deleted');
  return plan.count;
}

/** So that all batches can go; who has sent them is still known after a restart. */
async function rollAtEnd(state: LogState): Promise<'rolled' | 'changed' | 'no room'> {
  const { segments, producers } = state;
  const { end } = state.offsets;
  const isChanged = (): boolean => state.gone || state.segments !== segments || state.offsets.next !== end;
  try {
    if (producers.size > 0) await saveSnapshot(state, end, producers.entries());
    if (isChanged()) return 'changed';
    const fresh = state.newSegment(end);
    fresh.create();
    state.segments = [...segments, fresh];
    state.isUnfinished = true;
    return 'rolled';
  } catch (error) {
    if (!(error instanceof DiskError) || !error.isLackOfRoom) throw error;
    const fields = { log: state.name, path: error.path, code: error.code };
    state.context.logger.warn(fields, 'the active segment is too old, but to delete it takes a little room: make some');
    return isChanged() ? 'changed' : 'no room';
  }
}

/** What cannot be removed now stays for the next run: forgotten, it would be back at a restart, before a hole. */
function removeOldest(state: LogState, doomed: readonly Segment[]): void {
  try {
    removeSegments(state, doomed, state.config.fileDeleteDelayMs);
  } catch (error) {
    const left = doomed.filter(({ path }) => state.context.world.disk.stat(path) !== undefined);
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
