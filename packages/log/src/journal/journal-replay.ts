/**
 * Writes the journal's entries back to their segments before the logs are loaded. The journal is removed only after
 * the segments are synced, so a crash during replay is harmless.
 */
import { DiskError, type Disk, type DiskFile, type Logger } from '@tidelog/core';
import { LogOfflineError } from '../shared/log-offline-error.ts';
import { syncSegments } from './journal.ts';
import {
  decodeFile,
  listJournalFiles,
  overlapBytes,
  type JournalEntry,
  type JournalFileName,
} from './journal-format.ts';

/** Replays and removes the journal files. The caller must sync the directory. Throws LogOfflineError. */
export async function replayJournal(disk: Disk, logger: Logger, directory: string): Promise<void> {
  for (const file of listJournalFiles(disk, directory)) {
    try {
      await replayFile(disk, logger, directory, file);
    } catch (error) {
      if (!(error instanceof DiskError) || error.code === 'EMFILE') throw error;
      const remedy = error.code === 'ENOSPC' ? 'Free 64 MiB, but do' : 'Do';
      const message = `cannot replay ${file.path}: ${error.message}. ${remedy} not delete the journal`;
      throw new LogOfflineError(message, { path: directory, cause: error });
    }
  }
}

async function replayFile(disk: Disk, logger: Logger, directory: string, file: JournalFileName): Promise<void> {
  const { entries, tornBytes } = decodeFile(file, await disk.readFileAsync(file.path));
  const bySegment = Map.groupBy(entries, ({ name }) => `${directory}/${name}`);
  await syncSegments(disk, bySegment.keys(), async (segment) => {
    if (!bySegment.get(segment.path)?.every((entry) => restore(segment, entry)))
      logger.warn({ path: segment.path }, 'skipped the journal entries of a segment that was replaced or is corrupt');
    await segment.sync();
  });
  await disk.removeAsync(file.path);
  logger.info(
    { path: file.path, segments: bySegment.size, entries: entries.length, tornBytes },
    'replayed the journal',
  );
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
