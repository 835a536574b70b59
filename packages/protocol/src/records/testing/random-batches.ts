/** Test helpers that generate seeded random batches, split them into chunks, and corrupt them. */
import { Chunks, crc32c, type SeededRandom } from '@tidelog/base';
import { type BatchInput, type RecordInput } from '../batch-builder.ts';
import { crcStart } from '../batch-header.ts';

function randomRecord(random: SeededRandom, withKey = random.below(3) > 0): RecordInput {
  const bytes = (maxLength: number): Buffer => random.bytes(random.below(maxLength));
  const headers = Array.from({ length: random.below(8) === 0 ? random.below(4) : 0 }, () => ({
    key: bytes(80),
    value: random.below(3) === 0 ? null : bytes(80),
  }));
  const timestamp = 1_700_000_000_000 + random.below(random.below(2) === 0 ? 100 : 10_000_000) - 1000;
  const long = random.below(40) === 0 ? 20_000 : 150;
  return { key: withKey ? bytes(90) : null, value: random.below(9) === 0 ? null : bytes(long), timestamp, headers };
}

export function randomBatch(random: SeededRandom, maxRecords = 40): BatchInput & { readonly records: RecordInput[] } {
  const records = Array.from({ length: 1 + random.below(maxRecords) }, () => randomRecord(random));
  return { records };
}

/** Copies the bytes into separate chunks of random size, each at most `maxLength` bytes long. */
export function inPieces(bytes: Buffer, random: SeededRandom, maxLength: number): Chunks {
  const pieces: Buffer[] = [];
  for (let at = 0; at < bytes.length;) {
    const length = 1 + random.below(maxLength);
    pieces.push(Buffer.from(bytes.subarray(at, at + length)));
    at += length;
  }
  return Chunks.from(pieces);
}

/** Copies the bytes into two chunks, split at `at`. */
export function splitAt(bytes: Buffer, at: number): Chunks {
  return Chunks.of(Buffer.from(bytes.subarray(0, at)), Buffer.from(bytes.subarray(at)));
}

/** Returns a modified copy of a batch with its length and CRC recomputed. */
export function forged(batch: Buffer, change: (copy: Buffer) => Buffer | void): Buffer {
  const copy = Buffer.from(batch);
  const changed = change(copy) ?? copy;
  if (changed !== copy || changed.readInt32BE(8) === batch.readInt32BE(8)) changed.writeInt32BE(changed.length - 12, 8);
  changed.writeUInt32BE(crc32c(changed.subarray(crcStart)), 17);
  return changed;
}
