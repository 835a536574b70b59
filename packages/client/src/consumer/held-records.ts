/**
 * Measures the memory of records that have left their partition's buffer but are not processed yet. A record keeps its
 * whole fetch response or decompressed batch in memory, so each of those is counted in full, once.
 */
import type { RecordLease } from './partition-buffer.ts';

export class HeldRecords {
  readonly #maxBytes: number;
  readonly #references = new Map<ArrayBufferLike | Buffer, number>();
  #bytes = 0;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /** True if no more records should be taken. One fetch response may exceed the limit. */
  get isFull(): boolean {
    return this.#bytes > this.#maxBytes && this.#references.size > 1;
  }

  /** Adds a lease that has a single record. */
  add(lease: RecordLease): void {
    const memory = allocationOf(lease);
    const references = this.#references.get(memory) ?? 0;
    if (references === 0) this.#bytes += memory.byteLength;
    this.#references.set(memory, references + 1);
  }

  remove(lease: RecordLease): void {
    const memory = allocationOf(lease);
    const references = (this.#references.get(memory) ?? 0) - 1;
    if (references > 0) return void this.#references.set(memory, references);
    this.#references.delete(memory);
    this.#bytes -= memory.byteLength;
  }
}

/**
 * Returns the memory that a record keeps alive. A small buffer is counted by itself, because it shares a slab of Node's
 * pool with unrelated buffers. Counting the slab would make the result depend on all other allocations in the process.
 */
function allocationOf({ records: [{ memory }] }: RecordLease): ArrayBufferLike | Buffer {
  return memory.buffer.byteLength > 2 * Buffer.poolSize ? memory.buffer : memory;
}
