/** The state that all handles of a segment file share: which of its bytes are durable, and which are only in memory. */
import { assert, type DiskFile } from '@tidelog/base';
import { overlapBytes } from './journal-format.ts';
import type { Journal, JournalSource } from './journal.ts';
import { WriteBuffer } from './write-buffer.ts';

/** More unsynced data is synced in place, so that bulk data is written only once. */
const maxJournaledBytes = 128 * 1024;

/**
 * A run of consecutive writes. The segment is durable below `syncedEnd`, which is 0 until that is known. Any other
 * change ends the run, so that the syncs in flight cannot affect the next one.
 */
export interface Run {
  syncedEnd: number;
  writtenEnd: number;
}

export class JournaledSegment implements JournalSource {
  readonly journal: Journal;
  /** The path relative to the log directory. */
  readonly name: string;
  readonly buffer: WriteBuffer;
  #run: Run | undefined;
  /** The number of changes in flight. A completed rename or removal counts forever, because `name` is then wrong. */
  #changes = 0;
  /** The latest asynchronous operation on the buffer or the reserved space, while it is in flight. */
  #lastOperation: Promise<unknown> | undefined;

  constructor(journal: Journal, name: string) {
    this.journal = journal;
    this.name = name;
    this.buffer = new WriteBuffer(journal.bufferBudget);
  }

  get run(): Run | undefined {
    return this.#run;
  }

  /** The current run, if the journal can take its unsynced bytes. */
  get journalableRun(): Run | undefined {
    const run = this.#run;
    if (run === undefined || run.syncedEnd < overlapBytes) return undefined;
    return run.writtenEnd - run.syncedEnd + overlapBytes <= maxJournaledBytes ? run : undefined;
  }

  /** Records that the file has this size and is durable, so that even its first append can use the journal. */
  onDurable(size: number): void {
    if (this.#changes === 0) this.#run = { syncedEnd: size, writtenEnd: size };
  }

  /**
   * Buffers an append, or returns false if the caller must write it. Only a segment that is already in the journal is
   * busy enough to reserve space. Throws DiskError.
   */
  tryBuffer(file: DiskFile, pieces: readonly Uint8Array[], position: number): boolean {
    const run = this.#run;
    if (run?.writtenEnd !== position || (this.buffer.end === 0 && !this.journal.holds(this))) return false;
    const length = lengthOf(pieces);
    if (!this.buffer.append(file, pieces, length, position)) return false;
    run.writtenEnd += length;
    return true;
  }

  onWritten(pieces: readonly Uint8Array[], position: number): void {
    if (this.#changes > 0) return;
    if (this.#run?.writtenEnd !== position) this.endRun(position);
    this.#run ??= { syncedEnd: 0, writtenEnd: position };
    this.#run.writtenEnd += lengthOf(pieces);
  }

  /** Prepares a change that cannot wait for the journal. The log never makes one to bytes that it has synced. */
  endRun(position: number): void {
    assert(!this.journal.holds(this, position), 'cannot change journaled bytes synchronously');
    assert(this.buffer.end === 0, 'cannot change a segment with buffered bytes synchronously');
    this.#run = undefined;
    this.buffer.onUnreserved();
  }

  onUnlinked(): void {
    this.#changes++;
  }

  /** Resolves when the file has the bytes that were buffered before the call. Rejects with DiskError. */
  flush(file: DiskFile): Promise<void> {
    return this.#inOrder(() => this.buffer.flushAsync(file));
  }

  /** See `SegmentFile.seal`. The next sync is in place, so a sealed segment does not depend on the journal. */
  seal(file: DiskFile): Promise<void> {
    this.#run = undefined;
    return this.#inOrder(async () => {
      await this.buffer.flushAsync(file);
      if (this.#changes > 0) return;
      // An earlier process may have reserved space too.
      this.buffer.onUnreserved();
      await file.unreserve?.();
    });
  }

  /** Runs an operation that invalidates the segments from `position` on, once the journal has released those bytes. */
  static async change(
    segments: readonly JournaledSegment[],
    position: number,
    operation: () => Promise<void>,
  ): Promise<void> {
    for (const segment of segments) {
      segment.#run = undefined;
      segment.#changes++;
      segment.buffer.onUnreserved();
    }
    try {
      for (const segment of segments) {
        if (segment.buffer.end > 0 || segment.#lastOperation !== undefined) await segment.#emptyBuffer();
        await segment.journal.release(segment, position);
      }
      await operation();
    } finally {
      for (const segment of segments) segment.#changes--;
    }
  }

  #emptyBuffer(): Promise<void> {
    return this.#inOrder(async () => {
      if (this.buffer.end > 0) await this.journal.useSegment(this, (file) => this.buffer.flushAsync(file));
      // Bytes remain only if an operator has removed the file.
      this.buffer.discard();
    });
  }

  /** A write that is still in flight could otherwise undo a truncation. */
  #inOrder(operation: () => Promise<void>): Promise<void> {
    const result = this.#lastOperation?.then(operation) ?? operation();
    const onEnded = (): void => {
      if (this.#lastOperation === ended) this.#lastOperation = undefined;
    };
    const ended = result.then(onEnded, onEnded);
    this.#lastOperation = ended;
    return result;
  }
}

function lengthOf(pieces: readonly Uint8Array[]): number {
  let length = 0;
  for (const piece of pieces) length += piece.length;
  return length;
}
