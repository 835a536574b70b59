/** Reusable buffers, grouped into size classes so that finding one takes constant time. */

/** The number of size classes between two powers of two. */
const sizesPerDoubling = 4;

export class BufferPool {
  readonly #maxBytes: number;
  readonly #free = new Map<number, Buffer[]>();
  #freeBytes = 0;

  /** `maxBytes` limits the total size of the free buffers. */
  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /** Returns a free buffer of up to about twice the length, or allocates one. Its content is undefined. */
  acquire(length: number): Buffer {
    const wanted = sizeClassOf(length);
    for (let size = wanted; size <= 2 * wanted && this.#freeBytes >= size; size = sizeClassOf(size + 1)) {
      const buffer = this.#free.get(size)?.pop();
      if (buffer === undefined) continue;
      this.#freeBytes -= size;
      return buffer;
    }
    return Buffer.allocUnsafeSlow(wanted);
  }

  /** Keeps a buffer from `acquire` for reuse, unless the pool is full. The caller must not access it afterward. */
  release(buffer: Buffer): void {
    const { length } = buffer;
    if (this.#freeBytes + length > this.#maxBytes) return;
    const free = this.#free.get(length);
    if (free === undefined) this.#free.set(length, [buffer]);
    else free.push(buffer);
    this.#freeBytes += length;
  }

  clear(): void {
    this.#free.clear();
    this.#freeBytes = 0;
  }
}

function sizeClassOf(size: number): number {
  const step = 2 ** (31 - Math.clz32(size)) / sizesPerDoubling;
  return Math.ceil(size / step) * step;
}
