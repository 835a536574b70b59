/**
 * Checkpoints a log's active segment, so that recovery reads only the batches that are written afterward. It saves what
 * a clean shutdown saves: the producer snapshot, the indexes and the summary. The summary then describes a prefix of
 * the growing segment.
 *
 *   capture the state ─▶ sync the log ─▶ save snapshot and indexes ─▶ save the recovery point ─▶ write the summary
 *
 * Recovery uses a summary only if it ends at or below the recovery point, because a truncation invalidates the summary
 * by lowering the recovery point. The summary is written last, so that the previous one stays usable until then.
 */
import { DiskError } from '@tidelog/base';
import { suffixes } from '../core/segment-names.ts';
import { encodeSummary, indexFilesOf } from '../core/segment-summary.ts';
import { isMissing } from '../segment/segment.ts';
import { toOfflineError } from '../shared/directory-health.ts';
import { LogOfflineError } from '../shared/log-offline-error.ts';
import type { LogState } from './log-state.ts';
import type { LogSyncer } from './write/log-syncer.ts';
import type { LogWriter } from './write/log-writer.ts';
import { listSnapshots } from './segment-files.ts';

/** A checkpoint takes several syncs, which is not worthwhile for less data than this. */
const minBytes = 1024 * 1024;
/** With small segments, this part of segment.bytes is enough. */
const minSegmentShare = 1 / 8;

/** Completes a segment checkpoint. Call it after the directory's checkpoint files have been written. */
export type FinishCheckpoint = () => Promise<void>;

interface LogParts {
  readonly writer: LogWriter;
  readonly syncer: LogSyncer;
}

/** Starts a checkpoint if enough data has been written since the last one. Resolves to undefined otherwise. */
export async function beginSegmentCheckpoint(state: LogState, parts: LogParts): Promise<FinishCheckpoint | undefined> {
  const bytes = state.segments.all.reduce((sum, segment) => sum + segment.unsummarizedBytes, 0);
  if (!state.status.isOnline || bytes < Math.min(minBytes, state.config.segmentBytes * minSegmentShare))
    return undefined;
  const finish = await attempt(state, () => begin(state, parts));
  return finish && (() => attempt(state, finish));
}

async function begin(state: LogState, { writer, syncer }: LogParts): Promise<FinishCheckpoint | undefined> {
  const { context, segments, offsets } = state;
  const segment = segments.active;
  if (state.producers.isLost) return undefined;
  const view = state.view(segment);
  // A roll saves the complete summary, which must not be overwritten.
  const isCurrent = (): boolean => !view.isStale && state.status.isOnline && segment === segments.active;
  // The producer state includes the accepted appends. The summary may include later ones, which recovery replays.
  const producers = [...state.producers.entries()];
  const snapshotOffset = offsets.next;
  if (!(await writer.writeAccepted()) || !isCurrent() || segment.isRebuilding) return undefined;
  const summary = segment.summarize();
  const content = encodeSummary(summary);
  const unsynced = segments.all.slice(segments.floorIndex(offsets.recoveryPoint));
  await syncer.flush();
  // Startup must not fill the descriptor table with files that may never be read.
  if (!state.isConfigured) for (const synced of unsynced) synced.close();
  // Without a summary to write, the caller must still checkpoint the new recovery point.
  if (!isCurrent() || summary.sizeInBytes === 0) return () => Promise.resolve();
  syncer.saveProducers(snapshotOffset, producers);
  await segment.writeIndexes();
  await syncer.snapshotsSaved;
  for (const [suffix, { size }] of indexFilesOf(summary)) {
    if (size > 0 && isCurrent()) await state.files.useOnce(segment.pathOf(suffix), (file) => file.sync());
  }
  return async () => {
    if (!isCurrent()) return;
    await state.files.useOnce(segment.pathOf(suffixes.summary), async (file) => {
      // Write in the queue, so that a roll cannot save its summary while this write is in flight.
      await state.files.run(async () => (isCurrent() ? file.writeAsync([content], 0) : undefined));
      await file.sync();
    });
    await context.world.disk.syncDirectory(state.path);
    if (!isCurrent()) return;
    segment.onSummarized(summary.sizeInBytes);
    await removeSupersededSnapshots(state, snapshotOffset, isCurrent);
  };
}

/** Removes the snapshots of earlier checkpoints. Those at the start of a segment stay, for truncation and retention. */
async function removeSupersededSnapshots(state: LogState, latest: number, isCurrent: () => boolean): Promise<void> {
  const { context, files, path } = state;
  for (const snapshot of await files.run(() => listSnapshots(state, path))) {
    if (!isCurrent()) return;
    const isInsideSegment = state.segments.floor(snapshot.offset).baseOffset < snapshot.offset;
    if (snapshot.offset < latest && isInsideSegment)
      await files.run(() => context.world.disk.removeAsync(snapshot.path));
  }
}

/** Abandons the checkpoint after a disk error. That is safe, because recovery verifies each file that it uses. */
async function attempt<T>(state: LogState, step: () => Promise<T>): Promise<T | undefined> {
  try {
    return await step();
  } catch (error) {
    // LogSyncer has already reported a failed flush.
    if (error instanceof LogOfflineError) return undefined;
    if (!(error instanceof DiskError)) throw error;
    // A file is missing if retention, a truncation or a move has removed it in the meantime.
    const isHarmless = error.isResourceExhausted || isMissing(error) || state.status.isClosed;
    if (!isHarmless) state.directory.takeOffline(toOfflineError(error, 'checkpointing'));
    return undefined;
  }
}
