/**
 * Iterates over the record batches in a byte range without copying them. It stops at a partial batch (the end of a
 * Fetch response, or a torn write) or an invalid length. The caller can use `position` to find where it stopped.
 */
import type { Chunks } from '@tidelog/base';
import { BatchHeader, batchHeaderLength } from './batch-header.ts';
import { PieceCursor } from './piece-cursor.ts';

export interface BatchSlice {
  readonly header: BatchHeader;
  /** The position of the batch within the input bytes. */
  readonly position: number;
  readonly bytes: Chunks;
}

export function* batchesOf(bytes: Chunks, start = 0): Generator<BatchSlice, void, undefined> {
  const cursor = new PieceCursor(bytes, start);
  while (cursor.left >= batchHeaderLength) {
    const { piece, at } = cursor;
    const contiguous = at + batchHeaderLength <= piece.length;
    const header = contiguous ? new BatchHeader(piece, at) : new BatchHeader(cursor.peek(batchHeaderLength), 0);
    if (header.sizeInBytes < batchHeaderLength || header.sizeInBytes > cursor.left) return;
    const position = bytes.byteLength - cursor.left;
    yield { header, position, bytes: cursor.take(header.sizeInBytes) };
  }
}
