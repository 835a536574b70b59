/** Compresses and decompresses batch payloads without blocking the event loop. */
import { Chunks } from '@tidelog/base';
import {
  batchHeaderLength,
  compress,
  compressAsync,
  decompressInSteps,
  isTooLarge,
  recordsPayload,
  type BatchHeader,
} from '@tidelog/protocol';
import { maxStoredPayloadBytes } from '../core/log-config.ts';
import type { CleaningRun } from './cleaning-run.ts';
import type { SourceBatch } from './source-reader.ts';

/** The largest batch that is decompressed in one step, before and after its decompression. */
const maxSyncBatchBytes = 32 * 1024;
const maxSyncPayloadBytes = 1024 * 1024;
/** The largest payload that is compressed on the event loop. */
const maxSyncCompressBytes = 64 * 1024;

/** Returns the decompressed records of a batch. Throws or rejects with ProtocolError if decompression fails. */
export function payloadOf({ header, bytes }: SourceBatch, run: CleaningRun): Buffer | Promise<Buffer> {
  const maxBytes = maxStoredPayloadBytes(run.state.config);
  const batch = Chunks.of(bytes);
  const { codec } = header;
  if (codec === 'none' || codec === 'unknown' || header.recordCount === 0)
    return recordsPayload(batch, header, maxBytes);
  try {
    if (bytes.length <= maxSyncBatchBytes)
      return recordsPayload(batch, header, Math.min(maxBytes, maxSyncPayloadBytes));
  } catch (error) {
    if (!isTooLarge(error)) throw error;
  }
  return run.scheduler.run(decompressInSteps(codec, batch.slice(batchHeaderLength), maxBytes));
}

/** Compresses records with the codec of their original batch. */
export function compressPayload(payload: Buffer, { codec }: BatchHeader): Buffer | Promise<Buffer> {
  if (codec === 'none' || codec === 'unknown') return payload;
  return payload.length <= maxSyncCompressBytes ? compress(codec, payload) : compressAsync(codec, payload);
}

/** Returns the size of the largest payload that the cleaner processes without yielding: an eighth of its I/O buffer. */
export function maxUnslicedBytes({ ioBufferBytes }: { readonly ioBufferBytes: number }): number {
  return ioBufferBytes / 8;
}
