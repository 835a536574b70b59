import { unpooledCopy } from '@tidelog/base';
import { LruList, type LruNode } from '../core/lru-list.ts';

/** The estimated heap size of a page's objects, so that the pages of tiny indexes count too. */
const overheadBytes = 512;

interface Page extends LruNode<Page> {
  readonly index: object;
  readonly number: number;
  readonly bytes: Buffer;
}

/** An LRU cache of the pages of index files, with one memory budget for all logs. */
export class IndexCache {
  readonly #pages = new Map<object, Map<number, Page>>();
  readonly #order = new LruList<Page>();
  readonly #budgetBytes: number;
  #bytes = 0;

  constructor(budgetBytes: number) {
    this.#budgetBytes = budgetBytes;
  }

  get(index: object, number: number): Buffer | undefined {
    const page = this.#pages.get(index)?.get(number);
    if (page !== undefined) this.#order.touch(page);
    return page?.bytes;
  }

  put(index: object, number: number, content: Buffer): void {
    const pages = this.#pages.get(index) ?? new Map<number, Page>();
    const previous = pages.get(number);
    if (previous !== undefined) this.#remove(previous);
    // The budget counts only the content, so the page must not keep a larger buffer in memory.
    const bytes = content.length < content.buffer.byteLength ? unpooledCopy(content) : content;
    const page: Page = { index, number, bytes, older: undefined, newer: undefined };
    this.#pages.set(index, pages.set(number, page));
    this.#order.touch(page);
    this.#bytes += bytes.length + overheadBytes;
    for (const oldest of this.#order) {
      if (this.#bytes <= this.#budgetBytes) return;
      this.#remove(oldest);
    }
  }

  forget(index: object): void {
    for (const page of this.#pages.get(index)?.values() ?? []) this.#remove(page);
  }

  #remove(page: Page): void {
    const pages = this.#pages.get(page.index);
    pages?.delete(page.number);
    if (pages?.size === 0) this.#pages.delete(page.index);
    this.#order.remove(page);
    this.#bytes -= page.bytes.length + overheadBytes;
  }
}
