/** Tests the validation of malformed batches that have a valid length and CRC, as a malicious client could send. */
import zlib from 'node:zlib';
import { Chunks, must, runSteps, SeededRandom } from '@tidelog/base';
import { describe, expect, test } from 'vitest';
import { ErrorCode, errorName, ProtocolError } from '../errors.ts';
import { buildBatch, type BatchInput } from './batch-builder.ts';
import { batchHeaderLength, readBatchHeader } from './batch-header.ts';
import { codecId, type Codec } from './compression/codec.ts';
import { compress, decompress, decompressAsync, decompressInSteps } from './compression/compression.ts';
import { buildEndTxnMarker } from './control-records.ts';
import { recordsOf } from './records-of.ts';
import { splitAt, forged, inPieces, randomBatch } from './testing/random-batches.ts';
import { validateClientFrame, validateClientHeader } from './validate-header.ts';
import { validateRecords, validateRecordsInSteps, type RecordErrors } from './validate-records.ts';
import { writeVarint } from './varint.ts';
import { xxhash32 } from './compression/xxhash32.ts';

const record = (text: string) => ({ key: Buffer.from(text), value: Buffer.from('value'), timestamp: 10_000 });
const good = buildBatch({ records: [record('a'), record('b'), record('c')] });
const idempotent: BatchInput = { records: [record('a')], producerId: 5, producerEpoch: 0, baseSequence: 0 };

/** Runs the validation steps in the broker's order and returns the name of the resulting error code. */
function validate(bytes: Buffer, maxMessageBytes = 1 << 20): string {
  const chunks = Chunks.of(bytes);
  const header = must(readBatchHeader(chunks));
  const limits = { available: bytes.length, maxMessageBytes };
  const rejected = validateClientFrame(header, limits) ?? validateClientHeader(header);
  return errorName(rejected?.error ?? check(bytes).error);
}

function check(bytes: Buffer, requireKeys = false): RecordErrors {
  const chunks = Chunks.of(bytes);
  const timestampWindow = { earliest: 5_000, latest: 20_000 };
  return validateRecords(chunks, must(readBatchHeader(chunks)), { requireKeys, timestampWindow, maxBytes: 1 << 20 });
}

/** Builds a batch with one record whose body is the given bytes. */
function handmade(...body: number[]): Buffer {
  const length = Buffer.alloc(5);
  const end = writeVarint(length, 0, body.length);
  return withPayload(Buffer.concat([length.subarray(0, end), Buffer.from(body)]));
}

function withPayload(payload: Buffer, recordCount = 1): Buffer {
  return forged(buildBatch({ records: [record('a')] }), (copy) => {
    copy.writeInt32BE(recordCount, 57);
    copy.writeInt32BE(recordCount - 1, 23);
    return Buffer.concat([copy.subarray(0, batchHeaderLength), payload]);
  });
}

/** Validates `plain` with its records replaced by `compressed`. Validation in steps must have the same result. */
function checkCompressed(plain: Buffer, codec: Codec, compressed: Buffer): RecordErrors {
  const batch = forged(plain, (copy) => {
    copy.writeInt16BE(codecId(codec), 21);
    return Buffer.concat([copy.subarray(0, batchHeaderLength), compressed]);
  });
  const chunks = Chunks.of(batch);
  const header = must(readBatchHeader(chunks));
  const options = { requireKeys: false, maxBytes: 4 << 20 };
  const result = validateRecords(chunks, header, options);
  expect(runSteps(validateRecordsInSteps(chunks, header, options))).toEqual(result);
  return result;
}

const bytesOf = (...parts: (Buffer | string | number[])[]): Buffer =>
  Buffer.concat(parts.map((part) => Buffer.from(part)));

test('the unmodified base batches pass validation', () => {
  expect(validate(good)).toBe('NONE');
  expect(validate(buildBatch(idempotent))).toBe('NONE');
  expect(validate(handmade(0, 0, 0, 1, 1, 0))).toBe('NONE');
});

const set = (bytes: number, at: number, value: number) => (copy: Buffer) => {
  if (bytes === 8) copy.writeBigInt64BE(BigInt(value), at);
  else copy.writeIntBE(value, at, bytes);
};

describe('validation rejects a batch header with', () => {
  test.each([
    ['a nonzero base offset', good, set(8, 0, 1), 'INVALID_RECORD'],
    ['a negative base offset', good, set(8, 0, -1), 'INVALID_RECORD'],
    ['magic 0', good, set(1, 16, 0), 'INVALID_RECORD'],
    ['magic 1', good, set(1, 16, 1), 'INVALID_RECORD'],
    ['magic 3', good, set(1, 16, 3), 'INVALID_RECORD'],
    ['codec 5', good, set(2, 21, 5), 'UNSUPPORTED_COMPRESSION_TYPE'],
    ['codec 7', good, set(2, 21, 7), 'UNSUPPORTED_COMPRESSION_TYPE'],
    ['gzip set on plain records', good, set(2, 21, 1), 'CORRUPT_MESSAGE'],
    ['snappy set on plain records', good, set(2, 21, 2), 'CORRUPT_MESSAGE'],
    ['lz4 set on plain records', good, set(2, 21, 3), 'CORRUPT_MESSAGE'],
    ['zstd set on plain records', good, set(2, 21, 4), 'CORRUPT_MESSAGE'],
    ['LogAppendTime', good, set(2, 21, 0x08), 'INVALID_TIMESTAMP'],
    ['the transactional flag but no producer ID', good, set(2, 21, 0x10), 'INVALID_RECORD'],
    ['the control flag', good, set(2, 21, 0x20), 'INVALID_RECORD'],
    ['the delete horizon flag', good, set(2, 21, 0x40), 'INVALID_RECORD'],
    ['a last offset delta that is too small', good, set(4, 23, 1), 'INVALID_RECORD'],
    ['a last offset delta that is too large', good, set(4, 23, 2 ** 31 - 1), 'INVALID_RECORD'],
    ['a negative last offset delta', good, set(4, 23, -1), 'INVALID_RECORD'],
    ['a base timestamp above 2^53', good, set(8, 27, 2 ** 60), 'INVALID_TIMESTAMP'],
    ['a base timestamp below -2^53', good, set(8, 27, -(2 ** 60)), 'INVALID_TIMESTAMP'],
    ['a base timestamp that is too old', good, set(8, 27, 4_999), 'INVALID_TIMESTAMP'],
    ['a base timestamp that is too new', good, set(8, 27, 20_001), 'INVALID_TIMESTAMP'],
    ['a negative maximum timestamp', good, set(8, 35, -(2 ** 62)), 'INVALID_TIMESTAMP'],
    ['a producer ID but no sequence', buildBatch(idempotent), set(4, 53, -1), 'INVALID_RECORD'],
    ['a producer ID but no epoch', buildBatch(idempotent), set(2, 51, -1), 'INVALID_RECORD'],
    ['a producer ID below -1', good, set(8, 43, -2), 'INVALID_RECORD'],
    ['a producer ID above 2^53', buildBatch(idempotent), set(8, 43, 2 ** 62), 'INVALID_RECORD'],
    ['a record count of 0', good, set(4, 57, 0), 'INVALID_RECORD'],
    ['a record count that is too low', good, set(4, 57, 2), 'INVALID_RECORD'],
    ['a record count that is too high', good, set(4, 57, 4), 'INVALID_RECORD'],
    ['2^31-1 records', good, set(4, 57, 2 ** 31 - 1), 'INVALID_RECORD'],
    ['a negative record count', good, set(4, 57, -1), 'INVALID_RECORD'],
  ] as const)('%s', (_name, from, change, expected) => {
    expect(validate(forged(from, change))).toBe(expected);
  });

  test('a record count and last offset delta that agree but do not match the records', () => {
    for (const count of [1, 2, 4, 2 ** 31 - 1]) {
      const batch = forged(good, (copy) => {
        copy.writeInt32BE(count, 57);
        copy.writeInt32BE(count - 1, 23);
      });
      expect(validate(batch)).toBe('INVALID_RECORD');
    }
  });

  test('an invalid batch length', () => {
    for (const length of [-12, -1, 0, 48, good.length, 2 ** 31 - 1]) {
      const copy = Buffer.from(good);
      copy.writeInt32BE(length, 8);
      expect(validate(copy)).toBe('CORRUPT_MESSAGE');
      expect(errorName(check(copy).error)).toBe('CORRUPT_MESSAGE');
    }
  });

  test('a second batch after it, or a size above max.message.bytes', () => {
    expect(validate(Buffer.concat([good, good]))).toBe('INVALID_RECORD');
    expect(validate(good, good.length)).toBe('NONE');
    expect(validate(good, good.length - 1)).toBe('MESSAGE_TOO_LARGE');
  });

  test('the attributes of a transaction marker, when sent by a client', () => {
    const marker = { producerId: 1, producerEpoch: 0, coordinatorEpoch: 0, committed: true, timestamp: 10_000 };
    expect(validate(buildEndTxnMarker(marker))).toBe('INVALID_RECORD');
  });
});

describe('validation rejects a record with', () => {
  test.each([
    ['a length beyond the end of the batch', withPayload(Buffer.from([0x7e, 0, 0, 0, 1, 1, 0]))],
    ['a length of 2 GiB', withPayload(Buffer.from([0xfe, 0xff, 0xff, 0xff, 0x0f, 0, 0, 0, 1, 1, 0]))],
    ['a negative length', withPayload(Buffer.from([0x01, 0, 0, 0, 1, 1, 0]))],
    ['a six-byte length varint', withPayload(Buffer.from([0x8c, 0x80, 0x80, 0x80, 0x80, 0, 0, 0, 0, 1, 1, 0]))],
    ['a length too small for a record', withPayload(Buffer.from([0x0a, 0, 0, 0, 1, 1]))],
    ['a truncated length varint', withPayload(Buffer.from([0x80]))],
    ['no bytes at all', withPayload(Buffer.alloc(0))],
    ['an extra byte after its headers', handmade(0, 0, 0, 1, 1, 0, 0)],
    ['an eleven-byte timestamp delta', handmade(0, ...Array<number>(10).fill(0x80), 0, 0, 1, 1, 0)],
    ['a six-byte offset delta', handmade(0, 0, 0x80, 0x80, 0x80, 0x80, 0x80, 0, 1, 1, 0)],
    ['a nonzero first offset delta', handmade(0, 0, 2, 1, 1, 0)],
    ['a negative offset delta', handmade(0, 0, 1, 1, 1, 0)],
    ['a key of length -2', handmade(0, 0, 0, 3, 1, 0)],
    ['a key that overruns the record', handmade(0, 0, 0, 0x7e, 1, 0)],
    ['a key of 2 GiB', handmade(0, 0, 0, 0xfe, 0xff, 0xff, 0xff, 0x0f, 1, 0)],
    ['a value of length -2', handmade(0, 0, 0, 1, 3, 0)],
    ['a value that overruns the record', handmade(0, 0, 0, 1, 0x7e, 0)],
    ['a negative header count', handmade(0, 0, 0, 1, 1, 1)],
    ['a billion headers', handmade(0, 0, 0, 1, 1, 0x80, 0xa8, 0xd6, 0xb9, 0x07)],
    ['a null header key', handmade(0, 0, 0, 1, 1, 2, 1, 1)],
    ['a header value of length -2', handmade(0, 0, 0, 1, 1, 2, 0, 3)],
    ['a header that overruns the record', handmade(0, 0, 0, 1, 1, 2, 8, 1)],
    ['fewer headers than declared', handmade(0, 0, 0, 1, 1, 4, 0, 1)],
  ])('%s', (_name, bytes) => {
    expect(validate(bytes)).toBe('INVALID_RECORD');
    expect(check(bytes).recordErrors).toMatchObject([{ batchIndex: 0 }]);
    for (let at = batchHeaderLength; at < bytes.length; at++) {
      const header = must(readBatchHeader(Chunks.of(bytes)));
      const result = validateRecords(splitAt(bytes, at), header, { requireKeys: false, maxBytes: 1 << 20 });
      expect(errorName(result.error)).toBe('INVALID_RECORD');
    }
  });

  test('trailing bytes after it, and reports no record index for them', () => {
    const result = check(withPayload(Buffer.from([0x0c, 0, 0, 0, 1, 1, 0, 0])));
    expect(result).toMatchObject({ error: ErrorCode.INVALID_RECORD, recordErrors: [] });
  });

  test('a timestamp above 2^53', () => {
    const far = handmade(0, 0xfe, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x01, 0, 1, 1, 0);
    expect(validate(far)).toBe('INVALID_TIMESTAMP');
  });
});

test('invalid records are reported by index, and INVALID_TIMESTAMP takes precedence', () => {
  const old = { ...record('x'), timestamp: 4_000 };
  const keyless = { ...record('y'), key: null };
  const both = check(buildBatch({ records: [record('a'), keyless, old, keyless] }), true);
  expect(errorName(both.error)).toBe('INVALID_TIMESTAMP');
  expect(both.recordErrors.map(({ batchIndex }) => batchIndex)).toEqual([1, 2, 3]);
  const keys = check(buildBatch({ records: [record('a'), keyless] }), true);
  expect(errorName(keys.error)).toBe('INVALID_RECORD');
  expect(keys.recordErrors).toMatchObject([{ batchIndex: 1 }]);
  expect(check(buildBatch({ records: [record('a'), keyless] })).error).toBe(ErrorCode.NONE);
});

test('a record without a timestamp passes the timestamp range check', () => {
  const none = { ...record('a'), timestamp: -1 };
  expect(check(buildBatch({ records: [none, none] }))).toMatchObject({ error: ErrorCode.NONE, maxTimestamp: -1 });
});

test('at most 1,000 record errors are reported for a batch', () => {
  const records = Array.from({ length: 5_000 }, () => ({ ...record('a'), key: null }));
  expect(check(buildBatch({ records }), true).recordErrors.length).toBe(1000);
});

test('a mutated batch gets the same validation result however it is chunked, and only ProtocolError', () => {
  const random = new SeededRandom(77);
  let rejected = 0;
  for (let round = 0; round < 4000; round++) {
    const built = buildBatch(randomBatch(random, 6));
    const bytes = forged(built, (copy) => {
      for (let n = random.below(3); n >= 0; n--) copy[21 + random.below(copy.length - 21)] = random.below(256);
    });
    const header = must(readBatchHeader(Chunks.of(bytes)));
    const options = { requireKeys: false, maxBytes: 1 << 20 };
    const result = validateRecords(Chunks.of(bytes), header, options);
    expect(validateRecords(inPieces(bytes, random, 64), header, options)).toEqual(result);
    if (result.error !== ErrorCode.NONE) rejected++;
    try {
      const offsets = [...recordsOf(Chunks.of(bytes))].map(({ offset, headers }) => [offset, headers.length]);
      if (result.error === ErrorCode.NONE) expect(offsets.length).toBe(header.recordCount);
    } catch (error) {
      if (result.error === ErrorCode.NONE || !(error instanceof ProtocolError)) throw error;
    }
  }
  expect(rejected).toBeGreaterThan(500);
});

test('bytes after a zstd frame are rejected because consumers could not read past them', () => {
  const batch = buildBatch({ records: [record('a')], codec: 'zstd' });
  expect(validate(forged(batch, (copy) => Buffer.concat([copy, Buffer.from('no frame')])))).toBe('CORRUPT_MESSAGE');
  expect(validate(batch)).toBe('NONE');
});

describe('a zstd batch must suit both streaming and single-pass decoders', () => {
  const { RAW, RLE, COMPRESSED } = { RAW: 0, RLE: 1, COMPRESSED: 2 };
  const plain = buildBatch({ records: [{ ...record('a'), value: Buffer.alloc(2000, 'x') }] });
  const payload = plain.subarray(batchHeaderLength);
  const block = (content: Buffer, { type = RAW, size = content.length, isLast = false } = {}): Buffer => {
    const header = Buffer.alloc(3);
    header.writeUIntLE((size << 3) | (type << 1) | Number(isLast), 0, 3);
    return Buffer.concat([header, content]);
  };
  const frame = (blocks: Buffer[], { windowLog = 20, contentSize = payload.length } = {}): Buffer => {
    const header = Buffer.from([0x28, 0xb5, 0x2f, 0xfd, 0x80, (windowLog - 10) << 3, 0, 0, 0, 0]);
    header.writeUInt32LE(contentSize, 6);
    return Buffer.concat([header, ...blocks, block(Buffer.alloc(0), { isLast: true })]);
  };
  const whole = [block(payload)];
  const repeated = block(Buffer.from('x'), { type: RLE, size: 1000 });
  const nothing = Buffer.alloc(0);
  const emptyFrame = (windowLog: number): Buffer => frame([], { windowLog, contentSize: 0 });
  const withParameter = (name: number, value: number): Buffer =>
    zlib.zstdCompressSync(payload, { params: { [name]: value } });

  test.for<[string, Buffer, string]>([
    ['a raw block', frame(whole), 'NONE'],
    ['an RLE block', frame([block(payload.subarray(0, 500)), repeated, block(payload.subarray(1500))]), 'NONE'],
    ['a checksum', withParameter(zlib.constants.ZSTD_c_checksumFlag, 1), 'NONE'],
    ['no content size', withParameter(zlib.constants.ZSTD_c_contentSizeFlag, 0), 'NONE'],
    ['the empty frame that node:zlib can append', Buffer.concat([frame(whole), compress('zstd', nothing)]), 'NONE'],
    ['the empty frame that Deno can append', Buffer.concat([frame(whole), emptyFrame(20)]), 'NONE'],
    ['an empty frame with a larger window', Buffer.concat([frame(whole), emptyFrame(21)]), 'INVALID_RECORD'],
    ['an empty compressed block', frame([block(nothing, { type: COMPRESSED }), ...whole]), 'CORRUPT_MESSAGE'],
    ['too many blocks', frame([...Array.from({ length: 5000 }, () => block(nothing)), ...whole]), 'INVALID_RECORD'],
    ['a block that exceeds the window', frame(whole, { windowLog: 10 }), 'CORRUPT_MESSAGE'],
    ['a window of 1 GiB', frame(whole, { windowLog: 30 }), 'CORRUPT_MESSAGE'],
    ['a wrong content size', frame(whole, { contentSize: payload.length + 1 }), 'CORRUPT_MESSAGE'],
    ['a second frame', Buffer.concat([frame([], { contentSize: 0 }), frame(whole)]), 'INVALID_RECORD'],
    ['a skippable frame', Buffer.concat([Buffer.from('502a4d1800000000', 'hex'), frame(whole)]), 'INVALID_RECORD'],
  ])('%s', async ([, compressed, expected]) => {
    expect(errorName(checkCompressed(plain, 'zstd', compressed).error)).toBe(expected);
    if (expected !== 'NONE') return;
    expect(await decompressAsync('zstd', compressed, payload.length)).toEqual(payload);
    expect(zlib.zstdDecompressSync(compressed, { chunkSize: 64 })).toEqual(payload);
  });
});

describe('a gzip batch must be exactly one member', () => {
  const payload = good.subarray(batchHeaderLength);
  const member = zlib.gzipSync(payload);
  const empty = zlib.gzipSync('');
  const headerOf = (flags: number, ...fields: (string | number[])[]): Buffer =>
    bytesOf([0x1f, 0x8b, 8, flags], Buffer.alloc(6), ...fields);
  const withHeader = (header: Buffer): Buffer => bytesOf(header, member.subarray(10));
  const everyField = headerOf(0x1f, [4, 0, 65, 66, 0, 0], 'name\0', 'comment\0');
  const crc = zlib.crc32(everyField);
  const flipped = (at: number): Buffer => Buffer.from(member).fill(member.readUInt8(at) ^ 1, at, at + 1);

  test.for<[string, Buffer]>([
    ['records in two members', bytesOf(zlib.gzipSync(payload.subarray(0, 13)), zlib.gzipSync(payload.subarray(13)))],
    ['an empty first member', bytesOf(empty, member)],
    ['an empty last member', bytesOf(member, empty)],
    ['zero padding', bytesOf(member, [0])],
    ['trailing bytes that repeat the trailer', bytesOf(member, [0], member.subarray(-8))],
  ])('%s: rejected, but readable once stored', async ([, compressed]) => {
    expect(checkCompressed(good, 'gzip', compressed)).toMatchObject({
      error: ErrorCode.INVALID_RECORD,
      detail: 'gzip: a batch must consist of one member, because some consumers read only the first',
    });
    expect(decompress('gzip', compressed, 1000)).toEqual(payload);
    expect(runSteps(decompressInSteps('gzip', Chunks.of(compressed), 1000))).toEqual(payload);
    expect(await decompressAsync('gzip', compressed, 1000)).toEqual(payload);
  });

  test.for<[string, Buffer, string]>([
    ['every optional header field', withHeader(bytesOf(everyField, [crc & 0xff, (crc >> 8) & 0xff])), 'NONE'],
    ['a wrong header checksum', withHeader(bytesOf(everyField, [0, 0])), 'CORRUPT_MESSAGE'],
    ['an unterminated file name', headerOf(8, 'x'.repeat(20)), 'CORRUPT_MESSAGE'],
    ['an extra field that overruns the batch', withHeader(headerOf(6, [0xff, 0xff])), 'CORRUPT_MESSAGE'],
    ['a file name of 511 bytes', withHeader(headerOf(8, 'x'.repeat(511), [0])), 'NONE'],
    ['a file name of 512 bytes', withHeader(headerOf(8, 'x'.repeat(512), [0])), 'INVALID_RECORD'],
    ['a reserved flag', withHeader(headerOf(0x20)), 'CORRUPT_MESSAGE'],
    ['another compression method', flipped(2), 'CORRUPT_MESSAGE'],
    ['a wrong content checksum', flipped(member.length - 8), 'CORRUPT_MESSAGE'],
    ['a wrong content size', flipped(member.length - 4), 'CORRUPT_MESSAGE'],
    ['a truncated trailer', member.subarray(0, -1), 'CORRUPT_MESSAGE'],
  ])('%s', ([, compressed, expected]) => {
    expect(errorName(checkCompressed(good, 'gzip', compressed).error)).toBe(expected);
  });

  test('the checksum covers the output of all steps', () => {
    const plain = buildBatch({ records: [{ ...record('a'), value: Buffer.alloc(5 << 19, 'the tide ') }] });
    const compressed = compress('gzip', plain.subarray(batchHeaderLength), 1);
    expect(checkCompressed(plain, 'gzip', compressed).error).toBe(ErrorCode.NONE);
  });
});

describe('an LZ4 batch must suit liblz4 and the Java consumer', () => {
  /** The only record fills a block of the maximum size, and ends with a run of zeros. */
  const plain = buildBatch({ records: [{ key: null, value: Buffer.alloc(65_525), timestamp: 10_000 }] });
  const payload = plain.subarray(batchHeaderLength);
  const block = (content: Buffer, { isCompressed = true } = {}): Buffer =>
    bytesOf(Buffer.from(Uint32Array.of(content.length + (isCompressed ? 0 : 2 ** 31)).buffer), content);
  const stored = (from: number, to?: number): Buffer => block(payload.subarray(from, to), { isCompressed: false });
  /** Encodes the payload from `from` on as literals, one match of distance 1, and the last literals. */
  const endingWith = (from: number, match: number, lastLiterals: number): Buffer => {
    const literals = payload.subarray(from, -match - lastLiterals);
    const more = literals.length - 15;
    const token = bytesOf([0xf0 | (match - 4)], Buffer.alloc(Math.floor(more / 255), 255), [more % 255]);
    return block(bytesOf(token, literals, [1, 0, lastLiterals << 4], Buffer.alloc(lastLiterals)));
  };
  /** Encodes the whole payload as one block. A long match comes first, so that the block fits its size limit. */
  const fullBlock = (lastMatch: number): Buffer => {
    const more = payload.length - 14 - lastMatch - 5 - 19;
    const longMatch = bytesOf([1, 0], Buffer.alloc(Math.floor(more / 255), 255), [more % 255]);
    return block(bytesOf([0xef], payload.subarray(0, 14), longMatch, [lastMatch - 4, 1, 0, 0x50], Buffer.alloc(5)));
  };

  test.for<[string, Buffer[], string]>([
    ['five last literals', [stored(0, 1000), endingWith(1000, 4, 5)], 'NONE'],
    ['four last literals', [stored(0, 1000), endingWith(1000, 10, 4)], 'INVALID_RECORD'],
    ['a match 12 bytes before the maximum block size', [fullBlock(7)], 'NONE'],
    ['a match 11 bytes before the maximum block size', [fullBlock(6)], 'INVALID_RECORD'],
    ['an empty last block', [stored(0), stored(0, 0)], 'NONE'],
    ['records after an empty stored block', [stored(0, 9), stored(0, 0), stored(9)], 'INVALID_RECORD'],
    ['records after an empty compressed block', [block(bytesOf([0])), stored(0)], 'INVALID_RECORD'],
  ])('%s', ([, blocks, expected]) => {
    const frame = bytesOf([0x04, 0x22, 0x4d, 0x18, 0x60, 0x40, 0x82], ...blocks, Buffer.alloc(4));
    expect(errorName(checkCompressed(plain, 'lz4', frame).error)).toBe(expected);
    expect(runSteps(decompressInSteps('lz4', Chunks.of(frame), payload.length)).equals(payload)).toBe(true);
  });
});

test('linked LZ4 blocks are rejected because the Java consumer cannot read them', () => {
  const batch = buildBatch({ records: [record('a')], codec: 'lz4' });
  const linked = forged(batch, (copy) => {
    const frame = copy.subarray(batchHeaderLength);
    frame[4] = must(frame[4]) & ~0x20;
    frame[6] = (xxhash32(frame, 4, 6) >>> 8) & 0xff;
  });
  expect([...recordsOf(Chunks.of(linked))]).toHaveLength(1);
  expect(validate(linked)).toBe('INVALID_RECORD');
  expect(validate(batch)).toBe('NONE');
});
