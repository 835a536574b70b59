/**
 * Writes the journal's entries back to their segments before the logs are loaded. The journal is removed only after
 * the segments are synced, so a crash during replay is harmless.
 */
import { DiskError, getOrCreate, mapConcurrently, type Disk, type DiskFile, type Logger } from '@tidelog/base';
import { LogOfflineError } from '../shared/log-offline-error.ts';
import { removeSyncedEpoch } from '../shared/small-files.ts';
import { concurrentSyncs, useSegment } from './journal.ts';
import { decodeFile, listJournalFiles, overlapBytes, type JournalEntry } from './journal-format.ts';

/**
 * Replays and removes the journal files, and returns the paths of the segments that it has synced. The caller must sync
 * the directory. Throws LogOfflineError.
 */
export async function replayJournal(
  disk: Disk,
  logger: Logger,
  directory: string,
  releaseSpace?: (directory: string) => Promise<boolean>,
): Promise<ReadonlySet<string>> {
  const files = listJournalFiles(disk, directory);
  const bySegment = new Map<string, JournalEntry[]>();
  const synced = new Set<string>();
  let hasSkipped = false;
  try {
    for (const file of files) {
      const { entries, isCorrupt } = decodeFile(file, await disk.readFileAsync(file.path));
      hasSkipped ||= isCorrupt;
      logger.info({ path: file.path, entries: entries.length }, 'replaying the journal');
      if (isCorrupt) logger.warn({ path: file.path }, 'the journal is corrupt, so the crash counts as a possible loss');
      for (const entry of entries) {
        if (entry.bytes.length === 0) bySegment.delete(entry.name);
        else getOrCreate(bySegment, entry.name, () => []).push(entry);
      }
    }
    await mapConcurrently([...bySegment], concurrentSyncs, ([name, entries]) =>
      useSegment(disk, `${directory}/${name}`, async (segment) => {
        if (!entries.every((entry) => restore(segment, entry))) {
          hasSkipped = true;
          logger.warn({ path: segment.path }, 'skipped the journal entries of a replaced or corrupt segment');
        }
        await segment.sync();
        synced.add(segment.path);
      }),
    );
  } catch (error) {
    if (!(error instanceof DiskError) || error.code === 'EMFILE') throw error;
    if (error.code === 'ENOSPC' && (await releaseSpace?.(directory)))
      return replayJournal(disk, logger, directory, releaseSpace);
    const remedy = error.code === 'ENOSPC' ? 'Free 64 MiB, but do' : 'Do';
    const message = `cannot replay the journal of ${directory}: ${error.message}. ${remedy} not delete the journal`;
    throw new LogOfflineError(message, { path: directory, cause: error });
  }
  // Those entries were acknowledged, and recovery can take their loss for a torn write.
  if (hasSkipped) await removeSyncedEpoch(disk, directory);
  for (const { path } of files) {
    // An older file must be gone before the file that revokes its entries.
    await disk.syncDirectory(directory);
    await disk.removeAsync(path);
  }
  return synced;
}

/** Writes an entry to its segment. Returns false if the entry does not continue the file's content. */
function restore(segment: DiskFile, { position, bytes }: JournalEntry): boolean {
  if (!segment.read(position, overlapBytes).equals(bytes.subarray(0, overlapBytes))) return false;
  try {
    // Write the bytes even if the file has them. After a failed sync, they can be only in the page cache.
    segment.write([bytes.subarray(overlapBytes)], position + overlapBytes);
  } catch (error) {
    // A copy-on-write file system needs free space even to overwrite.
    const isFull = error instanceof DiskError && error.code === 'ENOSPC';
    if (!isFull || !segment.read(position, bytes.length).equals(bytes)) throw error;
  }
  return true;
}
