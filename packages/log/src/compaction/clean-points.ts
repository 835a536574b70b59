/**
 * Maintains the `cleaner-offset-checkpoint` file, which records the offset up to which each log is compacted. An entry
 * must never be too high, or the cleaner would remove a tombstone but keep the older record that the tombstone deletes.
 * The file is therefore written immediately whenever an offset decreases, a log is deleted or a compaction ends.
 */
import { DiskError, type Disk } from '@tidelog/base';
import { encodeOffsets, type CheckpointEntry } from '../core/recovery/checkpoint-text.ts';
import { directoryFiles } from '../core/segment-names.ts';
import type { DirectoryHealth } from '../shared/directory-health.ts';
import { Semaphore } from '../shared/semaphore.ts';
import type { LogState } from '../partition/log-state.ts';

export class CleanPoints {
  readonly #disk: Disk;
  readonly #logs: () => Iterable<LogState>;
  /** The current content of each directory's file, if known. */
  readonly #written = new Map<DirectoryHealth, string>();
  /** Serializes the writes of each directory's file. */
  readonly #writers = new Map<DirectoryHealth, Semaphore>();

  constructor(disk: Disk, logs: () => Iterable<LogState>) {
    this.#disk = disk;
    this.#logs = logs;
  }

  /** Records the offsets loaded at startup, so that an unchanged file is not rewritten. */
  async onLoaded(directory: DirectoryHealth, offsets: ReadonlyMap<string, number>): Promise<void> {
    let same = true;
    let known = 0;
    for (const { name, maintenance } of this.#of(directory)) {
      const { cleanPoint } = maintenance;
      if (cleanPoint === undefined) continue;
      known++;
      same &&= offsets.get(name) === cleanPoint;
    }
    if (same && known === offsets.size) return void this.#written.set(directory, this.#text(directory));
    try {
      await this.write(directory);
    } catch (error) {
      if (!(error instanceof DiskError) || error.code !== 'ENOSPC') throw error;
      // An entry may be too high. Without the file, the next process cleans every log from its start.
      this.#disk.remove(`${directory.path}/${directoryFiles.cleaner}`);
      await this.#disk.syncDirectory(directory.path);
    }
  }

  /** Resolves when the directory's current clean points are durable. Rejects with DiskError. */
  write(directory: DirectoryHealth): Promise<void> {
    const writer = this.#writers.get(directory) ?? new Semaphore(1);
    this.#writers.set(directory, writer);
    return writer.run(async () => {
      const text = this.#text(directory);
      if (text === this.#written.get(directory)) return;
      this.#written.delete(directory);
      await this.#disk.replaceFileAsync(`${directory.path}/${directoryFiles.cleaner}`, Buffer.from(text));
      this.#written.set(directory, text);
    });
  }

  #text(directory: DirectoryHealth): string {
    const entries: CheckpointEntry[] = [];
    for (const { identity, checkpoint } of this.#of(directory)) {
      const { cleanPoint } = checkpoint.offsets;
      if (cleanPoint === undefined) continue;
      entries.push({ topic: identity.topic, partition: identity.partition, offset: cleanPoint });
    }
    return encodeOffsets(entries);
  }

  *#of(directory: DirectoryHealth): Generator<LogState, void, undefined> {
    for (const state of this.#logs()) if (state.directory === directory) yield state;
  }
}
