/** Reads the lines of a file as record values, and computes the digest of consumed values in offset order. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';

const newline = 10;

/** Yields the lines of a file, without line endings, in batches of up to `size`. */
export function* lineBatches(path: string, size: number): Generator<Buffer[], void, undefined> {
  const bytes = readFileSync(path);
  let batch: Buffer[] = [];
  for (let at = 0; at < bytes.length;) {
    const end = bytes.indexOf(newline, at);
    batch.push(bytes.subarray(at, end));
    at = end + 1;
    if (batch.length < size) continue;
    yield batch;
    batch = [];
  }
  if (batch.length > 0) yield batch;
}

/** Computes the SHA-256 of record values in offset order, and throws on a gap. */
export class OrderedDigest {
  readonly #hash = createHash('sha256');
  #next = 0;

  get count(): number {
    return this.#next;
  }

  /** Adds a record to the digest. Ignores a record that was already added, because a rebalance can deliver it twice. */
  add(offset: number, value: Buffer | null): void {
    if (offset < this.#next) return;
    if (offset !== this.#next) throw new Error(`received offset ${offset}, expected ${this.#next}`);
    this.#next++;
    this.#hash.update(value ?? '').update('\n');
  }

  end(): string {
    return this.#hash.digest('hex');
  }
}
