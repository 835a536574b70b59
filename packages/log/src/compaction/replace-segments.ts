/**
 * Replaces segments with the cleaned segment that was built from them and is already synced. The swap is synchronous,
 * so no other operation sees an intermediate state. A crash at any step leaves either the old segments or the new one:
 *
 *   1  .cleaned -> .swap, .log file last      while a .cleaned file exists, startup discards both kinds
 *   2  old files -> .deleted                  from here on, startup completes the swap
 *   3  .swap -> final name, .log file first   so that startup after a crash still finds the indexes
 *   4  sync the directory; remove the old files after file.delete.delay.ms, so that reads in flight finish
 */
import { DiskError, must } from '@tidelog/core';
import { suffixes } from '../core/segment-names.ts';
import { toOfflineError } from '../shared/directory-health.ts';
import type { LogState } from '../partition/log-state.ts';
import { removeIfExists, removeLater, removeSnapshots, renameSegment } from '../partition/segment-files.ts';
import type { Segment } from '../segment/segment.ts';

/** Throws DiskError. An error in step 2 or 3 also takes the log offline. */
export async function replaceSegments(state: LogState, old: readonly Segment[], fresh: Segment): Promise<void> {
  // Remove the producer snapshots below the end of the replaced segments. Replaying the log from such a snapshot would
  // miss the markers that this cleaning removes, so their transactions would stay open.
  const { nextOffset } = must(old.at(-1)).indexes;
  removeSnapshots(state, (offset) => offset < nextOffset);
  prepareSwap(state, fresh);
  const toRemove = swap(state, old, fresh);
  state.segments.replaceCompacted(old, fresh);
  removeLater(state, toRemove, state.config.fileDeleteDelayMs);
  await state.context.world.disk.syncDirectory(state.path);
}

/**
 * Performs step 1 of the swap. On failure, the renames are undone, because startup treats leftover .swap files as a
 * complete segment.
 */
function prepareSwap(state: LogState, fresh: Segment): void {
  try {
    renameSegment(state, fresh, { suffix: suffixes.swap, logFirst: false });
  } catch (error) {
    for (const path of fresh.paths()) removeIfExists(state, path);
    fresh.setSuffix(suffixes.cleaned);
    for (const path of fresh.paths()) removeIfExists(state, path);
    throw error;
  }
}

/** Performs steps 2 and 3 and returns the paths of the old files. Only a restart can recover from a failure here. */
function swap(state: LogState, old: readonly Segment[], fresh: Segment): string[] {
  try {
    const toRemove = old.flatMap((segment) =>
      renameSegment(state, segment, { suffix: suffixes.deleted, logFirst: true }),
    );
    renameSegment(state, fresh, { suffix: '', logFirst: true });
    return toRemove;
  } catch (error) {
    if (error instanceof DiskError) state.status.fail(toOfflineError(error, 'swapping the compacted segment'));
    throw error;
  }
}
