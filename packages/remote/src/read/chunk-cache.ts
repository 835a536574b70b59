/**
 * Holds downloaded chunks within one byte budget, which also covers the downloads in flight.
 *
 * A download is protected from eviction until it has been read to its end, or until no reader has used it for a few
 * seconds. If only protected data is left, further readers queue. Without this rule, many readers would evict each
 * other's chunks before any of them is served.
 */
import type { Clock, Deadline, Deadlines, Millis } from '@tidelog/base';
import type { LoadState } from './pending-loads.ts';

/** Consecutive chunks that share one buffer, and are therefore evicted together. */
export interface Download {
  readonly size: number;
  readonly ids: readonly string[];
  readonly isReadAhead: boolean;
  protectedUntil: Millis;
}

export interface CachedChunk {
  readonly bytes: Buffer;
  readonly download: Download;
}

interface QueuedReservation {
  readonly download: Download;
  readonly state: LoadState;
  resolve(isGranted: boolean): void;
}

/** After this time without a request, the reader is assumed to have left. */
export const readerIdleMs: Millis = 5000;
/** The least that a download counts toward the budget, which limits the number of entries. */
const minChargeBytes = 32 * 1024;

export class ChunkCache {
  readonly capacity: number;
  readonly #clock: Clock;
  readonly #deadlines: Deadlines;
  readonly #chunks = new Map<string, CachedChunk>();
  /** The downloads that count toward the budget, least recently used first. */
  readonly #downloads = new Set<Download>();
  readonly #queue: QueuedReservation[] = [];
  #usedBytes = 0;
  #nextCheck: Deadline | undefined;

  constructor(capacity: number, clock: Clock, deadlines: Deadlines) {
    this.capacity = capacity;
    this.#clock = clock;
    this.#deadlines = deadlines;
  }

  get usedBytes(): number {
    return this.#usedBytes;
  }

  /** Returns a cached chunk and renews its protection. */
  use(id: string): CachedChunk | undefined {
    const chunk = this.#chunks.get(id);
    if (chunk !== undefined) this.#protect(chunk.download);
    return chunk;
  }

  /** Records that a reader has finished a chunk. */
  onConsumed(id: string): void {
    const download = this.#chunks.get(id)?.download;
    if (download?.ids.at(-1) !== id) return;
    download.protectedUntil = -Infinity;
    this.#admitQueued();
  }

  /** Reserves memory for a waiting reader, in FIFO order. Resolves to undefined if the reader has left meanwhile. */
  async reserve(id: string, bytes: number, state: LoadState): Promise<Download | undefined> {
    const download = newDownload([id], bytes, { isReadAhead: false });
    const { promise, resolve } = Promise.withResolvers<boolean>();
    this.#queue.push({ download, state, resolve });
    this.#admitQueued();
    return (await promise) ? download : undefined;
  }

  /** Reserves memory only if no reader is queued and the protected data stays within `share` of the capacity. */
  reserveReadAhead(ids: readonly string[], bytes: number, share: number): Download | undefined {
    const download = newDownload(ids, bytes, { isReadAhead: true });
    const now = this.#clock.monotonic();
    let protectedBytes = download.size;
    for (const { size, protectedUntil } of this.#downloads) if (protectedUntil > now) protectedBytes += size;
    const isSpare = this.#queue.length === 0 && protectedBytes <= this.capacity * share;
    return isSpare && this.#tryAdd(download) ? download : undefined;
  }

  /** Completes a reservation with the intact chunks. If there are none, the memory is released. */
  fill(download: Download, chunks: readonly (Buffer | undefined)[]): void {
    for (const [index, id] of download.ids.entries()) {
      const bytes = chunks[index];
      if (bytes !== undefined) this.#chunks.set(id, { bytes, download });
    }
    if (chunks.some((bytes) => bytes !== undefined)) this.#protect(download);
    else this.#remove(download);
    this.#admitQueued();
  }

  #protect(download: Download): void {
    download.protectedUntil = this.#clock.monotonic() + readerIdleMs;
    this.#downloads.delete(download);
    this.#downloads.add(download);
  }

  #admitQueued(): void {
    for (let first = this.#queue[0]; first !== undefined; first = this.#queue[0]) {
      const isWanted = this.#clock.monotonic() - first.state.requestedAt < readerIdleMs;
      if (isWanted && !this.#tryAdd(first.download)) break;
      this.#queue.shift();
      first.resolve(isWanted);
    }
    if (this.#queue.length === 0 || this.#nextCheck !== undefined) return;
    this.#nextCheck = this.#deadlines.after(readerIdleMs / 10, () => {
      this.#nextCheck = undefined;
      this.#admitQueued();
    });
  }

  /** A batch that is larger than the whole cache is admitted alone. */
  #tryAdd(download: Download): boolean {
    const fits = (): boolean => this.#usedBytes === 0 || this.#usedBytes + download.size <= this.capacity;
    const now = this.#clock.monotonic();
    for (const old of this.#downloads) {
      if (fits()) break;
      if (old.protectedUntil <= now) this.#remove(old);
    }
    if (!fits()) return false;
    this.#downloads.add(download);
    this.#usedBytes += download.size;
    return true;
  }

  #remove(download: Download): void {
    for (const id of download.ids) if (this.#chunks.get(id)?.download === download) this.#chunks.delete(id);
    this.#downloads.delete(download);
    this.#usedBytes -= download.size;
  }
}

function newDownload(ids: readonly string[], bytes: number, { isReadAhead }: Pick<Download, 'isReadAhead'>): Download {
  return { size: Math.max(bytes, minChargeBytes), ids, isReadAhead, protectedUntil: Infinity };
}
