/**
 * A forward-only cursor over the buffers that make up a `Chunks` value. Each buffer is called a piece.
 *
 * Because the cursor keeps its position, slicing n batches or records from p pieces costs O(n + p) instead of O(n * p).
 * A peer that sends one byte per packet therefore cannot cause quadratic work.
 */
import { assert, Chunks } from '@tidelog/base';

const nothing = Buffer.alloc(0);

export class PieceCursor {
  readonly #pieces: readonly Buffer[];
  #index = 0;
  #at = 0;
  #left: number;

  constructor(chunks: Chunks, start: number) {
    this.#pieces = chunks.pieces;
    this.#left = chunks.byteLength;
    this.skip(start);
  }

  /** The number of bytes remaining. */
  get left(): number {
    return this.#left;
  }

  /** The current piece, or an empty buffer at the end. */
  get piece(): Buffer {
    return this.#pieces[this.#index] ?? nothing;
  }

  /** The position within the current piece. */
  get at(): number {
    return this.#at;
  }

  skip(length: number): void {
    assert(length >= 0 && length <= this.#left, () => `cannot skip ${length} bytes: ${this.#left} remain`);
    this.#left -= length;
    let at = this.#at + length;
    while (this.#index < this.#pieces.length && at >= this.piece.length) {
      at -= this.piece.length;
      this.#index++;
    }
    this.#at = at;
  }

  /** Returns the next `length` bytes without copying them, and advances the cursor. */
  take(length: number): Chunks {
    const out: Buffer[] = [];
    for (let wanted = length; wanted > 0;) {
      const { piece } = this;
      const end = Math.min(piece.length, this.#at + wanted);
      out.push(this.#at === 0 && end === piece.length ? piece : piece.subarray(this.#at, end));
      wanted -= end - this.#at;
      this.skip(end - this.#at);
    }
    return Chunks.from(out);
  }

  /** Returns up to `length` bytes as one buffer without advancing the cursor. */
  peek(length: number): Buffer {
    const { piece } = this;
    if (this.#at + length <= piece.length) return piece.subarray(this.#at, this.#at + length);
    const out: Buffer[] = [];
    let at = this.#at;
    let wanted = Math.min(length, this.#left);
    for (let index = this.#index; wanted > 0; index++) {
      const part = (this.#pieces[index] as Buffer).subarray(at, at + wanted);
      out.push(part);
      wanted -= part.length;
      at = 0;
    }
    return Buffer.concat(out);
  }
}
