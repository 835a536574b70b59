/**
 * Deletes segments as Kafka does. The files are renamed to `.deleted` immediately, so that a restart ignores them. They
 * are removed after `delayMs` (file.delete.delay.ms), so that reads in flight can finish.
 */
import { DiskError } from '@tidelog/core';
import { parseFileName, suffixes } from '../core/segment-names.ts';
import { isMissing, type Segment } from '../segment/segment.ts';
import type { LogContext } from '../shared/log-context.ts';

/** The parts of the log's state that locate its files. */
export interface LogFiles {
  readonly path: string;
  readonly context: LogContext;
}

export function removeSegments(state: LogFiles, segments: readonly Segment[], delayMs: number): void {
  const toRemove: string[] = [];
  for (const segment of segments) {
    segment.close();
    // Rename the .log file first. If the process crashes in this loop, startup then only has to remove orphaned
    // indexes. In the opposite order, it would have to rebuild the missing indexes.
    for (const path of segment.paths()) {
      if (renameIfExists(state, path, `${path}${suffixes.deleted}`)) toRemove.push(`${path}${suffixes.deleted}`);
    }
  }
  removeLater(state, toRemove, delayMs);
}

/** Removes `.deleted` files asynchronously after a delay. */
export function removeLater(state: LogFiles, paths: readonly string[], delayMs: number): void {
  const { removals, world } = state.context;
  const remove = (): void => {
    for (const path of paths) void removals.run(() => removeAsync(state, path));
  };
  if (delayMs <= 0) remove();
  else world.timers.after(delayMs, remove);
}

/** Changes the suffix of a segment's files. Returns the new paths of the files that exist. */
export function renameSegment(
  state: LogFiles,
  segment: Segment,
  { suffix, logFirst }: { readonly suffix: string; readonly logFirst: boolean },
): string[] {
  const before = segment.paths();
  segment.setSuffix(suffix);
  const pairs = segment.paths().map((to, index) => ({ from: before[index] ?? to, to }));
  const renamed = (logFirst ? pairs : pairs.toReversed()).filter(({ from, to }) => renameIfExists(state, from, to));
  return renamed.map(({ to }) => to);
}

/** Removes the producer snapshots whose offset matches the predicate. */
export function removeSnapshots(state: LogFiles, shouldRemove: (offset: number) => boolean): void {
  for (const offset of snapshotOffsets(state)) {
    if (shouldRemove(offset.offset)) removeIfExists(state, offset.path);
  }
}

/** Lists the producer snapshots on disk, newest first. */
export function snapshotOffsets(state: LogFiles): { readonly offset: number; readonly path: string }[] {
  const found: { offset: number; path: string }[] = [];
  for (const name of state.context.world.disk.list(state.path)) {
    const parsed = parseFileName(name);
    if (parsed?.suffix === suffixes.snapshot) found.push({ offset: parsed.offset, path: `${state.path}/${name}` });
  }
  return found.sort((a, b) => b.offset - a.offset);
}

export function removeIfExists(state: LogFiles, path: string): void {
  try {
    state.context.world.disk.remove(path);
  } catch (error) {
    onNotRemoved(state, path, error);
  }
}

async function removeAsync(state: LogFiles, path: string): Promise<void> {
  try {
    await state.context.world.disk.removeAsync(path);
  } catch (error) {
    onNotRemoved(state, path, error);
  }
}

function onNotRemoved(state: LogFiles, path: string, error: unknown): void {
  if (isMissing(error)) return;
  if (!(error instanceof DiskError)) throw error;
  state.context.logger.warn({ path, code: error.code }, 'failed to remove a file');
}

function renameIfExists(state: LogFiles, from: string, to: string): boolean {
  try {
    state.context.world.disk.rename(from, to);
    return true;
  } catch (error) {
    if (isMissing(error)) return false;
    throw error;
  }
}
