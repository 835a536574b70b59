import { assert } from './assert.ts';
import { Chunks } from './chunks.ts';

/** The encoder copies smaller pieces into its own buffer, which is impossible for a region. */
export const minFileRegionBytes = 1024;

/**
 * A range of a file that a socket can send without copying it through the process, like Kafka's `FileRecords`. Its
 * bytes never change. Positions are relative to the start of the region.
 */
export interface FileRegion {
  readonly length: number;
  /** Like `DiskFile.sendTo`. Returns 0 if the bytes must be obtained with `read` instead. */
  sendTo(socketDescriptor: number, position: number, length: number): number;
  /** Reads exactly `length` bytes, or rejects. */
  read(position: number, length: number): Promise<Buffer>;
}

/** One element of a vectored write to a socket. */
export type SocketPiece = Uint8Array | FileRegion;

export function isInMemory(piece: SocketPiece): piece is Uint8Array {
  return ArrayBuffer.isView(piece);
}

/**
 * Wraps a region for use as the records of a response. The encoder passes large pieces to the socket without accessing
 * their bytes. The result supports nothing else: methods that access bytes throw.
 */
export function chunksOfRegion(region: FileRegion): Chunks {
  assert(region.length >= minFileRegionBytes, 'a file region is too small to be encoded');
  return Chunks.of(region as unknown as Buffer);
}
