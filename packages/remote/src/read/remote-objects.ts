/**
 * Synchronous access to the manifests, footers and chunks in a bucket. A method returns the value if it is in memory.
 * Otherwise it starts the download and returns a Miss.
 */
import {
  BucketError,
  must,
  TokenBucket,
  type Bucket,
  type Clock,
  type Deadlines,
  type Millis,
  type World,
} from '@tidelog/base';
import { Semaphore } from '@tidelog/log';
import { LRUCache } from 'lru-cache';
import type { Manifest, ManifestPage } from '../format/manifest.ts';
import type { RemoteSegment, SegmentChunk, SegmentFooter } from '../format/segment-format.ts';
import { countFitting, downloadChunks, maxDownloadBytes, readFooter } from '../format/segment-reader.ts';
import type { Manifests } from '../manifests.ts';
import { ChunkCache, type CachedChunk, type Download } from './chunk-cache.ts';
import { isSkipped, Miss, PendingLoads, type ReadContext } from './pending-loads.ts';

/** What a footer without chunks counts toward `maxFooterEntries`. */
const footerOverheadEntries = 8;
const maxCurrentSegments = 16 * 1024;
/** The part of the cache that one prefetch may fill. */
const maxPrefetchFraction = 1 / 8;

export interface RemoteObjectsOptions {
  readonly world: Pick<World, 'clock'>;
  /** Closing it stops all retries. */
  readonly deadlines: Deadlines;
  readonly bucket: Bucket;
  readonly manifests: Manifests;
  /** remote.fetch.cache.bytes */
  readonly cacheBytes: number;
  /** Returns the current remote.log.manager.fetch.max.bytes.per.second. */
  readonly maxBytesPerSecond: () => number;
}

/** A chunk, with the segment and footer that it belongs to. */
export interface ChunkRef {
  readonly segment: RemoteSegment;
  readonly footer: SegmentFooter;
  readonly chunk: SegmentChunk;
}

/** Selects chunks that end after `from` and contain a timestamp of at least `timestamp`, in objects below `upTo`. */
export interface ChunkFilter {
  readonly from: number;
  readonly upTo: number;
  readonly timestamp?: number;
}

type Bounds = Pick<RemoteSegment, 'baseOffset' | 'nextOffset' | 'maxTimestamp'>;

/** The limit for chunks and, separately, for indexes. Together they leave connections free for uploads. */
const maxConcurrentDownloads = 16;
/** An entry of a footer takes about 70 bytes. */
const maxFooterEntries = 256 * 1024;

export class RemoteObjects {
  readonly cache: ChunkCache;
  readonly #bucket: Bucket;
  readonly #manifests: Manifests;
  readonly #loads: PendingLoads;
  readonly #quota: FetchQuota;
  readonly #indexDownloads = new Semaphore(maxConcurrentDownloads);
  readonly #chunkDownloads = new Semaphore(maxConcurrentDownloads);
  readonly #footers = new LRUCache<string, SegmentFooter>({
    maxSize: maxFooterEntries,
    // The cache would drop a larger footer, and its reader would download it again and again.
    sizeCalculation: ({ chunks, aborted }) =>
      Math.min(footerOverheadEntries + chunks.length + aborted.length, maxFooterEntries),
  });
  /**
   * The segment that was last read through each manifest. A consumer of many long partitions would otherwise need more
   * manifests than their cache holds, and download them again for every chunk.
   */
  readonly #currentSegments = new LRUCache<string, RemoteSegment>({ max: maxCurrentSegments });

  constructor({ world, deadlines, bucket, manifests, cacheBytes, maxBytesPerSecond }: RemoteObjectsOptions) {
    this.cache = new ChunkCache(cacheBytes, world.clock, deadlines);
    this.#bucket = bucket;
    this.#manifests = manifests;
    this.#loads = new PendingLoads(world.clock, deadlines);
    this.#quota = new FetchQuota(world.clock, deadlines, maxBytesPerSecond);
  }

  manifest(context: ReadContext): Manifest | Miss {
    const key = context.log.manifest;
    return this.#manifests.peek(key) ?? this.#loadIndex(key, context, () => this.#manifests.load(key));
  }

  page(page: ManifestPage, context: ReadContext): readonly RemoteSegment[] | Miss {
    const load = (): Promise<unknown> => this.#manifests.segmentsOfPage(page);
    return this.#manifests.peekPage(page) ?? this.#loadIndex(page.key, context, load);
  }

  footer(segment: RemoteSegment, context: ReadContext): SegmentFooter | Miss {
    const load = async (): Promise<void> =>
      void this.#footers.set(segment.key, await readFooter(this.#bucket, segment));
    return this.#footers.get(segment.key) ?? this.#loadIndex(segment.key, context, load);
  }

  /** Yields the matching segments in order. A Miss stands for a page or the manifest. */
  *segments(filter: ChunkFilter, context: ReadContext): Generator<RemoteSegment | Miss> {
    const { upTo, timestamp = -Infinity } = filter;
    let { from } = filter;
    const matches = (part: Bounds): boolean =>
      part.nextOffset > from && part.baseOffset < upTo && part.maxTimestamp >= timestamp;
    const current = this.#currentSegments.get(context.log.manifest);
    if (current !== undefined && current.baseOffset <= from && matches(current)) {
      yield current;
      from = current.nextOffset;
    }
    const manifest = this.manifest(context);
    if (manifest instanceof Miss) {
      if (!isSkipped(manifest, context)) yield manifest;
      return;
    }
    for (const page of manifest.pages) {
      const segments = matches(page) ? this.page(page, context) : [];
      if (isSkipped(segments, context)) continue;
      if (segments instanceof Miss) yield segments;
      else for (const segment of segments) if (matches(segment)) yield segment;
    }
    for (const segment of manifest.segments) if (matches(segment)) yield segment;
  }

  /** Yields the matching chunks in order, across objects. A Miss stands for the chunks whose index is not in memory. */
  *chunks(filter: ChunkFilter, context: ReadContext): Generator<ChunkRef | Miss> {
    const { from, upTo, timestamp = -Infinity } = filter;
    for (const segment of this.segments(filter, context)) {
      if (segment instanceof Miss) {
        yield segment;
        continue;
      }
      const isBeingRead = context.waiter !== undefined && segment.baseOffset <= from;
      if (isBeingRead) this.#currentSegments.set(context.log.manifest, segment);
      const footer = this.footer(segment, context);
      if (footer instanceof Miss) {
        if (!isSkipped(footer, context)) yield footer;
        continue;
      }
      for (const chunk of footer.chunks) {
        if (chunk.nextOffset > from && chunk.maxTimestamp >= timestamp) yield { segment, footer, chunk };
        if (chunk.nextOffset >= upTo) return;
      }
    }
  }

  /** Returns the verified batches of a chunk. A miss downloads only this chunk, which keeps the wait short. */
  content({ segment, chunk }: ChunkRef, context: ReadContext): CachedChunk | Miss {
    const id = idOf(segment, chunk);
    return (
      this.cache.use(id) ??
      this.#loads.request([id], context, async (state) => {
        const download = await this.cache.reserve(id, chunk.size, state);
        if (download !== undefined) await this.#download(segment, [chunk], download);
      })
    );
  }

  onConsumed({ segment, chunk }: ChunkRef): void {
    this.cache.onConsumed(idOf(segment, chunk));
  }

  /**
   * Downloads the chunk together with those that follow it, unless it is cached or in flight. Returns false if that
   * would fill more than `share` of the cache with unread data.
   */
  prefetch({ segment, footer, chunk }: ChunkRef, context: ReadContext, share: number): boolean {
    const isKnown = (id: string): boolean => this.cache.use(id) !== undefined || this.#loads.has(id);
    if (isKnown(idOf(segment, chunk))) return true;
    const rest = footer.chunks.slice(footer.chunks.indexOf(chunk));
    const maxBytes = Math.min(maxDownloadBytes, this.cache.capacity * maxPrefetchFraction);
    const fitting = rest.slice(0, countFitting(rest, maxBytes));
    const known = fitting.findIndex((one) => isKnown(idOf(segment, one)));
    const chunks = known < 0 ? fitting : fitting.slice(0, known);
    const ids = chunks.map((one) => idOf(segment, one));
    const last = must(chunks.at(-1));
    const download = this.cache.reserveReadAhead(ids, last.position + last.size - chunk.position, share);
    if (download !== undefined) this.#loads.request(ids, context, () => this.#download(segment, chunks, download));
    return download !== undefined;
  }

  #loadIndex(key: string, context: ReadContext, load: () => Promise<unknown>): Miss {
    return this.#loads.request([key], context, () => this.#indexDownloads.run(load));
  }

  async #download(segment: RemoteSegment, chunks: readonly SegmentChunk[], download: Download): Promise<void> {
    let results: readonly (Buffer | BucketError)[] = [];
    try {
      await this.#quota.take(chunks.reduce((sum, chunk) => sum + chunk.size, 0));
      results = await this.#chunkDownloads.run(() => downloadChunks(this.#bucket, segment.key, chunks));
    } finally {
      this.cache.fill(
        download,
        results.map((result) => (result instanceof BucketError ? undefined : result)),
      );
    }
    const fault = results.find((result) => result instanceof BucketError);
    if (fault !== undefined) throw fault;
  }
}

function idOf(segment: RemoteSegment, chunk: SegmentChunk): string {
  return `${segment.key}@${chunk.position}`;
}

/** A waiting download checks this often whether the quota has been changed. */
const recheckMs: Millis = 1000;

/** Delays downloads to keep them within remote.log.manager.fetch.max.bytes.per.second. */
class FetchQuota {
  readonly #clock: Clock;
  readonly #deadlines: Deadlines;
  readonly #bytesPerSecond: () => number;
  readonly #order = new Semaphore(1);
  readonly #tokens: TokenBucket;
  /** The quota at which `#tokens` was charged. */
  #rate = Infinity;

  constructor(clock: Clock, deadlines: Deadlines, bytesPerSecond: () => number) {
    this.#clock = clock;
    this.#tokens = new TokenBucket({ burstMs: 0, initialCreditMs: 0 }, clock.monotonic());
    this.#deadlines = deadlines;
    this.#bytesPerSecond = bytesPerSecond;
  }

  /** Resolves when the earlier downloads are within the quota, and charges this one. */
  take(bytes: number): Promise<void> {
    return this.#order.run(async () => {
      for (let delayMs = this.#delayMs(); delayMs >= 1; delayMs = this.#delayMs()) {
        await this.#deadlines.wait(Math.min(delayMs, recheckMs));
      }
      this.#tokens.take(bytes, this.#rate, this.#clock.monotonic());
    });
  }

  #delayMs(): Millis {
    const now = this.#clock.monotonic();
    const rate = this.#bytesPerSecond();
    if (rate > this.#rate) this.#tokens.reset(now);
    this.#rate = rate;
    return this.#tokens.throttleMs(now);
  }
}
