/**
 * Fuzzes record batch decoding. It mutates the records, the compressed bytes and the header, and usually fixes up the
 * CRC afterward. It checks that:
 *
 * - validation gives the same result however the bytes are chunked;
 * - reading throws nothing but ProtocolError;
 * - a valid batch yields as many records as its header declares.
 */
import { Chunks, crc32c, must, type SeededRandom } from '@tidelog/base';
import { ErrorCode, ProtocolError } from '../errors.ts';
import { buildBatch } from '../records/batch-builder.ts';
import { BatchHeader, batchHeaderLength, crcStart, readBatchHeader } from '../records/batch-header.ts';
import { batchesOf } from '../records/batches-of.ts';
import { compress } from '../records/compression/compression.ts';
import { verifyCrc } from '../records/patch-batch.ts';
import { recordsOf } from '../records/records-of.ts';
import { randomBatch } from '../records/testing/random-batches.ts';
import { validateClientFrame, validateClientHeader } from '../records/validate-header.ts';
import { validateRecords } from '../records/validate-records.ts';
import { mutate, scattered } from './mutate.ts';
import type { Outcome } from './fuzz-messages.ts';

const codecs = ['none', 'none', 'none', 'gzip', 'snappy', 'lz4', 'zstd'] as const;
const maxBytes = 1 << 20;

/** Generates one mutated batch, then validates and reads it. Throws if any of the properties above is violated. */
export function fuzzBatch(random: SeededRandom): Outcome {
  const bytes = forge(random);
  const chunks = scattered(bytes, random);
  for (const { header, bytes: slice } of batchesOf(chunks)) verifyCrc(slice, 0, header);
  const header = readBatchHeader(chunks);
  if (header === undefined) return 'rejected';
  validateClientFrame(header, { available: bytes.length, maxMessageBytes: maxBytes });
  validateClientHeader(header);
  const options = { requireKeys: random.below(2) === 0, timestampWindow: { earliest: 0, latest: 2e12 }, maxBytes };
  const result = validateRecords(chunks, header, options);
  const again = validateRecords(Chunks.of(bytes), new BatchHeader(bytes, 0), options);
  if (JSON.stringify(result) !== JSON.stringify(again))
    throw failure(`validation depends on chunking ${JSON.stringify([result, again])}`, bytes);
  const records = read(chunks, bytes);
  if (result.error !== ErrorCode.NONE) return 'rejected';
  if (records !== header.recordCount) throw failure(`passed validation but yielded ${String(records)} records`, bytes);
  return 'accepted';
}

function read(chunks: Chunks, bytes: Buffer): number | undefined {
  try {
    let count = 0;
    for (const record of recordsOf(chunks, undefined, { maxBytes })) {
      count += record.headers.length >= 0 && (record.key?.length ?? 0) + (record.value?.length ?? 0) >= 0 ? 1 : 0;
    }
    return count;
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw failure(String(error), bytes, error);
  }
}

function forge(random: SeededRandom): Buffer {
  const plain = buildBatch({ ...randomBatch(random, 8), producerId: 7, producerEpoch: 0, baseSequence: 0 });
  const codec = must(codecs[random.below(codecs.length)]);
  let payload = plain.subarray(batchHeaderLength);
  if (random.below(2) === 0) payload = mutate(payload, random);
  let compressed = codec === 'none' ? payload : compress(codec, payload);
  if (codec !== 'none' && random.below(3) === 0) compressed = mutate(compressed, random);
  const header = Buffer.from(plain.subarray(0, batchHeaderLength));
  header.writeInt16BE(codecs.indexOf(codec) === 0 ? 0 : codecs.indexOf(codec) - 2, 21);
  let bytes = Buffer.concat([header, compressed]);
  bytes.writeInt32BE(bytes.length - 12, 8);
  if (random.below(3) === 0) bytes = Buffer.concat([mutate(bytes.subarray(0, batchHeaderLength), random), compressed]);
  if (bytes.length > crcStart && random.below(5) > 0) bytes.writeUInt32BE(crc32c(bytes.subarray(crcStart)), 17);
  return bytes;
}

function failure(what: string, bytes: Buffer, cause?: unknown): Error {
  return new Error(`batch ${what}: ${bytes.toString('hex')}`, { cause });
}
