/**
 * Reads the batches of a segment for the cleaner, asynchronously and one buffer at a time. An inactive segment must end
 * with a complete batch, so a partial batch is corruption.
 *
 * Every CRC is verified, for two reasons. First, a corrupt record must not cause other records to be dropped. Second,
 * the cleaner's output counts as verified, so neither reads nor the background scrub check it again.
 */
import { Chunks } from '@tidelog/base';
import { readBatchHeader, verifyCrc, type BatchHeader } from '@tidelog/protocol';
import { currentMagic, minBatchLength } from '../core/batch-layout.ts';
import type { Segment } from '../segment/segment.ts';
import { corruptionAt, type CorruptLogError } from '../shared/log-offline-error.ts';

export interface SourceBatch {
  readonly header: BatchHeader;
  /** The complete batch, including its header. */
  readonly bytes: Buffer;
}

export interface SourceRead {
  readonly bufferBytes: number;
  /** The position to start at, which must be the start of a batch. */
  readonly from: number;
  /** Called after every read. It may throw to abort. */
  onRead(bytes: number): Promise<void>;
  /** Called after every batch. It returns a promise if the reader should pause. */
  afterBatch(): Promise<void> | undefined;
  /** Called for every batch. Returning false stops the reading. */
  onBatch(batch: SourceBatch): boolean | Promise<boolean>;
}

/** Returns true if it reached the end of the segment. Throws DiskError or CorruptLogError. */
export async function readBatches(segment: Segment, read: SourceRead): Promise<boolean> {
  const size = segment.writtenBytes;
  let position = read.from;
  let length = read.bufferBytes;
  while (position < size) {
    const start = position;
    const wanted = Math.min(length, size - start);
    const buffer = await segment.read(start, wanted);
    await read.onRead(buffer.length);
    const whole = Chunks.of(buffer);
    let at = 0;
    let needed = 0;
    for (;;) {
      const header = readBatchHeader(whole, at);
      if (header === undefined) break;
      needed = header.sizeInBytes;
      checkHeader(segment, header, start + at);
      if (at + needed > buffer.length) break;
      if (!verifyCrc(whole, at, header)) throw corruptBatch(segment, start + at, 'has an invalid CRC');
      const shouldContinue = read.onBatch({ header, bytes: buffer.subarray(at, at + needed) });
      if (!(shouldContinue === true || shouldContinue === false ? shouldContinue : await shouldContinue)) return false;
      at += needed;
      const pause = read.afterBatch();
      if (pause !== undefined) await pause;
    }
    if (at === 0 && (buffer.length < wanted || start + wanted >= size))
      throw corruptBatch(segment, start, 'is incomplete');
    length = at === 0 ? Math.max(read.bufferBytes, needed, length * 2) : read.bufferBytes;
    position += at;
  }
  return true;
}

function corruptBatch(segment: Segment, position: number, problem: string): CorruptLogError {
  return corruptionAt(segment.path, position, `the batch ${problem}`);
}

function checkHeader(segment: Segment, header: BatchHeader, position: number): void {
  const { magic, batchLength, lastOffsetDelta, baseOffset } = header;
  if (
    magic !== currentMagic ||
    batchLength < minBatchLength ||
    lastOffsetDelta < 0 ||
    baseOffset < segment.baseOffset
  ) {
    throw corruptBatch(segment, position, 'has an invalid header');
  }
}
