/**
 * Prefetches data for consumers that read a log sequentially. After a response is sent, the next chunk is read, so that
 * the consumer's next fetch does not wait for the disk.
 *
 * Prefetched chunks are keyed by segment and expected fetch offset. Their total size is limited: the oldest are evicted
 * first, and unclaimed chunks expire after a few seconds.
 *
 * A consumer with several fetches in flight requests the next chunk before the previous one is sent. That chunk is then
 * not prefetched.
 */
import { PeriodicTask, type Millis, type NextRun, type World } from '@tidelog/base';
import type { Segment } from '../segment/segment.ts';

/** How long an unclaimed chunk is kept. */
const expiryMs: Millis = 5000;
const earlyMax = 64;

/** A prefetched chunk of a segment. `position` is the start of a batch. */
export interface AheadRead {
  readonly position: number;
  /** Resolves to undefined if the read failed. The consumer's own read then reports the error. */
  readonly bytes: Promise<FileBytes | undefined>;
}

/** The bytes of a file read, and the pooled buffer that backs them, if any. */
export interface FileBytes {
  readonly bytes: Buffer;
  readonly pooled: Buffer | undefined;
}

export interface AheadOf {
  readonly segment: Segment;
  readonly offset: number;
}

interface Prefetch {
  readonly position: number;
  readonly length: number;
  /** The log at the time of the read. A later truncation invalidates the chunk. */
  readonly view: { readonly isTruncated: boolean };
  readonly read: () => Promise<FileBytes>;
}

interface Waiting extends AheadRead, AheadOf, Omit<Prefetch, 'read'> {
  readonly since: Millis;
}

export class ReadAhead {
  readonly #world: Pick<World, 'clock' | 'timers'>;
  readonly #maxBytes: number;
  /** The prefetched chunks, oldest first. */
  #waiting: Waiting[] = [];
  #bytes = 0;
  /** The most recent reads that found no prefetched chunk, oldest first. */
  readonly #early: AheadOf[] = [];
  readonly #expiry: PeriodicTask;

  constructor(world: Pick<World, 'clock' | 'timers'>, maxBytes: number) {
    this.#world = world;
    this.#expiry = new PeriodicTask(world, { intervalMs: expiryMs, run: () => this.#dropStale() });
    this.#maxBytes = maxBytes;
  }

  /** Removes and returns the chunk that was prefetched for this offset, if it is still valid. */
  take({ segment, offset }: AheadOf): AheadRead | undefined {
    const index = this.#waiting.findIndex((one) => one.segment === segment && one.offset === offset);
    const found = this.#waiting[index];
    if (found === undefined) {
      this.#early.push({ segment, offset });
      if (this.#early.length > earlyMax) this.#early.shift();
      return undefined;
    }
    this.#waiting.splice(index, 1);
    this.#bytes -= found.length;
    return found.view.isTruncated ? undefined : found;
  }

  begin(of: AheadOf, { position, length, view, read }: Prefetch): void {
    if (length > this.#maxBytes || this.#cameEarly(of)) return;
    const bytes = read().catch(() => undefined);
    this.#waiting.push({ ...of, position, length, view, bytes, since: this.#world.clock.monotonic() });
    this.#bytes += length;
    while (this.#bytes > this.#maxBytes) this.#dropOldest();
    this.#expiry.startIfIdle(expiryMs);
  }

  close(): void {
    this.#expiry.stop();
    this.#waiting = [];
    this.#early.length = 0;
    this.#bytes = 0;
  }

  #cameEarly({ segment, offset }: AheadOf): boolean {
    const index = this.#early.findIndex((one) => one.segment === segment && one.offset === offset);
    if (index >= 0) this.#early.splice(index, 1);
    return index >= 0;
  }

  #dropOldest(): void {
    this.#bytes -= this.#waiting.shift()?.length ?? 0;
  }

  #dropStale(): NextRun {
    const staleBefore = this.#world.clock.monotonic() - expiryMs;
    while ((this.#waiting[0]?.since ?? Infinity) <= staleBefore) this.#dropOldest();
    return { delayMs: this.#waiting.length === 0 ? Infinity : expiryMs };
  }
}
