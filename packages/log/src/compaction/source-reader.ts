/**
 * Reads the batches of a segment that is cleaned, a buffer at a time off the loop, and hands them out one after the
 * other. What is no whole batch is damage: a segment that takes no more batches ends with one.
 *
 * Every checksum is verified. Nothing may be dropped for the sake of a damaged record, and what the cleaner writes
 * counts as sound: neither readers nor the scrub would look at it again.
 */
import { Chunks } from '@tidelog/core';
import { readBatchHeader, verifyCrc, type BatchHeader } from '@tidelog/protocol';
import { corruptionAt, type CorruptLogError } from '../partition/log-damage.ts';
import type { Segment } from '../segment/segment.ts';

export interface SourceBatch {
  readonly header: BatchHeader;
  /** The whole batch. */
  readonly bytes: Buffer;
}

export interface SourceRead {
  readonly bufferBytes: number;
  /** A position that a batch begins at. */
  readonly from: number;
  /** After every read; throws to end it all. */
  onRead(bytes: number): Promise<void>;
  /** After every batch: a promise to wait for where a pause is due. */
  afterBatch(): Promise<void> | undefined;
  /** False ends the reading. */
  onBatch(batch: SourceBatch): boolean | Promise<boolean>;
}

/** Answers whether it came to the end of the segment. Throws DiskError, and DamagedBatchError. */
export async function readBatches(segment: Segment, read: SourceRead): Promise<boolean> {
  const size = segment.writtenBytes;
  let position = read.from;
  let length = read.bufferBytes;
  while (position < size) {
    const start = position;
    const wanted = Math.min(length, size - start);
    const buffer = await segment.use('read', (file) => file.readAsync(start, wanted));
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
      if (!verifyCrc(whole, at, header)) throw corruptBatch(segment, start + at, 'has a wrong checksum');
      const shouldContinue = read.onBatch({ header, bytes: buffer.subarray(at, at + needed) });
      if (!(shouldContinue === true || shouldContinue === false ? shouldContinue : await shouldContinue)) return false;
      at += needed;
      const pause = read.afterBatch();
      if (pause !== undefined) await pause;
    }
    if (at === 0 && (buffer.length < wanted || start + wanted >= size))
      throw corruptBatch(segment, start, 'is cut off');
    length = at === 0 ? Math.max(read.bufferBytes, needed, length * 2) : read.bufferBytes;
    position += at;
  }
  return true;
}

function corruptBatch(segment: Segment, position: number, problem: string): CorruptLogError {
  return corruptionAt(segment.path, position, `the batch there ${problem}`);
}

function checkHeader(segment: Segment, header: BatchHeader, position: number): void {
  const { magic, batchLength, lastOffsetDelta, baseOffset } = header;
  if (magic !== 2 || batchLength < 49 || lastOffsetDelta < 0 || baseOffset < segment.baseOffset) {
    throw corruptBatch(segment, position, 'has a header that none can have');
  }
}
