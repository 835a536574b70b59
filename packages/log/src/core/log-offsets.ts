/**
 * Owns the offsets of one log and asserts their order when they change. A violation would lose records or expose
 * uncommitted ones.
 *
 *       start  ≤  localStart ≤ highWatermark  ≤  end  ≤  next
 *
 *   ──────┼───────────┼──────────────┼────────────┼───────┼──▶
 *   deleted  remote only  committed     written     accepted but not yet written
 *
 * Everything below recoveryPoint is synced to disk, and recoveryPoint ≤ end.
 */
import { assert } from '@tidelog/base';

export interface FoundOffsets {
  readonly start: number;
  /** Defaults to `start`. */
  readonly localStart?: number;
  readonly highWatermark: number;
  readonly end: number;
  readonly recoveryPoint: number;
}

export class LogOffsets {
  #start = 0;
  #localStart = 0;
  #highWatermark = 0;
  #end = 0;
  #next = 0;
  #recoveryPoint = 0;
  #bufferedEnd = 0;

  /** The log start offset: the first offset that can be read. */
  get start(): number {
    return this.#start;
  }

  /** The first offset that can be read from disk. The records from `start` up to it are only in remote storage. */
  get localStart(): number {
    return this.#localStart;
  }

  get highWatermark(): number {
    return this.#highWatermark;
  }

  /** The log end offset: the offset after the last written record. */
  get end(): number {
    return this.#end;
  }

  /** The offset after the last accepted record, where the next batch starts. */
  get next(): number {
    return this.#next;
  }

  get recoveryPoint(): number {
    return this.#recoveryPoint;
  }

  /** True if a process crash could lose written records, because they are only in a write buffer. */
  get hasUnsyncedBuffers(): boolean {
    return this.#recoveryPoint < this.#bufferedEnd;
  }

  /** Sets the offsets that startup found in the files and checkpoints. */
  loaded({ start, localStart = start, highWatermark, end, recoveryPoint }: FoundOffsets): void {
    this.#start = start;
    this.#localStart = localStart;
    this.#highWatermark = highWatermark;
    this.#end = end;
    this.#next = end;
    this.#recoveryPoint = recoveryPoint;
    this.#check();
  }

  accepted(next: number): void {
    assert(next >= this.#next, () => `the next offset cannot decrease from ${this.#next} to ${next}`);
    this.#next = next;
  }

  written(end: number): void {
    assert(end >= this.#end, () => `the log end offset cannot decrease from ${this.#end} to ${end}`);
    this.#end = end;
    this.#check();
  }

  /** Records that the latest write went to a write buffer. */
  buffered(): void {
    this.#bufferedEnd = this.#end;
  }

  /** Discards the appends that were accepted but not written. */
  lost(): void {
    this.#next = this.#end;
  }

  synced(offset: number): void {
    this.#recoveryPoint = Math.max(this.#recoveryPoint, offset);
    if (offset >= this.#bufferedEnd) this.#bufferedEnd = 0;
    this.#check();
  }

  /** Lowers the recovery point to at most `offset`, in preparation for a truncation. */
  unsynced(offset: number): void {
    this.#recoveryPoint = Math.min(this.#recoveryPoint, offset);
  }

  committed(offset: number): void {
    assert(
      offset >= this.#highWatermark,
      () => `the high watermark cannot decrease from ${this.#highWatermark} to ${offset}`,
    );
    this.#highWatermark = offset;
    this.#check();
  }

  startMoved(offset: number): void {
    assert(offset >= this.#start, () => `the log start offset cannot decrease from ${this.#start} to ${offset}`);
    this.#start = offset;
    this.localStartMoved(offset);
  }

  /** Extends the log backward, because remote storage has the records from the offset up to the local start. */
  remoteAttached(start: number): void {
    this.#start = Math.min(this.#start, start);
  }

  /** Records that the disk has no records below the offset. */
  localStartMoved(offset: number): void {
    this.#localStart = Math.max(this.#localStart, offset);
    this.#check();
  }

  /** Truncates the log to the offset. After an unclean election, this may lower the high watermark. */
  truncatedTo(offset: number): void {
    this.#end = offset;
    this.#next = offset;
    this.#bufferedEnd = Math.min(this.#bufferedEnd, offset);
    this.#highWatermark = Math.min(this.#highWatermark, offset);
    this.#recoveryPoint = Math.min(this.#recoveryPoint, offset);
    this.#check();
  }

  /** Resets the offsets for an empty log that starts at `offset`. Records from `start` on are in remote storage. */
  restartedAt(offset: number, start: number = offset): void {
    this.#start = start;
    this.#bufferedEnd = 0;
    this.#localStart = offset;
    this.#highWatermark = offset;
    this.#end = offset;
    this.#next = offset;
    this.#recoveryPoint = Math.min(this.#recoveryPoint, offset);
  }

  #check(): void {
    const inOrder =
      this.#start <= this.#localStart &&
      this.#localStart <= this.#highWatermark &&
      this.#highWatermark <= this.#end &&
      this.#end <= this.#next &&
      this.#recoveryPoint <= this.#end;
    assert(inOrder, () => `log offsets are out of order: ${this.#describe()}`);
  }

  #describe(): string {
    const start = `log start offset ${this.#start} (local: ${this.#localStart})`;
    const committed = `${start}, high watermark ${this.#highWatermark}`;
    const tail = `log end offset ${this.#end}, next offset ${this.#next}`;
    return `${committed}, ${tail}, recovery point ${this.#recoveryPoint}`;
  }
}
