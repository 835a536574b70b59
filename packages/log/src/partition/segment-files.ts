/**
 * Deletes segments as Kafka does. The files are renamed to `.deleted` first, so that a restart ignores them. They are
 * removed after `delayMs` (file.delete.delay.ms), so that reads in flight can finish. The functions that return nothing
 * commit their changes to the log's FileQueue.
 */
import { DiskError, randomUuid, type TopicPartition } from '@tidelog/base';
import { parseFileName, strayDirectoryName, suffixes } from '../core/segment-names.ts';
import type { FileQueue } from '../segment/file-queue.ts';
import { isMissing, type Segment } from '../segment/segment.ts';
import type { DirectoryHealth } from '../shared/directory-health.ts';
import type { LogContext } from '../shared/log-context.ts';

/** The parts of the log's state that locate its files. */
export interface LogFiles {
  readonly path: string;
  readonly directory: DirectoryHealth;
  readonly context: LogContext;
  readonly files: FileQueue;
}

export function removeSegments(state: LogFiles, segments: readonly Segment[], delayMs: number): void {
  for (const segment of segments) {
    segment.close();
    // Rename the .log file first. If the process crashes in this loop, startup then only has to remove orphaned
    // indexes. In the opposite order, it would have to rebuild the missing indexes.
    for (const path of segment.paths()) {
      const to = `${path}${suffixes.deleted}`;
      state.files.commit(async () => {
        try {
          if (await renameIfExists(state, path, to)) removeLater(state, [to], delayMs);
        } catch (error) {
          if (!(error instanceof DiskError) || error.code !== 'ENOSPC') throw error;
          // The longer name needs space in the directory, which only a removal can free.
          const { disk } = state.context.world;
          if ((await disk.statAsync(path)) !== undefined) await disk.removeAsync(path);
        }
      });
    }
  }
}

/**
 * Like `removeSegments`, but moves the records to a new stray directory, because they may have no other copy. The move
 * waits for free space.
 */
export function setSegmentsAside(
  state: LogFiles & { readonly identity: TopicPartition },
  segments: readonly Segment[],
): void {
  const { world, logger } = state.context;
  if (segments.every(({ sizeInBytes }) => sizeInBytes === 0)) return removeSegments(state, segments, 0);
  // An empty segment moves in its turn too. If a crash left only that file, the log would start at its former end.
  const files = segments.map(({ path }) => path);
  const source = state.path;
  const directory = state.directory.path;
  const path = `${directory}/${strayDirectoryName(state.identity, randomUuid(world.random))}`;
  state.files.commit(async () => {
    await world.disk.makeDirectoryAsync(path);
    await world.disk.syncDirectory(directory);
    // Otherwise the moves can become durable before earlier changes in the log's directory, such as its start marker.
    await world.disk.syncDirectory(source);
    for (const file of files) await renameIfExists(state, file, path + file.slice(file.lastIndexOf('/')));
    await world.disk.syncDirectory(path);
    logger.warn(
      { path, segments: files.length },
      'moved segments to a stray directory, because they may have the only copy of some records ' +
        '(docs/operate/disaster-recovery.md#adopting-stray-directories)',
    );
  });
  removeSegments(state, segments, 0);
}

/** Removes `.deleted` files asynchronously after a delay. */
export function removeLater(state: LogFiles, paths: readonly string[], delayMs: number): void {
  const { world } = state.context;
  const { removals } = state.directory;
  const remove = (): void => {
    for (const path of paths) void removals.run(() => removeAsync(state, path));
  };
  if (delayMs <= 0) remove();
  else world.timers.after(delayMs, remove);
}

/** Changes the suffix of a segment's files. */
export function renameSegment(
  state: LogFiles,
  segment: Segment,
  { suffix, logFirst }: { readonly suffix: string; readonly logFirst: boolean },
): void {
  const before = segment.paths();
  segment.setSuffix(suffix);
  const pairs = segment.paths().map((to, index) => ({ from: before[index] ?? to, to }));
  state.files.commit(async () => {
    for (const { from, to } of logFirst ? pairs : pairs.toReversed()) await renameIfExists(state, from, to);
  });
}

/** Removes the producer snapshots whose offset matches the predicate. The predicate is called later. */
export function removeSnapshots(state: LogFiles, shouldRemove: (offset: number) => boolean): void {
  const directory = state.path;
  state.files.commit(async () => {
    for (const { offset, path } of await listSnapshots(state, directory)) {
      if (shouldRemove(offset)) await removeAsync(state, path);
    }
  });
}

/** Lists the producer snapshots on disk, newest first. It must run in the log's FileQueue. */
export async function listSnapshots(
  state: LogFiles,
  directory: string,
): Promise<{ readonly offset: number; readonly path: string }[]> {
  const found: { offset: number; path: string }[] = [];
  for (const name of await state.context.world.disk.listAsync(directory)) {
    const parsed = parseFileName(name);
    if (parsed?.suffix === suffixes.snapshot) found.push({ offset: parsed.offset, path: `${directory}/${name}` });
  }
  return found.sort((a, b) => b.offset - a.offset);
}

/** Removes the files that exist. A failure is only logged. */
export function removeFiles(state: LogFiles, paths: readonly string[]): void {
  state.files.commit(async () => {
    for (const path of paths) await removeAsync(state, path);
  });
}

/** Blocks the event loop and bypasses the FileQueue, so use it only during startup. A failure is only logged. */
export function removeIfExists(state: LogFiles, path: string): void {
  try {
    state.context.world.disk.remove(path);
  } catch (error) {
    onNotRemoved(state, path, error);
  }
}

/** Removes a file if it exists. A failure is only logged. */
export async function removeAsync(state: LogFiles, path: string): Promise<void> {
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

/** Returns false if the file is missing. It must run in the log's FileQueue. */
export async function renameIfExists(state: LogFiles, from: string, to: string): Promise<boolean> {
  try {
    await state.context.world.disk.renameAsync(from, to);
    return true;
  } catch (error) {
    if (isMissing(error)) return false;
    throw error;
  }
}
