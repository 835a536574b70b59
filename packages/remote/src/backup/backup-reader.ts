/** Downloads and verifies the records of a backup. */
import { BucketError, type Bucket, type Chunks } from '@tidelog/core';
import type { MetadataImage, RemotePointer } from '@tidelog/metadata';
import { batchesOf } from '@tidelog/protocol';
import { loadAhead } from '../bucket/load-ahead.ts';
import { parseKey } from '../format/keys.ts';
import { readSegment } from '../format/segment-reader.ts';
import { readTailBatches } from '../format/tail.ts';
import { Manifests } from '../manifests.ts';
import { TailIndex, type TailPiece } from './core/tail-index.ts';
import { planTailReads } from './core/tail-reads.ts';
import { objectFault, readTailHeaders } from './stamped-objects.ts';

export interface DownloadedPiece {
  readonly piece: TailPiece;
  /** The batches that overlap the piece's offsets. */
  readonly batches: Chunks;
}

/** Each download holds at most one tail in memory. */
const concurrentTails = 6;

export class BackupReader {
  readonly bucket: Bucket;
  readonly manifests: Manifests;
  readonly #onDamage: (error: BucketError) => void;

  /** `onDamage` receives each missing or corrupt object. Unless it throws, the reader continues without the object. */
  constructor(bucket: Bucket, onDamage: (error: BucketError) => void) {
    this.bucket = bucket;
    this.manifests = new Manifests(bucket);
    this.#onDamage = onDamage;
  }

  /**
   * Indexes the tails that a restore in progress refers to. The index uses the pointers in the image and ignores those
   * in the tails.
   */
  async indexOfRestore(image: MetadataImage): Promise<TailIndex> {
    const index = new TailIndex(image, { generation: Infinity, offset: 0, counter: 0, writer: '' });
    const tails = (image.remoteRestore?.tails ?? []).flatMap((key) => {
      const parsed = parseKey(key);
      return parsed?.kind === 'tail' ? { key, stamp: parsed.stamp } : [];
    });
    for await (const { tail, header } of readTailHeaders(this.bucket, tails)) {
      if (header instanceof BucketError) this.#onDamage(header);
      else index.add(tail, header);
    }
    return index;
  }

  /** Yields the batches of the segment objects that a pointer refers to. */
  async *segments({ manifest, startOffset, endOffset }: RemotePointer): AsyncGenerator<Chunks> {
    if (startOffset === endOffset) return;
    for await (const segment of this.#untilDamage(this.#segmentsOf(manifest, startOffset))) {
      yield* this.#untilDamage(readSegment(this.bucket, segment, { from: startOffset }));
    }
  }

  /** Yields the pieces of several chains, those of each chain in order. Each array comes from one request. */
  async *tails(chains: Iterable<readonly TailPiece[]>): AsyncGenerator<DownloadedPiece[]> {
    const downloads = loadAhead(planTailReads(chains), concurrentTails, async ({ key, pieces }) => {
      const entries = pieces.map(({ entry }) => entry);
      return { pieces, batchesOfEntry: await readTailBatches(this.bucket, key, entries).catch(objectFault) };
    });
    for await (const { pieces, batchesOfEntry } of downloads) {
      if (batchesOfEntry instanceof BucketError) {
        this.#onDamage(batchesOfEntry);
        continue;
      }
      yield pieces.flatMap((piece) => {
        try {
          return { piece, batches: batchesWithin(batchesOfEntry(piece.entry), piece) };
        } catch (error) {
          this.#onDamage(objectFault(error));
          return [];
        }
      });
    }
  }

  async *#segmentsOf(key: string, from: number): ReturnType<Manifests['segments']> {
    yield* this.manifests.segments(await this.manifests.load(key), from);
  }

  async *#untilDamage<T>(items: AsyncIterable<T>): AsyncGenerator<T> {
    try {
      yield* items;
    } catch (error) {
      this.#onDamage(objectFault(error));
    }
  }
}

function batchesWithin(batches: Chunks, { from, to }: TailPiece): Chunks {
  let start: number | undefined;
  for (const { header, position } of batchesOf(batches)) {
    if (header.baseOffset >= to) return batches.slice(start ?? position, position);
    if (header.nextOffset > from) start ??= position;
  }
  return batches.slice(start ?? batches.byteLength);
}
