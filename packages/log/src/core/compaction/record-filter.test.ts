import { Chunks } from '@tidelog/base';
import { BatchHeader, buildBatch, recordsOf, recordsPayload, verifyCrc } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { KeyMap } from './key-map.ts';
import { keptPayload, rebuildBatch } from './rebuild-batch.ts';
import { RecordFilter } from './record-filter.ts';

const hashKey = Buffer.from('0123456789abcdef');

const headerOf = (batch: Buffer): BatchHeader => new BatchHeader(batch, 0);

function mapOf(offsets: Readonly<Record<string, number>>): KeyMap {
  const map = new KeyMap({ baseOffset: 0, expectedKeys: 100, bufferBytes: 4000, loadFactor: 0.9, hashKey });
  for (const [key, offset] of Object.entries(offsets)) {
    map.put(Buffer.from(key), { start: 0, end: key.length, offset });
  }
  return map;
}

const rows: readonly (readonly [string | null, string | null, number])[] = [
  ['a', '1', 100],
  ['b', null, 90],
  [null, '3', 300],
  ['c', '4', 80],
  ['d', '5', 200],
];
const bytesOf = (text: string | null): Buffer | null => (text === null ? null : Buffer.from(text));
const headers = [{ key: 'h', value: null }];
const records = rows.map(([key, value, timestamp]) => ({
  key: bytesOf(key),
  value: bytesOf(value),
  timestamp,
  headers,
}));
const batch = buildBatch({ baseOffset: 10, records, producerId: 3, producerEpoch: 1, baseSequence: 40 });
const header = headerOf(batch);
const filtered = (map: KeyMap, dropTombstones = false): RecordFilter => {
  const filter = new RecordFilter(recordsPayload(Chunks.of(batch), header, 1e6), header, { map, dropTombstones });
  let hasMore = true;
  while (hasMore) hasMore = !filter.run(2);
  return filter;
};
const rebuilt = (filter: RecordFilter, horizon: number | undefined): Buffer => {
  const rebase = horizon === undefined ? undefined : { from: header.baseTimestamp, to: horizon };
  const { kept: recordCount, maxTimestamp } = filter;
  const kept = keptPayload(filter, rebase);
  return rebuildBatch({ head: batch, header, records: kept, recordCount, maxTimestamp, horizon });
};
const offsetsOf = (bytes: Buffer): number[] => [...recordsOf(Chunks.of(bytes))].map(({ offset }) => offset);

test('superseded records and records without a key are removed', () => {
  const map = mapOf({ a: 20, b: 11, c: 13, d: 14 });
  map.latestOffset = 20;
  const filter = filtered(map);
  expect(filter).toMatchObject({ kept: 3, keptTombstones: true, maxTimestamp: 200 });
  expect(offsetsOf(rebuilt(filter, undefined))).toEqual([11, 13, 14]);
  expect(offsetsOf(rebuilt(filtered(map, true), undefined))).toEqual([13, 14]);
});

test('records after the last offset of the key map are retained, with their largest timestamp', () => {
  const bytes = rebuilt(filtered(mapOf({ a: 9 })), undefined);
  expect([offsetsOf(bytes), headerOf(bytes).maxTimestamp]).toEqual([[10, 11, 12, 13, 14], 300]);
});

test('setting a delete horizon preserves record timestamps, offsets and sequences', () => {
  const map = mapOf({ a: 20 });
  map.latestOffset = 12;
  const bytes = rebuilt(filtered(map), 1_700_000_000_000);
  const after = headerOf(bytes);
  expect(verifyCrc(Chunks.of(bytes), 0, after)).toBe(true);
  expect(after).toMatchObject({ baseOffset: 10, lastOffset: 14, baseSequence: 40, lastSequence: 44, recordCount: 3 });
  expect(after).toMatchObject({ hasDeleteHorizon: true, baseTimestamp: 1_700_000_000_000, maxTimestamp: 200 });
  const found = [...recordsOf(Chunks.of(bytes))];
  expect(found.map(({ offset, timestamp }) => `${offset} at ${timestamp}`)).toEqual([
    '11 at 90',
    '13 at 80',
    '14 at 200',
  ]);
  expect(found[1]?.headers[0]?.key.toString()).toBe('h');
});

test('an emptied batch keeps its offsets and its last sequence', () => {
  const kept = { records: Buffer.alloc(0), recordCount: 0, maxTimestamp: 300, horizon: undefined };
  const after = headerOf(rebuildBatch({ head: batch, header, ...kept }));
  expect(after).toMatchObject({ sizeInBytes: 61, baseOffset: 10, lastOffset: 14, lastSequence: 44, recordCount: 0 });
  expect(after).toMatchObject({ baseTimestamp: -1, maxTimestamp: 300, codec: 'none' });
});

test('an empty key is a key, and an empty value is no tombstone', () => {
  const bytes = buildBatch({ records: [{ key: bytesOf(''), value: bytesOf(''), timestamp: 0 }] });
  const payload = recordsPayload(Chunks.of(bytes), headerOf(bytes), 1e6);
  const filter = new RecordFilter(payload, headerOf(bytes), { map: mapOf({ '': 0 }), dropTombstones: true });
  expect([filter.run(1), filter.run(1)]).toEqual([false, true]);
  expect(filter).toMatchObject({ kept: 1, keptTombstones: false, maxTimestamp: 0 });
});

test('a rebuilt batch without a delete horizon keeps its timestamps', () => {
  const bytes = rebuilt(filtered(mapOf({ a: 20 })), undefined);
  expect(headerOf(bytes)).toMatchObject({ hasDeleteHorizon: false, baseTimestamp: 100 });
});

test('an emptied batch loses its codec and horizon, but keeps its transaction and append time', () => {
  const preserved = { isTransactional: true, timestampType: 'LogAppendTime', maxTimestamp: 700 } as const;
  const head = buildBatch({ records, codec: 'gzip', deleteHorizon: 5, ...preserved });
  const kept = { records: Buffer.alloc(0), recordCount: 0, maxTimestamp: 300, horizon: undefined };
  expect(headerOf(rebuildBatch({ head, header: headerOf(head), ...kept }))).toMatchObject({
    ...preserved,
    codec: 'none',
    hasDeleteHorizon: false,
  });
});
