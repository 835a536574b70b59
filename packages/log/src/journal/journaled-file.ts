/** A segment file that syncs small appends through the journal. */
import { assert, type DiskFile, type DiskPriority } from '@tidelog/base';
import type { Journal } from './journal.ts';
import { overlapBytes } from './journal-format.ts';

/** More unsynced data is synced in place, so that bulk data is written only once. */
const maxAppendBytes = 128 * 1024;

/** The state that all handles of a segment file share. */
export interface JournaledSegment {
  readonly journal: Journal;
  /** The path relative to the log directory. */
  readonly name: string;
  /**
   * The current run of consecutive writes. The file is durable below `syncedEnd`, which is 0 until the run's first
   * sync. Any other change ends the run, so that the syncs in flight cannot affect the next one.
   */
  run: { syncedEnd: number; writtenEnd: number } | undefined;
  /** The number of changes in flight. A completed rename or removal counts forever, because `name` is then wrong. */
  changes: number;
}

/** Runs an operation that invalidates the segments from `position` on, after removing those bytes from the journal. */
export async function changeSegments(
  segments: readonly JournaledSegment[],
  position: number,
  operation: () => Promise<void>,
): Promise<void> {
  for (const segment of segments) {
    segment.run = undefined;
    segment.changes++;
  }
  try {
    for (const { journal, name } of segments) await journal.release(name, position);
    await operation();
  } finally {
    for (const segment of segments) segment.changes--;
  }
}

/** Prepares a change that cannot wait for the journal. The log never makes one to bytes that it has synced. */
export function endRun(segment: JournaledSegment, position: number): void {
  assert(!segment.journal.holds(segment.name, position), 'cannot change journaled bytes synchronously');
  segment.run = undefined;
}

export class JournaledFile implements DiskFile {
  readonly path: string;
  readonly #file: DiskFile;
  readonly #segment: JournaledSegment;

  constructor(file: DiskFile, segment: JournaledSegment) {
    this.path = file.path;
    this.#file = file;
    this.#segment = segment;
  }

  write(pieces: readonly Uint8Array[], position: number): void {
    this.#file.write(pieces, position);
    this.#onWritten(pieces, position);
  }

  async writeAsync(pieces: readonly Uint8Array[], position: number): Promise<void> {
    await this.#file.writeAsync(pieces, position);
    this.#onWritten(pieces, position);
  }

  #onWritten(pieces: readonly Uint8Array[], position: number): void {
    const segment = this.#segment;
    if (segment.changes > 0) return;
    if (segment.run?.writtenEnd !== position) endRun(segment, position);
    segment.run ??= { syncedEnd: 0, writtenEnd: position };
    for (const piece of pieces) segment.run.writtenEnd += piece.length;
  }

  async sync(): Promise<void> {
    const file = this.#file;
    const { journal, name, run } = this.#segment;
    if (run === undefined) return journal.syncInPlace(file);
    const end = run.writtenEnd;
    const position = run.syncedEnd - overlapBytes;
    const isCurrent = (): boolean => this.#segment.run === run;
    if (position < 0 || end - position > maxAppendBytes) await journal.syncInPlace(file);
    else
      await new Promise<void>((resolve) =>
        journal.enqueue({ file, name, position, length: end - position, isCurrent, resolve }),
      );
    run.syncedEnd = Math.max(run.syncedEnd, end);
  }

  truncate(size: number): void {
    endRun(this.#segment, size);
    this.#file.truncate(size);
  }

  truncateAsync(size: number): Promise<void> {
    return changeSegments([this.#segment], size, () => this.#file.truncateAsync(size));
  }

  readCached(position: number, into: Buffer): boolean {
    return this.#file.readCached?.(position, into) ?? false;
  }

  size(): number {
    return this.#file.size();
  }

  read(position: number, length: number): Buffer {
    return this.#file.read(position, length);
  }

  readAsync(position: number, length: number, into?: Buffer, priority?: DiskPriority): Promise<Buffer> {
    return this.#file.readAsync(position, length, into, priority);
  }

  close(): void {
    this.#file.close();
  }

  closeAsync(): Promise<void> {
    return this.#file.closeAsync();
  }
}
