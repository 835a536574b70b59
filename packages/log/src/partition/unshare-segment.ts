/**
 * Replaces a segment's file with a copy before a truncation removes records that may have been served as file regions.
 *
 * sendfile puts references to the file's pages into socket buffers, where they stay for an unknown time. Truncating the
 * file would zero the page or large folio at the new end, and a consumer would receive those zeros. A file that is only
 * unlinked keeps its pages intact. Regions contain only committed records, so this is needed only after an unclean
 * leader election. The rule depends on the high watermark instead of on what was sent, because socket buffers can
 * outlive the process that filled them. Regions end at the checkpointed high watermark, so the high watermark that a
 * restart recovers covers them too.
 */
import { DiskError, type DiskFile } from '@tidelog/core';
import { suffixes } from '../core/segment-names.ts';
import type { Segment } from '../segment/segment.ts';
import type { LogState } from './log-state.ts';
import { removeIfExists } from './segment-files.ts';

const chunkBytes = 1024 * 1024;

/** Returns the segment whose file a truncation to `offset` would shorten, if the removed part may be shared. */
export function sharedSegmentAt({ context, segments, offsets }: LogState, offset: number): Segment | undefined {
  if (context.sendfileMinBytes === Infinity) return undefined;
  if (offset <= offsets.localStart || offset >= offsets.highWatermark) return undefined;
  const segment = segments.floor(offset);
  return segment.baseOffset < offset ? segment : undefined;
}

/**
 * Replaces the file atomically, unless the segment changes during the copy or `mayReplace` returns false. Returns true
 * if it was replaced, in which case the caller must sync the directory. Rejects with DiskError.
 */
export async function unshareSegment(state: LogState, segment: Segment, mayReplace: () => boolean): Promise<boolean> {
  const { handles, world } = state.context;
  const { path, writtenBytes } = segment;
  const isCurrent = (): boolean =>
    mayReplace() && state.segments.contains(segment) && segment.path === path && segment.writtenBytes === writtenBytes;
  if (!isCurrent()) return false;
  if (world.disk.freeBytes(state.path).usable < writtenBytes) throw new DiskError('ENOSPC', path);
  // The suffix makes the next startup remove the copy after a crash.
  const copyPath = `${path}.copy${suffixes.deleted}`;
  try {
    // The old file stays open during the rename, which would otherwise block while the file's space is freed.
    return await segment.use('read', async (source) => {
      await handles.useOnce(copyPath, (target) => copy(source, target, writtenBytes, isCurrent));
      if (!isCurrent()) return false;
      handles.forget(path);
      world.disk.rename(copyPath, path);
      return true;
    });
  } finally {
    removeIfExists(state, copyPath);
  }
}

/** Copies and syncs the first `size` bytes. Stops early once `isCurrent` returns false. */
async function copy(source: DiskFile, target: DiskFile, size: number, isCurrent: () => boolean): Promise<void> {
  const buffer = Buffer.allocUnsafe(Math.min(chunkBytes, size));
  for (let position = 0; position < size; position += chunkBytes) {
    const chunk = await source.readAsync(position, Math.min(chunkBytes, size - position), buffer);
    if (!isCurrent()) return;
    await target.writeAsync([chunk], position);
  }
  await target.sync();
}
