/** Compresses and decompresses batch payloads: small ones synchronously, large ones in the thread pool. */
import { Chunks } from '@tidelog/core';
import {
  batchHeaderLength,
  compress,
  compressAsync,
  decompressAsync,
  recordsPayload,
  type BatchHeader,
} from '@tidelog/protocol';
import { maxStoredPayloadBytes, type LogConfig } from '../core/log-config.ts';
import type { SourceBatch } from './source-reader.ts';

/** The largest compressed batch that is decompressed on the event loop. */
const maxSyncDecompressBytes = 16 * 1024;
/** The largest payload that is compressed on the event loop. */
const maxSyncCompressBytes = 64 * 1024;

/** Returns the decompressed records of a batch. Throws or rejects with ProtocolError if decompression fails. */
export function payloadOf({ header, bytes }: SourceBatch, config: LogConfig): Buffer | Promise<Buffer> {
  const maxBytes = maxStoredPayloadBytes(config);
  const { codec } = header;
  if (codec === 'none' || codec === 'unknown' || bytes.length <= maxSyncDecompressBytes) {
    return recordsPayload(Chunks.of(bytes), header, maxBytes);
  }
  return decompressAsync(codec, bytes.subarray(batchHeaderLength), maxBytes);
}

/** Compresses records with the codec of their original batch. */
export function compressPayload(payload: Buffer, { codec }: BatchHeader): Buffer | Promise<Buffer> {
  if (codec === 'none' || codec === 'unknown') return payload;
  return payload.length <= maxSyncCompressBytes ? compress(codec, payload) : compressAsync(codec, payload);
}
