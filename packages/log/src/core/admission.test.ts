import { Chunks, must } from '@tidelog/base';
import {
  BatchHeader,
  batchHeaderLength,
  buildBatch,
  buildEndTxnMarker,
  buildGapBatch,
  ErrorCode,
  readBatchHeader,
  recordsOf,
  verifyCrc,
  type BatchInput,
} from '@tidelog/protocol';
import { describe, expect, test } from 'vitest';
import {
  assign,
  checkClientBatch,
  checkCoordinatorBatch,
  checkReplicated,
  readMarker,
  validateSmallBatch,
  type CheckedBatch,
} from './admission.ts';
import { headerField, minBatchLength } from './batch-layout.ts';
import { defaultLogConfig, type LogConfig } from './log-config.ts';
import type { AppendOptions } from './outcomes.ts';

const options: AppendOptions = { origin: 'client', leaderEpoch: 3, wallNow: 1000 };
const record = { key: null, value: Buffer.from('value'), timestamp: 900 };
const batchOf = (input: Partial<BatchInput> = {}): Buffer => buildBatch({ records: [record], ...input });
const batchAt = (timestamp: number): Buffer => batchOf({ records: [{ ...record, timestamp }] });
const size = batchOf().length;
const errorOf = (outcome: { readonly kind: string; readonly error?: ErrorCode }): ErrorCode =>
  outcome.error ?? ErrorCode.NONE;

function patched(change: (bytes: Buffer) => unknown): Buffer {
  const bytes = batchOf();
  change(bytes);
  return bytes;
}

const wrongCrc = patched((bytes) => bytes.writeUInt32BE(0, headerField.crc));
const wrongMagic = patched((bytes) => bytes.writeInt8(1, headerField.magic));

describe("a client's batch", () => {
  const window = { messageTimestampBeforeMaxMs: 100, messageTimestampAfterMaxMs: 10 };
  const appendTime = { messageTimestampType: 'LogAppendTime' } as const;
  const check = (bytes: Buffer, config: Partial<LogConfig> = {}, more: Partial<AppendOptions> = {}) =>
    checkClientBatch(Chunks.of(bytes), { ...defaultLogConfig, ...config }, { ...options, ...more });

  test.for<readonly [string, Buffer, Partial<LogConfig>, ErrorCode]>([
    ['just fits', batchOf(), { maxMessageBytes: size, segmentBytes: size }, ErrorCode.NONE],
    ['exceeds max.message.bytes', batchOf(), { maxMessageBytes: size - 1 }, ErrorCode.MESSAGE_TOO_LARGE],
    ['exceeds segment.bytes', batchOf(), { segmentBytes: size - 1 }, ErrorCode.RECORD_LIST_TOO_LARGE],
    ['has no header', Buffer.alloc(1), {}, ErrorCode.INVALID_RECORD],
    ['is followed by another', Buffer.concat([batchOf(), batchOf()]), {}, ErrorCode.INVALID_RECORD],
    ['has a wrong CRC', wrongCrc, {}, ErrorCode.CORRUPT_MESSAGE],
    ['is a control batch', batchOf({ isControl: true }), {}, ErrorCode.INVALID_RECORD],
    ['has no key for compaction', batchOf(), { cleanupPolicy: ['compact'] }, ErrorCode.INVALID_RECORD],
    ['has the earliest timestamp', batchAt(900), window, ErrorCode.NONE],
    ['has the latest timestamp', batchAt(1010), window, ErrorCode.NONE],
    ['is too old', batchAt(899), window, ErrorCode.INVALID_TIMESTAMP],
    ['is too new', batchAt(1011), window, ErrorCode.INVALID_TIMESTAMP],
    ["is too old, but gets the broker's time", batchAt(899), { ...window, ...appendTime }, ErrorCode.NONE],
  ])('that %s', ([, bytes, config, error]) => expect(errorOf(check(bytes, config))).toBe(error));

  test.for([
    ['keeps a correct timestamp', batchOf(), {}, 900, -1],
    ['cannot expire before its newest record', batchOf({ maxTimestamp: 1 }), {}, 900, -1],
    ["gets the broker's time", batchOf(), appendTime, 1000, 1000],
    [
      'gets no time if it only skips offsets',
      buildGapBatch({ offsetCount: 2, timestamp: 900 }),
      { ...appendTime, allowsOffsetGaps: true },
      -1,
      -1,
    ],
  ] as const)('%s', ([, bytes, config, maxTimestamp, logAppendTimeMs]) => {
    expect(check(bytes, config)).toMatchObject({ header: { maxTimestamp }, logAppendTimeMs });
    expect(verifyCrc(Chunks.of(bytes), 0, new BatchHeader(bytes, 0))).toBe(true);
  });

  test('keeps its records and its transaction when it is recompressed', () => {
    const producer = { producerId: 7, producerEpoch: 1, baseSequence: 2, isTransactional: true };
    const bytes = batchOf({ ...producer, codec: 'gzip' });
    const errors = must(
      validateSmallBatch(Chunks.of(bytes), new BatchHeader(bytes, 0), { ...options, config: defaultLogConfig }),
    );
    const recompressed = { codec: 'none', payload: batchOf().subarray(batchHeaderLength) } as const;
    const { header, records } = check(bytes, {}, { validated: { ...errors, recompressed } }) as CheckedBatch;
    expect(header).toMatchObject({ ...producer, codec: 'none' });
    expect([...recordsOf(records)]).toMatchObject([record]);
  });

  test('gets its offsets and leader epoch', () => {
    const checked = check(batchOf({ records: [record, record] })) as CheckedBatch;
    expect(assign(checked, { firstOffset: 10, leaderEpoch: 3, marker: undefined }).lastOffset).toBe(11);
    expect(readBatchHeader(checked.records)).toMatchObject({ baseOffset: 10, partitionLeaderEpoch: 3 });
  });
});

test.for([
  ['fits', batchOf(), {}, ErrorCode.NONE],
  ['is too large', batchOf({ records: [record, record] }), {}, ErrorCode.MESSAGE_TOO_LARGE],
  ['is too large, but verbatim', batchOf({ records: [record, record] }), { isVerbatim: true }, ErrorCode.NONE],
  ['is empty', batchOf({ records: [], lastOffset: 0 }), {}, ErrorCode.INVALID_RECORD],
  ['is incomplete', batchOf().subarray(0, -1), {}, ErrorCode.INVALID_RECORD],
  ['has another format', wrongMagic, {}, ErrorCode.INVALID_RECORD],
] as const)("a coordinator's batch that %s", ([, bytes, more, error]) => {
  const config = { ...defaultLogConfig, maxMessageBytes: size };
  expect(errorOf(checkCoordinatorBatch(Chunks.of(bytes), config, { ...options, ...more }))).toBe(error);
});

describe('after a replicated batch, a follower', () => {
  const check = (next: Buffer) => checkReplicated(Chunks.of(batchOf(), next), options, 0);

  test.for([
    ['the next offset', batchOf({ baseOffset: 1, partitionLeaderEpoch: 3 })],
    ['a gap', batchOf({ baseOffset: 5 })],
    ['an empty batch', batchOf({ baseOffset: 1, lastOffset: 1, records: [] })],
  ] as const)('accepts %s', ([, next]) =>
    expect(check(next)).toMatchObject({ batches: [{}, {}], byteLength: size + next.length }),
  );

  test.for([
    ['an incomplete batch', batchOf({ baseOffset: 1 }).subarray(0, -1)],
    ['a later leader epoch', batchOf({ baseOffset: 1, partitionLeaderEpoch: 4 })],
  ] as const)('stops at %s', ([, next]) => expect(check(next)).toMatchObject({ batches: [{}], byteLength: size }));

  test('rejects a repeated offset', () => expect(errorOf(check(batchOf()))).toBe(ErrorCode.OFFSET_OUT_OF_RANGE));

  test.for([
    ['CRC', batchOf({ baseOffset: 1 }).fill(0, headerField.crc, headerField.attributes)],
    ['magic', wrongMagic],
    ['length', patched((bytes) => bytes.writeInt32BE(minBatchLength - 1, headerField.batchLength))],
    ['last offset', patched((bytes) => bytes.writeInt32BE(-1, headerField.lastOffsetDelta))],
    ['base offset', patched((bytes) => bytes.writeBigInt64BE(2n ** 60n))],
  ] as const)('rejects a corrupt %s', ([, next]) => expect(errorOf(check(next))).toBe(ErrorCode.CORRUPT_MESSAGE));
});

describe('a transaction', () => {
  const markerOf = (committed: boolean): Buffer =>
    buildEndTxnMarker({ producerId: 7, producerEpoch: 0, coordinatorEpoch: 4, timestamp: 1, committed });
  const read = (bytes: Buffer) => readMarker(Chunks.of(batchOf(), bytes), size, new BatchHeader(bytes, 0));
  const records = Array.from(recordsOf(Chunks.of(markerOf(true))), ({ key, value }) => ({ key, value, timestamp: 1 }));

  test.for(['commit', 'abort'])('ends with its %s marker', (type) => {
    expect(read(markerOf(type === 'commit'))).toEqual({ type, coordinatorEpoch: 4 });
  });

  test.for([
    ["a client's record that imitates a marker", { records, isTransactional: true }],
    ['a control batch outside of it', { records, isControl: true }],
    ['an emptied marker', { records: [], lastOffset: 0, isControl: true, isTransactional: true }],
  ] as const)('does not end with %s', ([, input]) => expect(read(batchOf(input))).toBeUndefined());
});
