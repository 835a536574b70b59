/**
 * Replaces segments with the cleaned segment that was built from them and is already synced. All steps enter the log's
 * FileQueue together, so no other operation sees an intermediate state. A crash at any step leaves either the old
 * segments or the new one:
 *
 *   1  .cleaned -> .swap, .log file last      while a .cleaned file exists, startup discards both kinds
 *   2  old files -> .deleted                  from here on, startup completes the swap
 *   3  .swap -> final name, .log file first   so that startup after a crash still finds the indexes
 *   4  remove the old files, and sync         reads in flight keep their open file, or retry on the new segment
 */
import { must } from '@tidelog/base';
import { suffixes } from '../core/segment-names.ts';
import type { LogState } from '../partition/log-state.ts';
import { removeLater, removeSnapshots, renameSegment } from '../partition/segment-files.ts';
import type { Segment } from '../segment/segment.ts';

/** Rejects with DiskError. If resources are exhausted, the queue completes the swap later. */
export async function replaceSegments(state: LogState, old: readonly Segment[], fresh: Segment): Promise<void> {
  // Remove the producer snapshots below the end of the replaced segments. Replaying the log from such a snapshot would
  // miss the markers that this cleaning removes, so their transactions would stay open.
  const { nextOffset } = must(old.at(-1)).indexes;
  removeSnapshots(state, (offset) => offset < nextOffset);
  renameSegment(state, fresh, { suffix: suffixes.swap, logFirst: false });
  for (const segment of old) renameSegment(state, segment, { suffix: suffixes.deleted, logFirst: true });
  renameSegment(state, fresh, { suffix: '', logFirst: true });
  state.segments.replaceCompacted(old, fresh);
  const toRemove = old.flatMap((segment) => segment.paths());
  // With file.delete.delay.ms, the cleaner would need free space for everything that it copies meanwhile.
  state.files.commit(async () => removeLater(state, toRemove, 0));
  await state.files.settled();
  await state.context.world.disk.syncDirectory(state.path);
}
