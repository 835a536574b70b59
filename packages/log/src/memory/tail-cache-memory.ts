/**
 * The pooled memory of the tail cache. Appends are copied into it so that their socket buffers can be garbage collected
 * while they are still in V8's young generation. If the socket buffers themselves were cached for seconds, they would
 * be promoted to the old generation, and every 64 MiB would trigger a full garbage collection. Large appends are not
 * copied, because the copy would cost more than those collections.
 *
 * The small appends of a log share memory blocks, and a busier log gets larger blocks. A separate buffer per append
 * would cost a kilobyte of objects, which V8 copies twice before promoting them.
 *
 * A block is reused only if all its readers have released it. Otherwise the garbage collector frees it.
 */
import { Chunks } from '@tidelog/base';
import { BufferPool } from './buffer-pool.ts';

/** Appends below this size share blocks. */
const smallBytes = 4096;
const sharedBytesMin = 1024;
const sharedBytesMax = 65_536;
/** Appends of this size or more are cached without copying. */
export const largeBytes = 262_144;

/** A block of memory that holds consecutive appends of one log. */
export class Block {
  readonly bytes: Chunks;
  /** The reusable buffer, or undefined if the block wraps an append that was not copied. */
  readonly memory: Buffer | undefined;
  /** The amount of memory that the block retains. */
  readonly heldBytes: number;
  /** The number of bytes filled. They are never overwritten while the block is in use. */
  usedBytes = 0;
  /** The number of cached appends in the block. */
  appends = 0;
  /** The number of readers that have not released the block yet. */
  readers = 0;

  constructor(bytes: Chunks, memory?: Buffer) {
    this.bytes = bytes;
    this.memory = memory;
    this.heldBytes = memory?.length ?? backingBytes(bytes);
  }
}

export class TailCacheMemory {
  readonly #pool: BufferPool;

  constructor(maxFreeBytes: number) {
    this.#pool = new BufferPool(maxFreeBytes);
  }

  /**
   * Stores the records at the end of a block and returns that block. Small appends go into the log's newest block if
   * they fit. `sharedMaxBytes` limits the size of a new shared block.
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
    const fresh = this.#pool.acquire(isSmall && shared <= sharedMaxBytes ? Math.max(size, shared) : size);
    return copyInto(new Block(Chunks.of(fresh), fresh), fresh, records);
  }

  /** Returns a block's memory to the pool, unless a reader still holds it or the pool is full. */
  release({ memory, readers }: Block): void {
    if (memory !== undefined && readers === 0) this.#pool.release(memory);
  }
}

function copyInto(block: Block, memory: Buffer, records: Chunks): Block {
  for (const piece of records.pieces) {
    memory.set(piece, block.usedBytes);
    block.usedBytes += piece.length;
  }
  return block;
}

/** Returns the total size of the ArrayBuffers that the given buffers keep alive. */
function backingBytes({ pieces }: Chunks): number {
  let bytes = 0;
  for (const buffer of new Set(pieces.map((piece) => piece.buffer))) bytes += buffer.byteLength;
  return bytes;
}
