import { Chunks, SeededRandom } from '@tidelog/base';
import { buildBatch, maxOffsetsPerBatch, recordsOf, type BatchInput, type RecordInput } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { seal } from './batch-builder.ts';
import { BatchEncoder, type Encoded } from './batch-encoder.ts';
import type { Fetched } from './fetched-batches.ts';

const random = new SeededRandom(1);
const record = (size = 10): RecordInput => ({ key: null, value: random.bytes(size), timestamp: 5, headers: [] });
const at = (position: number, maxBatchBytes = 1_000_000) => ({ position, maxBatchBytes, keepsOffsets: false });

function fetched(...batches: BatchInput[]): Fetched {
  return { records: Chunks.of(Buffer.concat(batches.map(buildBatch))), abortedTransactions: null };
}

function decoded({ batches }: Encoded): RecordInput[] {
  const sealed = batches.map((batch) =>
    Chunks.of(seal(batch, { producerId: 1, producerEpoch: 0, baseSequence: 0 }, 0)),
  );
  const records = sealed.flatMap((bytes) => [...recordsOf(bytes)]);
  return records.map(({ key, value, timestamp, headers }) => ({ key, value, timestamp, headers }));
}

test.each(['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const)(
  'small %s batches are joined without changes',
  (codec) => {
    const header = { key: Buffer.from('a'), value: null };
    const records = [
      { key: Buffer.alloc(0), value: null, timestamp: 1_800_000_000_000, headers: [header, header] },
      { key: random.bytes(200), value: Buffer.alloc(0), timestamp: -1, headers: [] },
      record(20_000),
    ];
    const encoded = new BatchEncoder({}).encode(fetched({ records, codec }, { records, codec, baseOffset: 7 }), at(1));
    expect(encoded).toMatchObject({
      batches: [{ codec }],
      ranges: [
        { offset: 1, count: 2 },
        { offset: 7, count: 3 },
      ],
    });
    expect(decoded(encoded)).toEqual([...records.slice(1), ...records]);
  },
);

test('a record never gets the codec of an earlier record, which its consumer may lack', () => {
  const input = fetched({ records: [record()], codec: 'lz4' }, { records: [record()], baseOffset: 1 });
  expect(new BatchEncoder({}).encode(input, at(0)).batches).toMatchObject([{ codec: 'none', recordCount: 2 }]);
});

test('a large batch passes through without a copy, unless it exceeds the limit', () => {
  const input = fetched({ records: [record(40_000), record(40_000)], codec: 'gzip' });
  const encoder = new BatchEncoder({});
  expect(encoder.encode(input, at(0)).batches[0]?.bytes.buffer).toBe(input.records?.pieces[0]?.buffer);
  expect(encoder.encode(input, at(0, 30_000)).batches).toMatchObject([{ recordCount: 1 }, { recordCount: 1 }]);
});

test('the append time becomes the timestamp of each record', () => {
  const input = fetched({ records: [record(600_000)], timestampType: 'LogAppendTime', maxTimestamp: 99 });
  expect(decoded(new BatchEncoder({}).encode(input, at(0)))[0]?.timestamp).toBe(99);
});

test('headers are added to a large batch too', () => {
  const encoder = new BatchEncoder({ headers: [{ name: 'site', value: 'tromsø' }] });
  const [copy] = decoded(encoder.encode(fetched({ records: [record(600_000)] }), at(0)));
  expect(copy?.headers).toEqual([{ key: Buffer.from('site'), value: Buffer.from('tromsø') }]);
});

test.each([
  [16, 'predates Kafka 0.11'],
  [70, 'is corrupt'],
])('a wrong byte at position %i gets no new checksum', (position, text) => {
  const bytes = buildBatch({ records: [record()] });
  bytes.writeUInt8(bytes.readUInt8(position) ^ 3, position);
  const input = { records: Chunks.of(bytes), abortedTransactions: null };
  expect(() => new BatchEncoder({}).encode(input, at(0))).toThrow(text);
});

test.each([
  { name: 'small gaps', offsets: [3, 4, 9], size: 10, batchCount: 1 },
  { name: 'gaps before batches that pass through', offsets: [3, 4, 9], size: 600_000, batchCount: 5 },
  { name: 'a gap that just fits into a batch', offsets: [0, maxOffsetsPerBatch - 1], size: 10, batchCount: 1 },
  { name: 'a gap that does not fit', offsets: [0, maxOffsetsPerBatch], size: 10, batchCount: 3 },
  { name: 'a gap that takes several rounds', offsets: [0, 2 ** 32 + 5], size: 10, batchCount: 18 },
  { name: 'such a gap before a large batch', offsets: [0, 2 ** 32 + 5], size: 600_000, batchCount: 19 },
])('records keep their offsets across $name', ({ offsets, size, batchCount }) => {
  const found: number[] = [];
  const spans: number[] = [];
  let position = 0;
  while (found.length < offsets.length) {
    const input = fetched(...offsets.map((baseOffset) => ({ baseOffset, records: [record(size)] })));
    const { batches, ranges, last } = new BatchEncoder({}).encode(input, { ...at(position), keepsOffsets: true });
    expect(ranges).toMatchObject([{ offset: position }]);
    expect(ranges[0]?.count).toBeLessThan(2 ** 30);
    for (const batch of batches) {
      const bytes = seal(batch, { producerId: 1, producerEpoch: 0, baseSequence: 0 }, 0);
      for (const { offset } of recordsOf(Chunks.of(bytes))) found.push(position + offset);
      position += batch.offsetCount;
      spans.push(batch.offsetCount);
    }
    expect(last?.nextOffset).toBe(position);
  }
  expect(found).toEqual(offsets);
  expect(spans).toHaveLength(batchCount);
  expect(Math.max(...spans)).toBeLessThanOrEqual(maxOffsetsPerBatch);
});

test.each([
  ['starts before the position', [0, 1], 1, [{ offset: 1, count: 1 }]],
  [
    'has a gap',
    [0, 2],
    0,
    [
      { offset: 0, count: 1 },
      { offset: 2, count: 1 },
    ],
  ],
])('a large batch that %s does not pass through', (_, offsets, position, ranges) => {
  const records = offsets.map((offset) => ({ ...record(), value: Buffer.alloc(300_000), offset }));
  expect(new BatchEncoder({}).encode(fetched({ records }), at(position)).ranges).toEqual(ranges);
});

test('aborted records are skipped, but advance the position', () => {
  const input = fetched({
    records: [record()],
    producerId: 7,
    producerEpoch: 0,
    baseSequence: 0,
    isTransactional: true,
  });
  const encoded = new BatchEncoder({}).encode(
    { ...input, abortedTransactions: [{ producerId: 7, firstOffset: 0 }] },
    at(0),
  );
  expect(encoded).toMatchObject({ batches: [], ranges: [], last: { nextOffset: 1 } });
});

test('a response without a complete batch at the position does not move it', () => {
  for (const records of [null, Chunks.of(Buffer.alloc(16)), fetched({ records: [record()] }).records])
    expect(new BatchEncoder({}).encode({ records, abortedTransactions: null }, at(1))).toEqual({
      batches: [],
      ranges: [],
      last: undefined,
    });
});

test('the records before a corrupt batch do not reach the next partition', () => {
  const encoder = new BatchEncoder({});
  const bytes = Buffer.concat([0, 1].map((baseOffset) => buildBatch({ baseOffset, records: [record()] })));
  bytes[bytes.length - 1] = 0xff;
  expect(() => encoder.encode({ records: Chunks.of(bytes), abortedTransactions: null }, at(0))).toThrow('corrupt');
  const records = [record()];
  expect(decoded(encoder.encode(fetched({ records }), at(0)))).toEqual(records);
});

test.each([true, false])('deleted offsets become a gap only if offsets are kept (%s)', (keepsOffsets) => {
  expect(new BatchEncoder({}).encodeDeleted(9, { ...at(4), keepsOffsets })).toMatchObject({
    batches: keepsOffsets ? [{ offsetCount: 5 }] : [],
    last: { nextOffset: 9, partitionLeaderEpoch: -1 },
  });
});

test('a joined batch has the header that a producer would write', () => {
  const records = [-1, 0, -1].map((timestamp) => ({ ...record(), timestamp }));
  const producer = { producerId: 1, producerEpoch: 0, baseSequence: 0 };
  const { batches } = new BatchEncoder({}).encode(fetched({ records, baseOffset: 7 }), at(7));
  expect(batches.map((batch) => seal(batch, producer, 0))).toEqual([
    buildBatch({ records, ...producer, partitionLeaderEpoch: -1 }),
  ]);
});

test('joined batches stay within the size limit, including their added headers', () => {
  const encoder = new BatchEncoder({ headers: [{ name: 'site', value: 'x'.repeat(100) }] });
  const { batches } = encoder.encode(fetched({ records: [record(100), record(100), record(100)] }), at(0, 700));
  expect(batches.map(({ recordCount }) => recordCount)).toEqual([2, 1]);
});
