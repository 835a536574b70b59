import { Chunks, must, randomUuid, Scheduler, SeededRandom, type World } from '@tidelog/base';
import { createLoopWorld, pause } from '@tidelog/base/testing';
import { ConfigResourceType } from '@tidelog/config';
import { newPartition } from '@tidelog/metadata';
import type { RequestContext } from '@tidelog/net';
import { batchesOf, buildGapBatch, ErrorCode, Produce, verifyCrc, type Codec } from '@tidelog/protocol';
import { expect, onTestFinished, test, vi } from 'vitest';
import { until } from '../testing/client.ts';
import { batchOf, valuesIn } from '../testing/records.ts';
import { StandaloneBroker } from '../testing/standalone-broker.ts';

const topicId = randomUuid(new SeededRandom(1));
const kibibytes = (count: number): string => 'x'.repeat(count * 1024);
const slowGzip = { 'compression.type': 'gzip', 'compression.gzip.level': 9 };

async function start(configs: Record<string, string | number | boolean>, world: World = createLoopWorld()) {
  const standalone = await StandaloneBroker.start(world);
  onTestFinished(() => standalone.stop());
  const resource = { type: 'config', resourceType: ConfigResourceType.TOPIC, resourceName: 'events' } as const;
  standalone.commit(
    { type: 'topic', name: 'events', topicId },
    newPartition({ topicId, partitionId: 0, replicas: [1] }),
    ...Object.entries(configs).map(([name, value]) => ({ ...resource, name, value: String(value) })),
  );
  const replica = () => standalone.broker.replicas.get('events', 0);
  await until(() => replica()?.role === 'leader', 'the leader');
  const produce = async (records: Chunks, context: Partial<RequestContext> = {}) => {
    const topicData = [{ topicId, partitionData: [{ index: 0, records }] }];
    const { responses } = await standalone.request(Produce, { acks: -1, timeoutMs: 60_000, topicData }, context);
    return responses[0]?.partitionResponses[0];
  };
  const stored = async (): Promise<Chunks> => {
    const read = await must(replica()).read({ offset: 0, maxBytes: 1 << 24, minOneBatch: true, upTo: 'logEnd' });
    return read.kind === 'data' ? read.records : Chunks.empty;
  };
  const codecs = async () => Array.from(batchesOf(await stored()), ({ header }) => header.codec);
  return { standalone, produce, stored, codecs };
}

/** Returns a world whose thread pool finishes a computation only when the test says so. */
function heldPool() {
  const running: PromiseWithResolvers<void>[] = [];
  const run = <Result>(compute: () => Result): Promise<Result> => {
    const held = Promise.withResolvers<void>();
    running.push(held);
    return held.promise.then(compute);
  };
  const started = async (count: number): Promise<void> => {
    await until(() => running.length >= count, 'the computations');
    await pause(20);
    expect(running).toHaveLength(count);
  };
  return { world: { ...createLoopWorld(), threadPool: { run } }, running, started };
}

const allCodecs: readonly Codec[] = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];

test.for(allCodecs)('small and large batches in each codec are converted to %s', async (codec) => {
  const { produce, stored } = await start({ 'compression.type': codec === 'none' ? 'uncompressed' : codec });
  const inputs = allCodecs.flatMap((from) => ['small', kibibytes(300)].map((value) => ({ from, value })));
  const producer = { producerId: 3, producerEpoch: 1 };
  for (const [baseSequence, { from, value }] of inputs.entries()) {
    const batch = (): Chunks => batchOf([value], { ...producer, baseSequence, codec: from });
    const accepted = { errorCode: ErrorCode.NONE, baseOffset: baseSequence };
    expect([await produce(batch()), await produce(batch())]).toMatchObject([accepted, accepted]);
  }
  const records = await stored();
  expect(valuesIn(records)).toEqual(inputs.map(({ value }, offset) => `${offset}:${value}`));
  for (const [baseSequence, { header, bytes }] of [...batchesOf(records)].entries()) {
    expect(header).toMatchObject({ ...producer, baseSequence, codec });
    expect(verifyCrc(bytes, 0, header)).toBe(true);
  }
});

test.for([
  [{ 'compression.type': 'gzip' }, 15, 0],
  [{ 'compression.type': 'gzip' }, 17, 1],
  [slowGzip, 1, 1],
  [{ 'compression.type': 'zstd' }, 255, 0],
  [{ 'compression.type': 'zstd' }, 257, 1],
  [{ 'compression.type': 'zstd', 'compression.zstd.level': 4 }, 1, 1],
  [{ 'compression.type': 'snappy' }, 1000, 0],
  [{ 'compression.type': 'producer' }, 1000, 0],
] as const)('with %o, a snappy batch of %i KiB uses the thread pool %i times', async ([configs, size, expected]) => {
  let uses = 0;
  const run = <Result>(compute: () => Result): Promise<Result> => {
    uses++;
    return Promise.resolve(compute());
  };
  const { produce } = await start(configs, { ...createLoopWorld(), threadPool: { run } });
  expect(await produce(batchOf([kibibytes(size)], { codec: 'snappy' }))).toMatchObject({ errorCode: ErrorCode.NONE });
  expect(uses).toBe(expected);
});

test('max.message.bytes applies both before and after recompression', async () => {
  const values = ['x'.repeat(400), 'x'.repeat(400)];
  const tooLarge = { errorCode: ErrorCode.MESSAGE_TOO_LARGE };
  const gzip = await start({ 'compression.type': 'gzip', 'max.message.bytes': 500 });
  expect(await gzip.produce(batchOf(values))).toMatchObject(tooLarge);
  const plain = await start({ 'compression.type': 'uncompressed', 'max.message.bytes': 500 });
  expect(await plain.produce(batchOf(values, { codec: 'gzip' }))).toMatchObject(tooLarge);
  expect(await plain.produce(batchOf(['x'.repeat(450)], { codec: 'gzip' }))).toMatchObject(tooLarge);
  expect(await plain.produce(batchOf(['small'], { codec: 'gzip' }))).toMatchObject({ baseOffset: 0 });
});

test("a batch that is too large to recompress keeps the producer's codec", async () => {
  const { produce, codecs } = await start({ 'compression.type': 'gzip' });
  for (const size of [2000, 2100]) await produce(batchOf([kibibytes(size)], { codec: 'zstd' }));
  expect(await codecs()).toEqual(['gzip', 'zstd']);
});

test('recompression does not give a corrupt batch a valid checksum', async () => {
  const { produce } = await start(slowGzip);
  const corrupt = batchOf(['value']).toBuffer();
  corrupt.write('V', corrupt.indexOf('value'));
  expect(await produce(Chunks.of(corrupt))).toMatchObject({ errorCode: ErrorCode.CORRUPT_MESSAGE });
});

test('a gap batch is not recompressed', async () => {
  const { produce, codecs } = await start({ ...slowGzip, 'message.offset.gaps.enable': true });
  await produce(Chunks.of(buildGapBatch({ offsetCount: 10, timestamp: 1 })));
  expect(await produce(batchOf(['value']))).toMatchObject({ baseOffset: 10 });
  expect(await codecs()).toEqual(['none', 'gzip']);
});

test('each principal uses one thread at a time, and all of them together use two', async () => {
  const { world, running, started } = heldPool();
  const { produce, stored } = await start(slowGzip, world);
  const requests = ['a1', 'a2', 'a3', 'b1', 'c1'].map((value) =>
    produce(batchOf([value]), { principal: `User:${value[0]}` }),
  );
  await started(2);
  running[1]?.resolve();
  await started(3);
  running[2]?.resolve();
  await requests[4];
  await started(3);
  for (const [held, count] of [
    [0, 4],
    [3, 5],
    [4, 5],
  ] as const) {
    running[held]?.resolve();
    await started(count);
  }
  await Promise.all(requests);
  expect(valuesIn(await stored())).toEqual(['0:b1', '1:c1', '2:a1', '3:a2', '4:a3']);
});

test("small batches of one principal do not all precede another principal's batch", async () => {
  const world = createLoopWorld();
  const { produce } = await start({ 'compression.type': 'gzip' }, world);
  using _ = vi.spyOn(Scheduler.of(world), 'mustYield', 'get').mockReturnValue(true);
  const flood = Array.from({ length: 20 }, () => produce(batchOf(['flood']), { principal: 'User:a' }));
  const other = await produce(batchOf(['other'], { codec: 'gzip' }), { principal: 'User:b' });
  await Promise.all(flood);
  expect(other).toMatchObject({ baseOffset: 1 });
});

test("a principal's waiting batches do not yield to the event loop while the time budget lasts", async () => {
  const world = createLoopWorld();
  const { produce, stored } = await start({ 'compression.type': 'gzip' }, world);
  const scheduler = Scheduler.of(world);
  using mustYield = vi.spyOn(scheduler, 'mustYield', 'get').mockReturnValue(true);
  using yields = vi.spyOn(scheduler, 'yield');
  const requests = ['a', 'b', 'c'].map((value) => produce(batchOf([value])));
  mustYield.mockReturnValue(false);
  await Promise.all(requests);
  expect(yields).not.toHaveBeenCalled();
  expect(valuesIn(await stored())).toEqual(['0:a', '1:b', '2:c']);
});

test('a failed compression and a closed connection free their turn', async () => {
  const { world, running, started } = heldPool();
  const { produce, stored } = await start(slowGzip, world);
  const failed = produce(batchOf(['failed']));
  await started(1);
  const close: (() => void)[] = [];
  const abandoned = produce(batchOf(['abandoned']), { onClose: (callback) => void close.push(callback) });
  const last = produce(batchOf(['last']));
  await until(() => close.length > 0, 'the second batch to wait');
  for (const callback of close) callback();
  expect(await abandoned).toBeUndefined();
  running[0]?.reject(new Error('out of memory'));
  await expect(failed).rejects.toThrow('out of memory');
  await started(2);
  running[1]?.resolve();
  await last;
  expect(valuesIn(await stored())).toEqual(['0:last']);
});

test('a waiting batch counts toward queued.max.request.bytes, unless it waits for request_percentage', async () => {
  const { world, running, started } = heldPool();
  const { standalone, produce } = await start(slowGzip, world);
  const entity = [{ entityType: 'client-id', entityName: 'test' }];
  const quota = { type: 'clientQuota', entity, key: 'request_percentage', remove: false } as const;
  standalone.commit({ ...quota, value: 0.1 });
  let charges = 0;
  let throttleMs = 0;
  const first = produce(batchOf(['first']), { throttle: (delayMs) => void (throttleMs = delayMs) });
  const delayed = produce(batchOf(['delayed']), {
    chargeWrite: () => void charges++,
    releaseWrite: () => void charges--,
  });
  const other = produce(batchOf(['other']), { clientId: 'other' });
  await started(1);
  await pause(100);
  expect(charges).toBe(1);
  running[0]?.resolve();
  await first;
  expect(throttleMs).toBeCloseTo(1000);
  await started(2);
  expect(charges).toBe(0);
  running[1]?.resolve();
  expect(await other).toMatchObject({ baseOffset: 1 });
  await started(2);
  standalone.commit({ ...quota, value: 100 });
  await started(3);
  expect(charges).toBe(1);
  running[2]?.resolve();
  expect(await delayed).toMatchObject({ baseOffset: 2 });
});

test('throttled batches continue in order, and each waits for its quota only once', async () => {
  const { world, running, started } = heldPool();
  const { standalone, produce, stored } = await start(slowGzip, world);
  const entity = [{ entityType: 'client-id', entityName: 'test' }];
  // The credit is 11 ms, and each of the following milliseconds delays the next batch by one second.
  const quota = { type: 'clientQuota', entity, key: 'request_percentage', value: 0.1, remove: false } as const;
  standalone.commit(quota);
  let releases = 0;
  const values = ['a', 'b', 'c', 'd'];
  const requests = values.map((value) => produce(batchOf([value]), { releaseWrite: () => void releases++ }));
  for (const index of values.keys()) {
    await started(index + 1);
    running[index]?.resolve();
    await requests[index];
    await until(() => releases === 3, 'the other batches to be throttled');
    // A changed quota starts without debt.
    standalone.commit({ ...quota, value: quota.value / (index + 2) });
  }
  expect(releases).toBe(3);
  expect(valuesIn(await stored())).toEqual(['0:a', '1:b', '2:c', '3:d']);
});
