/**
 * Manages the snapshot files in the metadata log directory:
 *
 *   00000000000000001234-0000000007.checkpoint            complete, synced and verified
 *   00000000000000001234-0000000007.checkpoint.part       being fetched from the leader; resumed after a restart
 *   00000000000000001234-0000000007.checkpoint.new.part   being written locally; deleted at startup
 *
 * The synchronous methods block the event loop. Only startup and tools use them.
 */
import { DiskError, type Disk, type FileStat, type World } from '@tidelog/base';
import type { OffsetAndEpoch } from '../core/epoch-cache.ts';
import type { SnapshotReader } from '../raft-listener.ts';
import { SnapshotError, snapshotReader, verifySnapshot, type SnapshotContent } from './snapshot-file.ts';
import { writeSnapshot, type SnapshotInput } from './snapshot-writer.ts';
import { withFile } from './with-file.ts';

const suffix = '.checkpoint';
const offsetDigits = 20;
const epochDigits = 10;
const pattern = /^(\d{20})-(\d{10})\.checkpoint$/;

function snapshotName({ offset, epoch }: OffsetAndEpoch): string {
  return `${String(offset).padStart(offsetDigits, '0')}-${String(epoch).padStart(epochDigits, '0')}${suffix}`;
}

function snapshotIds(names: readonly string[]): OffsetAndEpoch[] {
  const ids: OffsetAndEpoch[] = [];
  for (const name of names) {
    const match = pattern.exec(name);
    if (match !== null) ids.push({ offset: Number(match[1]), epoch: Number(match[2]) });
  }
  return ids.sort((a, b) => a.offset - b.offset || a.epoch - b.epoch);
}

export class SnapshotStore {
  readonly #disk: Disk;
  readonly #directory: string;

  constructor(world: World, directory: string) {
    this.#disk = world.disk;
    this.#directory = directory;
  }

  /** Returns the IDs of the complete snapshots, oldest first. Deletes temporary files left by a crash. */
  load(): OffsetAndEpoch[] {
    for (const name of this.#disk.list(this.#directory)) {
      if (name.endsWith(`${suffix}.new.part`) || name.endsWith(`${suffix}.deleted`))
        this.#disk.remove(this.#path(name));
    }
    return this.list();
  }

  /** Returns the IDs of the complete snapshots, oldest first. */
  list(): OffsetAndEpoch[] {
    return snapshotIds(this.#disk.list(this.#directory));
  }

  /** Verifies a snapshot and returns its control data. Throws a SnapshotError if it is corrupt. */
  content(id: OffsetAndEpoch): SnapshotContent {
    const path = this.#path(snapshotName(id));
    return verifySnapshot(this.#disk.readFile(path), path);
  }

  /** Reads a snapshot into memory. Rejects with a SnapshotError if it is corrupt. */
  async reader(id: OffsetAndEpoch): Promise<SnapshotReader> {
    const path = this.#path(snapshotName(id));
    const file = await this.#disk.readFileAsync(path);
    return snapshotReader(file, path, id, verifySnapshot(file, path));
  }

  /** Writes a snapshot durably and returns its size in bytes. */
  async create(input: SnapshotInput): Promise<number> {
    const part = this.#path(`${snapshotName(input.id)}.new.part`);
    const sizeInBytes = await writeSnapshot(this.#disk, part, input);
    await this.#publish(part, input.id);
    return sizeInBytes;
  }

  stat(id: OffsetAndEpoch): Promise<FileStat | undefined> {
    return this.#disk.statAsync(this.#path(snapshotName(id)));
  }

  /** Deletes the snapshots that end before `offset`, oldest first. */
  async removeBefore(offset: number): Promise<void> {
    for (const id of snapshotIds(await this.#disk.listAsync(this.#directory))) {
      if (id.offset < offset) await this.#removeIfPresent(snapshotName(id));
    }
  }

  /** Reads a chunk of a snapshot for a FetchSnapshot response. Also returns the total file size. */
  readBytes(id: OffsetAndEpoch, position: number, maxBytes: number): Promise<{ size: number; bytes: Buffer }> {
    return withFile(this.#disk.openAsync(this.#path(snapshotName(id)), 'read'), async (file) => {
      const size = file.size();
      if (position >= size) return { size, bytes: Buffer.alloc(0) };
      return { size, bytes: await file.readAsync(position, Math.min(maxBytes, size - position)) };
    });
  }

  /** Returns the number of bytes already fetched for a snapshot. Deletes the partial files of other snapshots. */
  async openPart(id: OffsetAndEpoch): Promise<number> {
    const wanted = `${snapshotName(id)}.part`;
    for (const name of await this.#disk.listAsync(this.#directory)) {
      if (name.endsWith(`${suffix}.part`) && name !== wanted) await this.#removeIfPresent(name);
    }
    return (await this.#disk.statAsync(this.#path(wanted)))?.size ?? 0;
  }

  writePart(id: OffsetAndEpoch, position: number, bytes: Buffer): Promise<void> {
    const part = this.#path(`${snapshotName(id)}.part`);
    return withFile(this.#disk.openAsync(part, 'write'), (file) => file.writeAsync([bytes], position));
  }

  discardPart(id: OffsetAndEpoch): Promise<void> {
    return this.#removeIfPresent(`${snapshotName(id)}.part`);
  }

  /** Syncs, verifies and renames a fetched snapshot. If it is corrupt, deletes it and throws a SnapshotError. */
  async install(id: OffsetAndEpoch, size: number): Promise<SnapshotContent> {
    const part = this.#path(`${snapshotName(id)}.part`);
    await withFile(this.#disk.openAsync(part, 'write'), async (file) => {
      await file.truncateAsync(size);
      await file.sync();
    });
    let content: SnapshotContent;
    try {
      content = verifySnapshot(await this.#disk.readFileAsync(part), part);
    } catch (error) {
      await this.discardPart(id);
      throw error instanceof SnapshotError ? error : new SnapshotError(`failed to read ${part}: ${String(error)}`);
    }
    await this.#publish(part, id);
    return content;
  }

  async #publish(part: string, id: OffsetAndEpoch): Promise<void> {
    await this.#disk.renameAsync(part, this.#path(snapshotName(id)));
    await this.#disk.syncDirectory(this.#directory);
  }

  async #removeIfPresent(name: string): Promise<void> {
    try {
      await this.#disk.removeAsync(this.#path(name));
    } catch (error) {
      if (!(error instanceof DiskError && error.code === 'ENOENT')) throw error;
    }
  }

  #path(name: string): string {
    return `${this.#directory}/${name}`;
  }
}
