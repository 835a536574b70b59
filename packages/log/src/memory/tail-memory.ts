/**
 * The memory that the tails of all logs are copied into, used again and again. What comes off a socket lives for a
 * moment then, and V8 gets rid of it in passing; kept for seconds it would be old by its reckoning, and every 64 MiB of
 * it would cost a collection of the whole heap. Large appends are kept as they came: copying them costs more than that.
 *
 * Small appends of a log share blocks, which grow with what the log is sent: memory of its own would cost each of them
 * a kilobyte of objects, which V8 copies twice before it takes them for old.
 *
 * A block whose records were given out is used again only if every reader has said that it is done with them. Whoever
 * keeps what was read, or loses it, leaves the block to the garbage collector.
 */
import { Chunks } from '@tidelog/core';

/** Smaller ones share blocks. */
const smallBytes = 4096;
const sharedBytesMin = 1024;
const sharedBytesMax = 65_536;
/** From here on nothing is copied. */
export const largeBytes = 262_144;
/** Sizes from one power of two to the next. */
const sizesPerDoubling = 4;

/** What appends of one log are in, one behind the other. */
export class Block {
  readonly bytes: Chunks;
  /** Where the bytes can be used again. */
  readonly memory: Buffer | undefined;
  /** Memory that is in use for it. */
  readonly heldBytes: number;
  /** What is in it is never written over while the block is in use. */
  usedBytes = 0;
  /** How many appends the tail keeps in it. */
  appends = 0;
  /** Readers that have records of it and have not said that they are done. */
  readers = 0;

  constructor(bytes: Chunks, memory?: Buffer) {
    this.bytes = bytes;
    this.memory = memory;
    this.heldBytes = memory?.length ?? backingBytes(bytes);
  }
}

export class TailMemory {
  readonly #maxFreeBytes: number;
  readonly #free = new Map<number, Buffer[]>();
  #freeBytes = 0;

  constructor(maxFreeBytes: number) {
    this.#maxFreeBytes = maxFreeBytes;
  }

  /**
   * The block that the records are in now, at its end: the log's newest one where they are small and there is room in
   * it, otherwise another. No block of small appends is larger than said.
   */
  keep(records: Chunks, newest?: Block, sharedMaxBytes = sharedBytesMax): Block {
    const size = records.byteLength;
    if (size >= largeBytes) {
      const uncopied = new Block(records);
      uncopied.usedBytes = size;
      return uncopied;
    }
    const isSmall = size < smallBytes;
    const { memory } = newest ?? {};
    if (isSmall && newest !== undefined && memory !== undefined && newest.usedBytes + size <= memory.length) {
      return copyInto(newest, memory, records);
    }
    const shared = Math.max(sharedBytesMin, Math.min(2 * (newest?.usedBytes ?? 0), sharedBytesMax));
    const wanted = blockSizeOf(isSmall && shared <= sharedMaxBytes ? Math.max(size, shared) : size);
    const fresh = this.#take(wanted) ?? Buffer.allocUnsafeSlow(wanted);
    return copyInto(new Block(Chunks.of(fresh), fresh), fresh, records);
  }

  /** The tail needs it no longer. */
  release({ memory, heldBytes, readers }: Block): void {
    if (memory === undefined || readers > 0 || this.#freeBytes + heldBytes > this.#maxFreeBytes) return;
    const free = this.#free.get(heldBytes);
    if (free === undefined) this.#free.set(heldBytes, [memory]);
    else free.push(memory);
    this.#freeBytes += heldBytes;
  }

  /** One of that size, or of up to twice as much. */
  #take(wanted: number): Buffer | undefined {
    for (let size = wanted; size <= 2 * wanted && this.#freeBytes >= size; size = blockSizeOf(size + 1)) {
      const memory = this.#free.get(size)?.pop();
      if (memory === undefined) continue;
      this.#freeBytes -= size;
      return memory;
    }
    return undefined;
  }
}

function copyInto(block: Block, memory: Buffer, records: Chunks): Block {
  for (const piece of records.pieces) {
    memory.set(piece, block.usedBytes);
    block.usedBytes += piece.length;
  }
  return block;
}

/** The buffers that the pieces are in, in full. */
function backingBytes({ pieces }: Chunks): number {
  let bytes = 0;
  for (const buffer of new Set(pieces.map((piece) => piece.buffer))) bytes += buffer.byteLength;
  return bytes;
}

function blockSizeOf(size: number): number {
  const step = 2 ** (31 - Math.clz32(size)) / sizesPerDoubling;
  return Math.ceil(size / step) * step;
}
