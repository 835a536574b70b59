import { unpooledCopy } from '@tidelog/core';

/** An LRU cache of index file contents, with one memory budget for all logs. */
export class IndexCache {
  /** Least recently used first. */
  readonly #contents = new Map<object, Buffer>();
  readonly #budgetBytes: number;
  #bytes = 0;

  constructor(budgetBytes: number) {
    this.#budgetBytes = budgetBytes;
  }

  get(index: object): Buffer | undefined {
    const content = this.#contents.get(index);
    if (content !== undefined) {
      this.#contents.delete(index);
      this.#contents.set(index, content);
    }
    return content;
  }

  put(index: object, content: Buffer): void {
    this.forget(index);
    // The budget counts only the content, so the entry must not keep a larger buffer in memory.
    this.#contents.set(index, content.length < content.buffer.byteLength ? unpooledCopy(content) : content);
    this.#bytes += content.length;
    for (const [other, bytes] of this.#contents) {
      if (this.#bytes <= this.#budgetBytes || other === index) return;
      this.#contents.delete(other);
      this.#bytes -= bytes.length;
    }
  }

  forget(index: object): void {
    const content = this.#contents.get(index);
    if (content === undefined) return;
    this.#contents.delete(index);
    this.#bytes -= content.length;
  }
}
