/**
 * Writes the journal's entries back to their segments before the logs are loaded. The journal is removed only after
 * the segments are synced, so a crash during replay is harmless. Only one journal file is in memory at a time.
 */
import { DiskError, mapConcurrently, type Disk, type DiskFile, type Logger } from '@tidelog/base';
import { LogOfflineError } from '../shared/log-offline-error.ts';
import { removeSyncedEpoch } from '../shared/small-files.ts';
import { useSegment } from './journal.ts';
import {
  decodeFile,
  listJournalFiles,
  overlapBytes,
  type JournalEntry,
  type JournalFileName,
} from './journal-format.ts';

/** No client waits for the disk yet, and this many waiting syncs can share one. */
const concurrentSegments = 64;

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
  const replay = new Replay(disk, logger, directory);
  try {
    await replay.run(files);
  } catch (error) {
    if (!(error instanceof DiskError) || error.code === 'EMFILE') throw error;
    if (error.code === 'ENOSPC' && (await releaseSpace?.(directory)))
      return replayJournal(disk, logger, directory, releaseSpace);
    const remedy = error.code === 'ENOSPC' ? 'Free as much space as its .journal files take, but do' : 'Do';
    const message = `cannot replay the journal of ${directory}: ${error.message}. ${remedy} not delete the journal`;
    throw new LogOfflineError(message, { path: directory, cause: error });
  }
  // Those entries were acknowledged, and recovery can take their loss for a torn write.
  if (replay.hasSkipped) await removeSyncedEpoch(disk, directory);
  for (const { path } of files) {
    // An older file must be gone before the file that revokes its entries.
    await disk.syncDirectory(directory);
    await disk.removeAsync(path);
  }
  return replay.written;
}

class Replay {
  /** The paths of the segments that have entries. */
  readonly written = new Set<string>();
  readonly #disk: Disk;
  readonly #logger: Logger;
  readonly #directory: string;
  /** The place of each segment's last revocation among the entries of all files. */
  readonly #revokedAt = new Map<string, number>();
  /** The paths of the segments that an entry did not continue. */
  readonly #mismatched = new Set<string>();
  #hasCorruptFile = false;

  constructor(disk: Disk, logger: Logger, directory: string) {
    this.#disk = disk;
    this.#logger = logger;
    this.#directory = directory;
  }

  get hasSkipped(): boolean {
    return this.#hasCorruptFile || this.#mismatched.size > 0;
  }

  /** Rejects with DiskError. */
  async run(files: readonly JournalFileName[]): Promise<void> {
    const disk = this.#disk;
    await this.#findRevocations(files);
    let first = 0;
    for (const file of files) {
      const { entries } = decodeFile(file, await disk.readFileAsync(file.path));
      const current = entries.filter(({ name }, index) => first + index > (this.#revokedAt.get(name) ?? -1));
      const bySegment = Map.groupBy(current, ({ name }) => `${this.#directory}/${name}`);
      await mapConcurrently([...bySegment], concurrentSegments, ([path, own]) => this.#restore(path, own));
      first += entries.length;
    }
    const sync = (path: string): Promise<void> => useSegment(disk, path, (segment) => segment.sync());
    await mapConcurrently([...this.written], concurrentSegments, sync);
  }

  async #findRevocations(files: readonly JournalFileName[]): Promise<void> {
    let place = 0;
    for (const file of files) {
      const { path } = file;
      const { entries, isCorrupt } = decodeFile(file, await this.#disk.readFileAsync(path));
      this.#logger.info({ path, entries: entries.length }, 'replaying the journal');
      if (isCorrupt) this.#logger.warn({ path }, 'the journal is corrupt, so the crash counts as a possible loss');
      this.#hasCorruptFile ||= isCorrupt;
      for (const { name, bytes } of entries) {
        if (bytes.length === 0) this.#revokedAt.set(name, place);
        place++;
      }
    }
  }

  async #restore(path: string, entries: readonly JournalEntry[]): Promise<void> {
    if (this.#mismatched.has(path)) return;
    await useSegment(this.#disk, path, (segment) => {
      this.written.add(path);
      if (entries.every((entry) => restore(segment, entry))) return;
      this.#mismatched.add(path);
      this.#logger.warn({ path }, 'skipped the journal entries of a replaced or corrupt segment');
    });
  }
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
