/**
 * Maintains a byte-for-byte copy of an open log in another directory. The written part of a segment never changes, so
 * each pass copies only the new bytes. Any other file is copied again whenever it was written. The cleaner must not
 * work on the log in the meantime.
 */
import { DiskError, type DiskFile } from '@tidelog/base';
import { markerKindOf } from '../core/recovery/markers.ts';
import { epochFileName, parseFileName, partitionMetadataFileName, suffixes } from '../core/segment-names.ts';
import type { LogState } from '../partition/log-state.ts';
import { isMissing, type Segment } from '../segment/segment.ts';

const chunkBytes = 1024 * 1024;

interface CopiedFile {
  /** The segment whose batches the file holds, or undefined for any other file. */
  readonly segment: Segment | undefined;
  bytes: number;
}

interface Differences {
  readonly outdated: ReadonlyMap<string, Segment | undefined>;
  readonly obsolete: readonly string[];
}

/** Called before each file, with 0, and after each chunk. It may delay the copy, or abort it by throwing. */
export type OnCopied = (bytes: number) => Promise<void>;

export class LogCopy {
  readonly #state: LogState;
  readonly #path: string;
  readonly #files = new Map<string, CopiedFile>();
  /** The names of the files that were written since they were copied. */
  readonly #written = new Set<string>();

  /** The directory at `path` must exist. `existing` names the files in it, which are treated as outdated. */
  constructor(state: LogState, path: string, existing: readonly string[]) {
    this.#state = state;
    this.#path = path;
    for (const name of existing) {
      this.#files.set(name, { segment: undefined, bytes: 0 });
      this.#written.add(name);
    }
  }

  /** Must be called for every write to a file other than a segment. */
  onWritten(path: string): void {
    const prefix = `${this.#state.path}/`;
    // The leader epoch file is written under a temporary name and then renamed.
    if (path.startsWith(prefix)) this.#written.add(path.slice(prefix.length).replace(/\.tmp$/, ''));
  }

  /** The size of the batches that have been copied. */
  get sizeInBytes(): number {
    return this.#state.segments.all.reduce((sum, segment) => sum + this.#copiedBytesOf(segment), 0);
  }

  /** The offset up to which the log has been copied. Within a segment, it is estimated from the size. */
  get endOffset(): number {
    const { segments, offsets } = this.#state;
    const segment = segments.all.find((one) => this.#copiedBytesOf(one) < one.writtenBytes);
    if (segment === undefined) return offsets.end;
    const records = segment.indexes.nextOffset - segment.baseOffset;
    return segment.baseOffset + Math.floor((records * this.#copiedBytesOf(segment)) / segment.writtenBytes);
  }

  /** Lists the log's directory. Rejects with DiskError. */
  listSource(): Promise<string[]> {
    const { context, files, path } = this.#state;
    return files.run(() => context.world.disk.listAsync(path));
  }

  /**
   * Returns true if the copy equals the log. `listed` is a result of `listSource` that has just arrived, and the result
   * holds only until the caller yields.
   */
  isComplete(listed: readonly string[]): boolean {
    const { outdated, obsolete } = this.#differences(listed);
    return outdated.size === 0 && obsolete.length === 0 && !this.#state.files.isBusy;
  }

  /** Copies the current differences and syncs them. Rejects with DiskError. */
  async update(onCopied: OnCopied): Promise<void> {
    const { disk } = this.#state.context.world;
    const { outdated, obsolete } = this.#differences(await this.listSource());
    for (const name of obsolete) {
      await disk.removeAsync(`${this.#path}/${name}`);
      this.#files.delete(name);
    }
    const hasNewNames =
      obsolete.length > 0 || [...outdated.keys()].some((name) => this.#files.get(name)?.segment === undefined);
    for (const [name, segment] of outdated) {
      await onCopied(0);
      await this.#copy(name, segment, onCopied);
    }
    if (hasNewNames) await disk.syncDirectory(this.#path);
  }

  #copiedBytesOf(segment: Segment): number {
    const file = this.#files.get(nameOf(segment));
    return file?.segment === segment ? Math.min(file.bytes, segment.writtenBytes) : 0;
  }

  #differences(listed: readonly string[]): Differences {
    const { segments } = this.#state;
    const segmentsByName = new Map(segments.all.map((segment) => [nameOf(segment), segment]));
    const names = new Set(listed.filter((name) => segmentsByName.has(name) || isCompanionFile(name)));
    const outdated = new Map<string, Segment | undefined>();
    for (const name of [...names].sort()) {
      const segment = segmentsByName.get(name);
      const file = this.#files.get(name);
      const isCurrent = segment === undefined ? !this.#written.has(name) : file?.bytes === segment.writtenBytes;
      if (file === undefined || file.segment !== segment || !isCurrent) outdated.set(name, segment);
    }
    return { outdated, obsolete: [...this.#files.keys()].filter((name) => !names.has(name)) };
  }

  async #copy(name: string, segment: Segment | undefined, onCopied: OnCopied): Promise<void> {
    const wasWritten = this.#written.delete(name);
    const source = await this.#openSource(name);
    if (source === undefined) {
      if (wasWritten) this.#written.add(name);
      return;
    }
    try {
      const file = { segment, bytes: segment === undefined ? 0 : this.#copiedBytesOf(segment) };
      const size = segment?.writtenBytes ?? source.size();
      this.#files.set(name, file);
      const target = await this.#state.context.handles.open(`${this.#path}/${name}`, 'write');
      try {
        const buffer = Buffer.allocUnsafe(Math.min(chunkBytes, size - file.bytes));
        while (file.bytes < size) {
          const chunk = await source.readAsync(file.bytes, Math.min(buffer.length, size - file.bytes), buffer);
          if (chunk.length === 0) break;
          await target.writeAsync([chunk], file.bytes);
          file.bytes += chunk.length;
          await onCopied(chunk.length);
        }
        // A file can shrink while it is being copied, but only by a truncation that the segment knows about.
        if (
          segment !== undefined &&
          file.bytes < Math.min(size, segment.writtenBytes) &&
          this.#state.segments.contains(segment)
        ) {
          throw new DiskError('EIO', source.path, 'is shorter than the records that were written to it');
        }
        if (target.size() > file.bytes) await target.truncateAsync(file.bytes);
        await target.sync();
      } finally {
        await target.closeAsync();
      }
    } finally {
      await source.closeAsync();
    }
  }

  /** Returns undefined if the file has been deleted since the directory was listed. */
  async #openSource(name: string): Promise<DiskFile | undefined> {
    const { context, files, path } = this.#state;
    try {
      return await files.run(() => context.handles.open(`${path}/${name}`, 'read'));
    } catch (error) {
      if (isMissing(error)) return undefined;
      throw error;
    }
  }
}

function nameOf({ path }: Segment): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

/** Returns true for the files that belong to a log besides its segments, such as indexes and producer snapshots. */
function isCompanionFile(name: string): boolean {
  if (name === epochFileName || name === partitionMetadataFileName || markerKindOf(name) !== undefined) return true;
  const suffix = parseFileName(name)?.suffix;
  return suffix !== undefined && suffix !== suffixes.log && !suffix.endsWith(suffixes.deleted);
}
