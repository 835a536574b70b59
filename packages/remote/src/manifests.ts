/** Reads and writes manifests and their pages through a cache. All methods reject with a BucketError. */
import { assert, BucketError, must, type Bucket } from '@tidelog/base';
import type { EpochStart } from '@tidelog/log';
import { LRUCache } from 'lru-cache';
import { putWithCopy, readEitherCopy } from './format/copies.ts';
import { copySuffix, manifestKey, pageKey, type RemotePartition } from './format/keys.ts';
import {
  manifestFormat,
  pageFormat,
  summarize,
  type Manifest,
  type ManifestPage,
  type PageContent,
} from './format/manifest.ts';
import type { ObjectFormat } from './format/object-format.ts';
import type { RemoteSegment } from './format/segment-format.ts';
import type { Stamp } from './format/stamp.ts';

/** This many leader epochs count as one segment toward the size of the cache. */
const epochsPerCacheEntry = 8;

interface ManifestChange {
  readonly partition: RemotePartition;
  /** The manifest to extend. Without it, the new manifest contains only `append`. */
  readonly base?: Manifest | undefined;
  readonly append?: readonly RemoteSegment[];
  /** The log start offset. Segments that end at or below it are dropped. */
  readonly startOffset?: number;
  readonly epochs: readonly EpochStart[];
  nextStamp(): Stamp;
}

interface ManifestsOptions {
  readonly pageEntries?: number;
  /** The number of entries in each cache. An entry takes about 300 bytes. */
  readonly maxCachedEntries?: number;
}

export class Manifests {
  readonly #bucket: Bucket;
  readonly #pageEntries: number;
  readonly #manifests: LRUCache<string, Manifest>;
  readonly #pages: LRUCache<string, PageContent>;

  constructor(bucket: Bucket, { pageEntries = 1024, maxCachedEntries = 64 * 1024 }: ManifestsOptions = {}) {
    this.#bucket = bucket;
    this.#pageEntries = pageEntries;
    this.#manifests = this.#cacheOf<Manifest>(
      manifestFormat,
      maxCachedEntries,
      ({ pages, segments, epochs }) => pages.length + segments.length + Math.ceil(epochs.length / epochsPerCacheEntry),
    );
    this.#pages = this.#cacheOf<PageContent>(pageFormat, maxCachedEntries, ({ segments }) => segments.length);
  }

  /** Returns the manifest if it is cached. */
  peek(key: string): Manifest | undefined {
    return this.#manifests.get(key);
  }

  load(key: string): Promise<Manifest> {
    return this.#manifests.forceFetch(key);
  }

  /** Returns the segments of a page if it is cached. */
  peekPage(page: ManifestPage): readonly RemoteSegment[] | undefined {
    const content = this.#pages.get(page.key);
    return content && retainedSegments(page, content);
  }

  async segmentsOfPage(page: ManifestPage): Promise<readonly RemoteSegment[]> {
    return retainedSegments(page, await this.#pages.forceFetch(page.key));
  }

  /** Yields the segments that end after `fromOffset`, in order. Pages are loaded as they are reached. */
  async *segments(manifest: Manifest, fromOffset = 0): AsyncGenerator<RemoteSegment> {
    const endsAfter = ({ nextOffset }: { readonly nextOffset: number }): boolean => nextOffset > fromOffset;
    for (const page of manifest.pages.filter(endsAfter)) yield* (await this.segmentsOfPage(page)).filter(endsAfter);
    yield* manifest.segments.filter(endsAfter);
  }

  /** Yields the keys of the manifest, its pages and its segments. */
  async *referencedKeys(manifest: Manifest): AsyncGenerator<string> {
    yield manifest.key;
    for (const page of manifest.pages) yield page.key;
    for await (const segment of this.segments(manifest)) yield segment.key;
  }

  /** Stores a new manifest. It takes effect only when the controller commits a pointer to it. */
  async write(change: ManifestChange): Promise<Manifest> {
    const { partition, base, append = [], startOffset = 0, epochs } = change;
    const pages = await this.#pagesFrom(base?.pages ?? [], startOffset);
    const segments = [...(base?.segments ?? []), ...append].filter(({ nextOffset }) => nextOffset > startOffset);
    assertNoOverlap([...pages, ...segments]);
    while (segments.length >= this.#pageEntries) {
      const full = segments.splice(0, this.#pageEntries);
      const range = must(summarize(full));
      const page = { key: pageKey(partition, range.baseOffset, change.nextStamp()), segments: full };
      await putWithCopy(this.#bucket, page.key, pageFormat.encode(page));
      pages.push({ key: page.key, ...range });
    }
    const key = manifestKey(partition, change.nextStamp());
    const { topicId, partition: index } = partition;
    const manifest = { key, topicId, partition: index, pages, segments, epochs: [...epochs] };
    await putWithCopy(this.#bucket, key, manifestFormat.encode(manifest));
    this.#manifests.set(key, manifest);
    return manifest;
  }

  /** Stores a manifest or page again unless both of its copies are listed with the same size. */
  async repair(manifest: Manifest, sizes: ReadonlyMap<string, number>): Promise<void> {
    for (const { key } of [manifest, ...manifest.pages]) {
      if (sizes.has(key) && sizes.get(key) === sizes.get(key + copySuffix)) continue;
      const body =
        key === manifest.key ? manifestFormat.encode(manifest) : pageFormat.encode(await this.#pages.forceFetch(key));
      await putWithCopy(this.#bucket, key, body);
    }
  }

  async #pagesFrom(pages: readonly ManifestPage[], startOffset: number): Promise<ManifestPage[]> {
    const kept = pages.filter(({ nextOffset }) => nextOffset > startOffset);
    const [first] = kept;
    if (first === undefined || first.baseOffset >= startOffset) return kept;
    const left = (await this.segmentsOfPage(first)).filter(({ nextOffset }) => nextOffset > startOffset);
    return kept.with(0, { key: first.key, ...must(summarize(left)) });
  }

  /** Objects are immutable, so an entry is never stale. Callers share a download, and a failure is not cached. */
  #cacheOf<T extends { readonly key: string }>(
    format: ObjectFormat<T, T>,
    maxCachedEntries: number,
    countEntries: (value: T) => number,
  ): LRUCache<string, T> {
    const cache: LRUCache<string, T> = new LRUCache<string, T>({
      maxSize: maxCachedEntries,
      // The cache would drop a larger object, and its reader would download it again and again.
      sizeCalculation: (value) => Math.min(1 + countEntries(value), maxCachedEntries),
      // The cache can evict a download in flight. That must not fail its callers or discard its result, because a
      // reader needs the object in the cache and would otherwise repeat a slow download indefinitely.
      ignoreFetchAbort: true,
      fetchMethod: async (key, _stale, { signal }) => {
        const value = await this.#download(format, key);
        if (signal.aborted) cache.set(key, value);
        return value;
      },
    });
    return cache;
  }

  /**
   * Downloads and decodes an object. Each object contains its own key, so one that was copied to another key is
   * detected.
   */
  #download<T extends { readonly key: string }>(format: ObjectFormat<T, T>, key: string): Promise<T> {
    return readEitherCopy(this.#bucket, key, (bytes) => {
      const value = format.decode(key, bytes);
      if (value.key !== key) throw new BucketError('corrupt', key, `the object has the content of ${value.key}`);
      return value;
    });
  }
}

function retainedSegments(
  { baseOffset, segmentCount }: ManifestPage,
  { segments }: PageContent,
): readonly RemoteSegment[] {
  return segmentCount === segments.length ? segments : segments.filter((segment) => segment.baseOffset >= baseOffset);
}

function assertNoOverlap(parts: readonly (ManifestPage | RemoteSegment)[]): void {
  let end = 0;
  for (const { key, baseOffset, nextOffset } of parts) {
    assert(baseOffset >= end && nextOffset > baseOffset, () => `${key} is empty or overlaps the offsets below ${end}`);
    end = nextOffset;
  }
}
