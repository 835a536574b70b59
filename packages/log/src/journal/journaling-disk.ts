/**
 * Wraps a `Disk` so that the segments of each log directory share their syncs. The logs see an ordinary disk. Before a
 * segment or its directory is renamed, replaced or removed, the journal revokes the segment's entries. Replay
 * therefore never restores deleted records, and never writes to a later file of the same name.
 */
import { metadataTopic, type Disk, type DiskFile, type OpenMode } from '@tidelog/base';
import type { Journal } from './journal.ts';
import { changeSegments, endRun, JournaledFile, type JournaledSegment } from './journaled-file.ts';

const segmentPath = /^(?<directory>.*)\/(?<name>[\w.-]+-\d+\/\d{20}\.log)$/;

/** `journals` has the journal of each log directory, by path. */
export function journalingDisk(disk: Disk, journals: ReadonlyMap<string, Journal>): Disk {
  const segments = new SegmentTable(journals);
  return {
    open: (path, mode) => segments.wrap(disk.open(path, mode), mode),
    openAsync: async (path, mode) => segments.wrap(await disk.openAsync(path, mode), mode),
    rename: (from, to) => segments.unlink([from, to], () => disk.rename(from, to)),
    renameAsync: (from, to) => segments.unlinkAsync([from, to], () => disk.renameAsync(from, to)),
    remove: (path) => segments.unlink([path], () => disk.remove(path)),
    removeAsync: (path) => segments.unlinkAsync([path], () => disk.removeAsync(path)),
    removeDirectory: (path) => segments.unlink([path], () => disk.removeDirectory(path)),
    removeDirectoryAsync: (path) => segments.unlinkAsync([path], () => disk.removeDirectoryAsync(path)),
    replaceFile: (path, ...rest) => segments.unlink([path], () => disk.replaceFile(path, ...rest)),
    replaceFileAsync: (path, ...rest) => segments.unlinkAsync([path], () => disk.replaceFileAsync(path, ...rest)),
    stat: (path) => disk.stat(path),
    statAsync: (path) => disk.statAsync(path),
    list: (path) => disk.list(path),
    listAsync: (path) => disk.listAsync(path),
    makeDirectory: (path) => disk.makeDirectory(path),
    makeDirectoryAsync: (path) => disk.makeDirectoryAsync(path),
    makePrivate: (path) => disk.makePrivate(path),
    readFile: (path, maxBytes) => disk.readFile(path, maxBytes),
    readFileAsync: (path, maxBytes) => disk.readFileAsync(path, maxBytes),
    syncDirectory: (path, onBehalfOf) => disk.syncDirectory(path, onBehalfOf),
    freeBytesAsync: (path) => disk.freeBytesAsync(path),
    maxStallMs: (path) => disk.maxStallMs?.(path) ?? Infinity,
    lock: (path) => disk.lock(path),
    unlock: (path) => disk.unlock(path),
  };
}

/** The segments that this process has opened for writing and that still have their names. */
class SegmentTable {
  readonly #journals: ReadonlyMap<string, Journal>;
  /** By the path of the partition directory, and then by the segment's path. */
  readonly #logs = new Map<string, Map<string, JournaledSegment>>();

  constructor(journals: ReadonlyMap<string, Journal>) {
    this.#journals = journals;
  }

  wrap(file: DiskFile, mode: OpenMode): DiskFile {
    const { directory = '', name = '' } = segmentPath.exec(file.path)?.groups ?? {};
    const journal = this.#journals.get(directory);
    // The metadata log syncs by itself, so that the quorum never waits for a checkpoint.
    if (journal === undefined || mode === 'read' || name.startsWith(`${metadataTopic}-0/`)) return file;
    const log = this.#logs.get(parentOf(file.path)) ?? new Map<string, JournaledSegment>();
    const segment = log.get(file.path) ?? { journal, name, run: undefined, changes: 0 };
    this.#logs.set(parentOf(file.path), log.set(file.path, segment));
    return new JournaledFile(file, segment);
  }

  unlink(paths: readonly string[], operation: () => void): void {
    for (const segment of this.#find(paths)) endRun(segment, 0);
    operation();
    this.#forget(paths);
  }

  /** Runs an operation after which the paths no longer name the same files. */
  unlinkAsync(paths: readonly string[], operation: () => Promise<void>): Promise<void> {
    const segments = this.#find(paths);
    if (segments.length === 0) return operation();
    return changeSegments(segments, 0, () => operation().then(() => this.#forget(paths)));
  }

  /** Returns the segments that have one of the paths, or are in a directory that has. */
  #find(paths: readonly string[]): JournaledSegment[] {
    return paths.flatMap(
      (path) => this.#logs.get(parentOf(path))?.get(path) ?? [...(this.#logs.get(path)?.values() ?? [])],
    );
  }

  #forget(paths: readonly string[]): void {
    for (const segment of this.#find(paths)) segment.changes++;
    for (const path of paths) {
      this.#logs.delete(path);
      this.#logs.get(parentOf(path))?.delete(path);
    }
  }
}

function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/'));
}
