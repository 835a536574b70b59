import { Chunks, SeededRandom } from '@tidelog/core';
import { buildBatch, recordsOf, type BatchInput, type RecordInput } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { seal } from './batch-builder.ts';
import { BatchEncoder, type Encoded } from './batch-encoder.ts';
import type { Fetched } from './fetched-batches.ts';

const random = new SeededRandom(1);
const record = (size = 10): RecordInput => ({ key: null, value: random.bytes(size), timestamp: 5, headers: [] });
const at = (position: number, maxBatchBytes = 1_000_000) => ({ position, maxBatchBytes });

function fetched(...batches: BatchInput[]): Fetched {
  return { records: Chunks.of(Buffer.concat(batches.map(buildBatch))), abortedTransactions: null };
}

function decoded({ batches }: Encoded): RecordInput[] {
  const sealed = batches.map((batch) => Chunks.of(seal(batch, { producerId: 1, producerEpoch: 0, baseSequence: 0 })));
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
