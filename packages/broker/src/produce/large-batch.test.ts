import { Chunks, must, Scheduler, SeededRandom, type Steps } from '@tidelog/base';
import { defaultLogConfig, Semaphore, validateLargeBatch, validateSmallBatch, type LogConfig } from '@tidelog/log';
import { batchHeaderLength, buildBatch, ErrorCode, Produce, readBatchHeader, type Codec } from '@tidelog/protocol';
import { expect, onTestFinished, test, vi } from 'vitest';
import { produce } from '../testing/client.ts';
import { batchOf } from '../testing/records.ts';
import { ScriptedCluster } from '../testing/scripted-cluster.ts';

const topicId = 'TTTTTTTTTTTTTTTTTTTTTQ';
const timestamp = 1_700_000_000_000;
const count = 30_000;
const log: Partial<LogConfig> = { maxMessageBytes: 10_000_000, cleanupPolicy: ['compact'] };

/** Returns a batch of about 3 MB, in the pieces in which a socket would deliver it. */
function largeBatch(lastKey: Buffer | null): Chunks {
  const record = { key: Buffer.from('k'), value: Buffer.alloc(100), timestamp };
  const records = Array.from({ length: count }, (_, i) => (i < count - 1 ? record : { ...record, key: lastKey }));
  const bytes = buildBatch({ records });
  const pieces = Array.from({ length: Math.ceil(bytes.length / 65_536) }, (_, i) => {
    return bytes.subarray(i * 65_536, (i + 1) * 65_536);
  });
  return Chunks.from(pieces);
}

test('a large batch is scanned in steps, even if it is one buffer', () => {
  const records = Chunks.of(largeBatch(Buffer.from('k')).toBuffer());
  const options = { config: { ...defaultLogConfig, ...log }, wallNow: timestamp };
  expect([...validateLargeBatch(records, must(readBatchHeader(records)), options)].length).toBeGreaterThan(4);
});

test('Produce yields while it validates a large batch, and reports the invalid record', async () => {
  const cluster = await ScriptedCluster.start({ brokers: 1, log });
  onTestFinished(() => cluster.stop());
  cluster.controller.createTopic({ name: 'events', topicId, replicas: [[1]] });
  const broker = cluster.broker(1);
  expect(await produce(broker, { topicId, records: largeBatch(null) })).toMatchObject({
    errorCode: ErrorCode.INVALID_RECORD,
    recordErrors: [{ batchIndex: count - 1 }],
  });
  const records = largeBatch(Buffer.from('k'));
  // Make every step use up its time slice.
  let now = broker.world.clock.monotonic();
  const slowClock = vi.spyOn(broker.world.clock, 'monotonic').mockImplementation(() => (now += 5));
  const pending = produce(broker, { topicId, records });
  slowClock.mockRestore();
  expect(broker.replicas.get('events', 0)?.log?.nextOffset).toBe(0);
  expect(await pending).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: 0 });
  expect(broker.replicas.get('events', 0)?.log?.nextOffset).toBe(count);
});

/** Returns a batch of 6 MB that compresses to about half of that. */
function compressedBatch(codec: Codec, lastKey: Buffer | null = Buffer.from('k')): Chunks {
  const random = new SeededRandom(1);
  const records = Array.from({ length: 3000 }, (_, i) => {
    const value = Buffer.concat([random.bytes(1000), Buffer.alloc(1000)]);
    return { key: i < 2999 ? Buffer.from('k') : lastKey, value, timestamp };
  });
  return Chunks.of(buildBatch({ records, codec }));
}

/** Returns the result of the steps, and their number. */
async function runAll<T>(steps: Generator<Promise<unknown> | undefined, T, undefined>): Promise<[T, number]> {
  for (let count = 1; ; count++) {
    const step = steps.next();
    if (step.done === true) return [step.value, count];
    await step.value;
  }
}

test.for<Codec>(['gzip', 'snappy', 'lz4', 'zstd'])('a large %s batch is validated in steps', async (codec) => {
  const validate = (records: Chunks, overrides: Partial<LogConfig> = {}, used = 0) => {
    const header = must(readBatchHeader(records));
    const config = { ...defaultLogConfig, ...log, ...overrides };
    const decompressed = { bytes: used, maxBytes: 10_000_000 };
    expect(validateSmallBatch(records, header, { config, decompressed, wallNow: timestamp })).toBeUndefined();
    const steps = validateLargeBatch(records, header, { config, decompressed, wallNow: timestamp });
    return runAll(steps).then(([result, count]) => ({ ...result, count, charged: decompressed.bytes - used }));
  };
  const records = compressedBatch(codec);
  const valid = await validate(records);
  expect([valid.error, valid.count > 8, Math.floor(valid.charged / 1e6)]).toEqual([ErrorCode.NONE, true, 6]);
  expect(await validate(compressedBatch(codec, null))).toMatchObject({ recordErrors: [{ batchIndex: 2999 }] });
  expect(await validate(records, { maxDecompressedBatchBytes: 5e6 })).toMatchObject({
    error: ErrorCode.MESSAGE_TOO_LARGE,
    charged: 5e6,
  });
  expect(await validate(records, { maxDecompressedMessageBytes: 1000 })).toMatchObject({
    error: ErrorCode.INVALID_RECORD,
  });
  expect(await validate(records, {}, 5e6)).toMatchObject({ error: ErrorCode.KAFKA_STORAGE_ERROR });
  const corrupt = records.toBuffer().fill(0xff, 61, 100);
  expect(await validate(Chunks.of(corrupt))).toMatchObject({ error: ErrorCode.CORRUPT_MESSAGE });
});

test.for<Codec>(['gzip', 'snappy', 'lz4', 'zstd'])(
  'Produce yields while it validates a small %s batch that expands to a large one',
  async (codec) => {
    const cluster = await ScriptedCluster.start({ brokers: 1 });
    onTestFinished(() => cluster.stop());
    cluster.controller.createTopic({ name: 'events', topicId, replicas: [[1]] });
    const broker = cluster.broker(1);
    const batchOf = (length: number): Chunks => {
      const record = { key: null, value: Buffer.alloc(100_000), timestamp };
      return Chunks.of(buildBatch({ records: Array.from({ length }, () => record), codec }));
    };
    const small = batchOf(10);
    const expanding = batchOf(30);
    await produce(broker, { topicId, records: small });
    // Stop the clock, so that only a batch's size can make Produce yield.
    const { clock } = broker.world;
    const now = clock.monotonic();
    const stoppedClock = vi.spyOn(clock, 'monotonic').mockReturnValue(now);
    const unspent = vi.spyOn(Scheduler.of(broker.world), 'mustYield', 'get').mockReturnValue(false);
    const pending = [small, expanding].map((records) => produce(broker, { topicId, records }));
    unspent.mockRestore();
    stoppedClock.mockRestore();
    expect(broker.replicas.get('events', 0)?.log?.nextOffset).toBe(20);
    expect(await Promise.all(pending)).toMatchObject([{ baseOffset: 10 }, { baseOffset: 20 }]);
  },
);

test('only a compressed batch waits for the next iteration if the time budget is spent', async () => {
  const cluster = await ScriptedCluster.start({ brokers: 1 });
  onTestFinished(() => cluster.stop());
  cluster.controller.createTopic({ name: 'events', topicId, replicas: [[1]] });
  const broker = cluster.broker(1);
  await produce(broker, { topicId });
  const spent = vi.spyOn(Scheduler.of(broker.world), 'mustYield', 'get').mockReturnValue(true);
  const pending = (['zstd', 'none'] as const).map((codec) =>
    produce(broker, { topicId, records: batchOf(['x'], { codec }) }),
  );
  spent.mockRestore();
  expect(await Promise.all(pending)).toMatchObject([{ baseOffset: 2 }, { baseOffset: 1 }]);
});

test('a slow gzip batch is validated in steps even if most of it has no output', async () => {
  const batch = buildBatch({ records: [{ key: null, value: null, timestamp }], codec: 'gzip' });
  const emptyBlocks = Buffer.alloc(500_000, Buffer.from('000000ffff', 'hex'));
  const blocksAt = batchHeaderLength + 10;
  const bytes = Buffer.concat([batch.subarray(0, blocksAt), emptyBlocks, batch.subarray(blocksAt)]);
  bytes.writeInt32BE(bytes.length - 12, 8);
  const records = Chunks.of(bytes);
  const header = must(readBatchHeader(records));
  const options = { config: defaultLogConfig, wallNow: timestamp };
  let checks = 0;
  expect(validateSmallBatch(records, header, { ...options, isOverdue: () => ++checks === 3 })).toBeUndefined();
  expect(validateSmallBatch(records, header, options)?.error).toBe(ErrorCode.NONE);
  const [{ error }, steps] = await runAll(validateLargeBatch(records, header, options));
  expect([error, steps > 10]).toEqual([ErrorCode.NONE, true]);
});

test('the headers of one record are scanned in steps, with the same result as in one step', async () => {
  const header = { key: Buffer.alloc(0), value: null };
  const record = { key: null, value: null, timestamp };
  const crowded = { ...record, headers: Array.from({ length: 600_000 }, () => header) };
  const valid = buildBatch({ records: [record, crowded, record] });
  const withByte = (byte: number): Buffer => Buffer.from(valid).fill(byte, 1_000_000, 1_000_001);
  const options = { config: defaultLogConfig, wallNow: timestamp };
  const outcomes = [];
  for (const bytes of [valid, withByte(3), withByte(4)]) {
    const records = Chunks.of(bytes);
    const batchHeader = must(readBatchHeader(records));
    const [result, steps] = await runAll(validateLargeBatch(records, batchHeader, options));
    expect(result).toEqual(validateSmallBatch(records, batchHeader, options));
    expect(steps).toBeGreaterThan(4);
    outcomes.push(result.recordErrors[0]?.batchIndex);
  }
  expect(outcomes).toEqual([undefined, 1, 1]);
});

test('Produce appends a large compressed batch, and reports an invalid record in another', async () => {
  const cluster = await ScriptedCluster.start({ brokers: 1, log });
  onTestFinished(() => cluster.stop());
  cluster.controller.createTopic({ name: 'events', topicId, replicas: [[1]] });
  const batches = [compressedBatch('lz4', null), compressedBatch('lz4')];
  const responses = await Promise.all(batches.map((records) => produce(cluster.broker(1), { topicId, records })));
  expect(responses).toMatchObject([
    { errorCode: ErrorCode.INVALID_RECORD, recordErrors: [{ batchIndex: 2999 }] },
    { errorCode: ErrorCode.NONE, baseOffset: 0 },
  ]);
});

test('Produce drops a waiting large batch, and the rest of its request, if the client disconnects', async () => {
  const cluster = await ScriptedCluster.start({ brokers: 1, log });
  onTestFinished(() => cluster.stop());
  cluster.controller.createTopic({ name: 'events', topicId, replicas: [[1], [1]] });
  const broker = cluster.broker(1);
  const records = compressedBatch('lz4');
  const first = produce(broker, { topicId, records });
  const connection = new AbortController();
  const topicData = [{ topicId, partitionData: [1, 0].map((index) => ({ index, records })) }];
  const second = broker.request(Produce, { acks: 1, timeoutMs: 5000, topicData }, { closed: connection.signal });
  connection.abort();
  expect((await second).responses).toEqual([]);
  expect(await first).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: 0 });
  expect(await produce(broker, { topicId, records })).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: 3000 });
  expect(broker.replicas.get('events', 1)?.log?.nextOffset).toBe(0);
});

test('large batches are validated one at a time, even if one of them throws', async () => {
  const semaphore = new Semaphore(1);
  const events: string[] = [];
  function* steps(name: string): Steps {
    events.push(`start ${name}`);
    yield;
    events.push(`end ${name}`);
    throw new Error(name);
  }
  await Promise.allSettled(['a', 'b'].map((name) => runAll(semaphore.runSteps(steps(name), () => undefined))));
  expect(events).toEqual(['start a', 'end a', 'start b', 'end b']);
});
