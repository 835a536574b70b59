import { assert } from '../assert.ts';

/**
 * A byte sequence stored as a list of buffers ("pieces"), as they were read from a socket or a disk. The hot path never
 * concatenates the buffers, because `slice` shares their memory, and vectored writes and CRC-32C both accept a list.
 *
 *   pieces  [ 64 KiB ][ 64 KiB ][ 12 KiB ]      byteLength = 140 KiB
 *   slice        └──────────────┘
 */
export class Chunks {
  /** The empty byte sequence. */
  static readonly empty: Chunks = new Chunks([], 0);

  /** The buffers that make up the sequence, in order. */
  readonly pieces: readonly Buffer[];
  /** The total length of all pieces in bytes. */
  readonly byteLength: number;

  private constructor(pieces: readonly Buffer[], byteLength: number) {
    this.pieces = pieces;
    this.byteLength = byteLength;
  }

  /** Wraps the given buffers without copying them. */
  static of(...pieces: Buffer[]): Chunks {
    return Chunks.from(pieces);
  }

  /** Wraps an array of buffers without copying it. The caller must not modify the array afterwards. */
  static from(pieces: readonly Buffer[]): Chunks {
    if (pieces.length === 1) return new Chunks(pieces, (pieces[0] as Buffer).length);
    let byteLength = 0;
    for (const piece of pieces) byteLength += piece.length;
    return new Chunks(pieces, byteLength);
  }

  /** Concatenates sequences without copying their bytes. */
  static join(parts: readonly Chunks[]): Chunks {
    if (parts.length === 1) return parts[0] as Chunks;
    return Chunks.from(parts.flatMap((part) => part.pieces));
  }

  /** Returns the bytes in [start, end) without copying them. */
  slice(start: number, end: number = this.byteLength): Chunks {
    assert(
      start >= 0 && start <= end && end <= this.byteLength,
      () => `slice ${start}..${end} is out of bounds for ${this.byteLength} bytes`,
    );
    if (start === 0 && end === this.byteLength) return this;
    if (start === end) return Chunks.empty;
    if (this.pieces.length === 1) return new Chunks([(this.pieces[0] as Buffer).subarray(start, end)], end - start);
    const out: Buffer[] = [];
    let at = 0;
    for (const piece of this.pieces) {
      const from = Math.max(start - at, 0);
      const to = Math.min(end - at, piece.length);
      if (from < to) out.push(from === 0 && to === piece.length ? piece : piece.subarray(from, to));
      at += piece.length;
      if (at >= end) break;
    }
    return new Chunks(out, end - start);
  }

  /** Returns all bytes as one contiguous buffer. Copies them unless there is exactly one piece. */
  toBuffer(): Buffer {
    if (this.pieces.length === 1) return this.pieces[0] as Buffer;
    return Buffer.concat(this.pieces, this.byteLength);
  }

  /** Returns the bytes in [start, start + length) as one buffer. Copies them only if they span several pieces. */
  contiguous(start: number, length: number): Buffer {
    let at = start;
    for (const piece of this.pieces) {
      if (at < piece.length) {
        if (at + length <= piece.length) return piece.subarray(at, at + length);
        return this.slice(start, start + length).toBuffer();
      }
      at -= piece.length;
    }
    assert(length === 0, () => `range ${start}+${length} is out of bounds for ${this.byteLength} bytes`);
    return Buffer.alloc(0);
  }

  /** Overwrites the bytes at `start` in place, across piece boundaries. */
  patch(start: number, bytes: Uint8Array): void {
    let at = start;
    let done = 0;
    for (const piece of this.pieces) {
      if (done === bytes.length) return;
      if (at < piece.length) {
        const n = Math.min(piece.length - at, bytes.length - done);
        piece.set(bytes.subarray(done, done + n), at);
        done += n;
        at = 0;
      } else {
        at -= piece.length;
      }
    }
    assert(done === bytes.length, () => `patch ${start}+${bytes.length} exceeds ${this.byteLength} bytes`);
  }
}
