import { Chunks } from '@tidelog/base';
import { batchHeaderLength, buildBatch, compress, readBatchHeader, recordsOf } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { Batch, maxSizeOf, type Bytes, type RecordParts } from './batch.ts';

const record: RecordParts = { key: null, value: 'v'.repeat(200), headers: [], timestamp: 5 };
const bufferOf = (bytes: Bytes): Buffer | null => (bytes === null ? null : Buffer.from(bytes));

test.each<[string, Bytes]>([
  ['null', null],
  ['an empty string', ''],
  ['short ASCII', 'abc'],
  ['short UTF-8', 'grün'],
  ['a string that outgrows the buffer', 'x'.repeat(3000)],
  ['bytes', Uint8Array.of(0, 255)],
])('%s is encoded as the protocol package encodes it', (_, content) => {
  const records: RecordParts[] = [
    { key: content, value: null, headers: [], timestamp: 1000 },
    { key: null, value: content, headers: [], timestamp: 9000 },
    { key: null, value: null, headers: [['größe', content]], timestamp: 500 },
  ];
  const batch = new Batch(0);
  for (const one of records) {
    const before = batch.byteLength;
    batch.append(one, Infinity);
    expect(batch.byteLength - before).toBeLessThanOrEqual(maxSizeOf(one));
  }
  const expected = records.map(({ key, value, headers, timestamp }) => ({
    key: bufferOf(key),
    value: bufferOf(value),
    timestamp,
    headers: headers.map(([name, bytes]) => ({ key: Buffer.from(name), value: bufferOf(bytes) })),
  }));
  expect(batch.toBytes(false).toString('hex')).toBe(
    buildBatch({ records: expected, partitionLeaderEpoch: -1 }).toString('hex'),
  );
});

test('a retry has the current producer ID, epoch and sequence number in its header', () => {
  const batch = new Batch(0);
  batch.append(record, Infinity);
  batch.toBytes(true);
  batch.identity = { producerId: 7, epoch: 2 };
  batch.sequence = 40;
  expect(readBatchHeader(Chunks.of(batch.toBytes(true)))).toMatchObject({
    producerId: 7,
    producerEpoch: 2,
    baseSequence: 40,
    isTransactional: true,
  });
});

test('only the first record may exceed the size limit, and a closed batch accepts none', () => {
  const batch = new Batch(0);
  expect(batch.append(record, 1)).toBe(true);
  const sizeWithTwo = batchHeaderLength + 2 * batch.records.length;
  expect([batch.append(record, sizeWithTwo - 1), batch.append(record, sizeWithTwo)]).toEqual([false, true]);
  batch.close();
  expect([batch.append(record, Infinity), batch.count]).toEqual([false, 2]);
});

test.each(['gzip', 'none'] as const)('compressed records are sent only if they are smaller (%s)', (codec) => {
  const batch = new Batch(0, 'gzip');
  batch.append(record, Infinity);
  batch.seal(compress(codec, batch.records));
  const bytes = Chunks.of(batch.toBytes(false));
  expect(readBatchHeader(bytes)).toMatchObject({ codec, sizeInBytes: batch.wireLength });
  expect(Array.from(recordsOf(bytes), ({ value }) => String(value))).toEqual([record.value]);
});

test.each(['seal', 'beginCompression'] as const)('a batch of several records is divisible until %s', (step) => {
  const batch = new Batch(0);
  batch.append(record, Infinity);
  expect(batch.isDivisible).toBe(false);
  batch.append(record, Infinity);
  expect(batch.isDivisible).toBe(true);
  batch[step]();
  batch.close();
  expect(batch.isDivisible).toBe(false);
});

const error = new Error('rejected');

test.each([
  [0, [0, 2]],
  [40, [40, 42]],
  [-1, [-1, -1]],
  [error, [error, error]],
])('the outcome %s reaches each receipt before the batch settles', (outcome, expected) => {
  const batch = new Batch(0);
  const events: unknown[] = [];
  const log = (event: unknown): void => void events.push(event);
  const receipt = { onDelivered: log, onFailed: log };
  for (const one of [receipt, undefined, receipt]) batch.append(record, Infinity, one);
  batch.onSettled(() => log('settled'));
  if (outcome instanceof Error) batch.fail(outcome);
  else batch.deliver(outcome, { logAppendTimeMs: -1, logStartOffset: 0 });
  expect(events).toEqual([...expected, 'settled']);
});
