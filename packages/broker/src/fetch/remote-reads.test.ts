import { BucketError, must, SeededRandom, silentLogger, type Chunks } from '@tidelog/base';
import { ErrorCode, Fetch, ListOffsets, OffsetForLeaderEpoch } from '@tidelog/protocol';
import { Manifests, MemoryBucket, segmentKey, Stamps, writeSegment, type RemoteSegment } from '@tidelog/remote';
import { expect, onTestFinished, test, vi } from 'vitest';
import { fetch, listOffset, produce, until } from '../testing/client.ts';
import { batchOf, valuesIn } from '../testing/records.ts';
import { ScriptedCluster } from '../testing/scripted-cluster.ts';

const topicId = 'AAAAAAAAAAAAAAAAAAAAAg';
const batchBytes = batchOf(['v0']).byteLength;
const waiting = { topicId, maxWaitMs: 20_000 };

/**
 * Starts a cluster with three partitions, each with the offsets 0 to 6 and a timestamp of 1000 times the offset.
 * In partitions 0 and 1, the offsets 0 to 5 are only in the bucket, two per object. Epoch 1 starts at offset 2.
 */
async function startTiered(brokerIds = [1]) {
  const bucket = new MemoryBucket();
  const error = vi.fn();
  const log = { segmentBytes: 2 * batchBytes, retentionMs: -1, remoteStorageEnable: true, localRetentionBytes: 0 };
  const cluster = await ScriptedCluster.start({
    brokers: brokerIds.length,
    bucket,
    log,
    logger: { ...silentLogger, error },
  });
  onTestFinished(() => cluster.stop());
  const broker = cluster.broker(1);
  const partitions = [0, 1, 2];
  cluster.controller.createTopic({ name: 'orders', topicId, replicas: partitions.map(() => brokerIds) });
  for (let offset = 0; offset < 7; offset++) {
    if (offset === 2) for (const partition of partitions) cluster.controller.elect(topicId, partition, { leader: 1 });
    const records = (): Chunks =>
      batchOf([], { records: [{ key: null, value: Buffer.from(`v${offset}`), timestamp: offset * 1000 }] });
    await Promise.all(partitions.map((partition) => produce(broker, { topicId, partition, records: records() })));
  }
  const [segments = []] = await Promise.all([0, 1].map((partition) => upload(cluster, bucket, partition)));
  await broker.store.runRetention();
  bucket.requests.length = 0;
  return { cluster, broker, bucket, segments, error };
}

async function upload(cluster: ScriptedCluster, bucket: MemoryBucket, partitionId: number): Promise<RemoteSegment[]> {
  const { tier, epochs } = must(cluster.broker(1).replicas.get('orders', partitionId)?.log);
  const partition = { topicId, partition: partitionId };
  const stamps = new Stamps(new SeededRandom(1));
  const nextStamp = () => stamps.next({ generation: 1, offset: 1 });
  const append: RemoteSegment[] = [];
  for (const sealed of tier.sealedSegments(0)) {
    const { baseOffset, nextOffset } = sealed;
    const content = { batches: () => sealed.batches(), aborted: [], producerSnapshot: Buffer.alloc(0), appendedAt: 0 };
    const key = segmentKey(partition, baseOffset, nextStamp());
    append.push(await writeSegment(bucket, { key, baseOffset, nextOffset, ...content }));
  }
  const { key: manifest } = await new Manifests(bucket).write({ partition, append, epochs, nextStamp });
  const range = { startOffset: 0, endOffset: 6, lastEpoch: 1, sizeInBytes: 6 * batchBytes };
  const pointer = { manifest, manifestOffset: 1, incarnation: 0, cleanPoint: 0, deleteHorizon: 0, ...range };
  cluster.controller.commit({ type: 'remotePointer', topicId, partitionId, ...pointer });
  return append;
}

function fetchAll(fetchOffset: number, fields: { readonly maxBytes?: number; readonly sessionEpoch?: number } = {}) {
  const partitions = [0, 1, 2].map((partition) => ({ partition, fetchOffset, partitionMaxBytes: 1 << 20 }));
  return { maxWaitMs: 20_000, minBytes: 1, ...fields, topics: [{ topicId, partitions }], forgottenTopicsData: [] };
}

/** Holds back all requests to the bucket until the returned function is called. */
function stall(bucket: MemoryBucket): () => void {
  const { promise, resolve } = Promise.withResolvers<void>();
  bucket.intercept = () => promise;
  return resolve;
}

test('a waiting fetch is woken by its download, on the leader and on a follower', async () => {
  const { cluster, broker } = await startTiered([1, 2]);
  const follower = cluster.broker(2);
  await until(() => follower.replicas.get('orders', 0)?.highWatermark === 7, "the follower's high watermark");
  await follower.store.runRetention();
  for (const one of [broker, follower]) {
    const { records, logStartOffset } = await fetch(one, { ...waiting, offset: 3 });
    expect([valuesIn(records), logStartOffset]).toEqual([['3:v3'], 0]);
    expect(one.metrics.read('kafka_server_brokertopicmetrics_remotefetchbytes_total')).toContainEqual([
      { topic: 'orders' },
      batchBytes,
    ]);
  }
});

test('a download outlives the fetch that started it (Aiven tiered storage plugin #404, #479)', async () => {
  const { broker, bucket } = await startTiered();
  const resume = stall(bucket);
  for (let attempt = 0; attempt < 3; attempt++) {
    const { errorCode, records } = await fetch(broker, { topicId, offset: 4, maxWaitMs: 1 });
    expect([errorCode, valuesIn(records)]).toEqual([ErrorCode.NONE, []]);
  }
  resume();
  expect(valuesIn((await fetch(broker, { ...waiting, offset: 4 })).records)).toEqual(['4:v4', '5:v5']);
  expect(bucket.requests.filter(({ key }) => key.endsWith('.manifest'))).toHaveLength(1);
});

test('a stalled bucket does not delay a local partition, and all remote ones progress (KAFKA-14915)', async () => {
  const { broker, bucket } = await startTiered();
  const resume = stall(bucket);
  const read = async (fields = {}): Promise<number[]> => {
    const { responses } = await broker.request(Fetch, fetchAll(4, fields));
    return must(responses[0]).partitions.map(({ records }) => valuesIn(records).length);
  };
  expect(await read()).toEqual([0, 0, expect.toSatisfy((count: number) => count > 0)]);
  expect(bucket.requests).toHaveLength(2);
  resume();
  await Promise.all([0, 1].map((partition) => fetch(broker, { ...waiting, partition, offset: 4 })));
  expect((await read()).slice(0, 2)).toEqual([2, 2]);
  // KAFKA-19462, KAFKA-19795: remote and local partitions share the limit of the fetch.
  expect(await read({ maxBytes: 3 * batchBytes })).toEqual([2, 1, 0]);
  expect(await read({ maxBytes: 1 })).toEqual([1, 0, 0]);
});

test('a missing object is a logged storage error for its offsets only', async () => {
  const { broker, bucket, segments, error } = await startTiered();
  bucket.objects.delete(must(segments[1]).key);
  const results = await Promise.all([0, 2, 4, 6].map((offset) => fetch(broker, { ...waiting, offset })));
  expect(results.map(({ errorCode }) => errorCode)).toEqual([0, ErrorCode.KAFKA_STORAGE_ERROR, 0, 0]);
  expect(error).toHaveBeenCalledWith(
    expect.objectContaining({ topic: 'orders', partition: 0, error: expect.stringContaining(must(segments[1]).key) }),
    expect.stringContaining('tidelog backup verify'),
  );
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, timestamp: 2500 }] }];
  const response = await broker.request(ListOffsets, { replicaId: -1, isolationLevel: 0, topics });
  expect(response.topics[0]?.partitions[0]?.errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
});

test('the tier learns of an object that a fetch cannot read, so that it can repair it', async () => {
  const { broker, bucket, segments } = await startTiered();
  const onReadFailed = vi.fn();
  broker.replicas.setRemoteTier({ onReadFailed, close: vi.fn() } as never);
  const { key } = must(segments[1]);
  bucket.objects.delete(key);
  await fetch(broker, { ...waiting, offset: 2 });
  expect(onReadFailed).toHaveBeenCalledWith(expect.objectContaining({ key }));
});

test.each(['unavailable', 'denied', 'noBucket'] as const)(
  'a bucket that is %s returns no records and no error',
  async (kind) => {
    const { broker, bucket } = await startTiered();
    bucket.intercept = ({ key }) => Promise.reject(new BucketError(kind, key, 'failed'));
    const errors = () => broker.replicas.topicMetrics.of('orders').remoteFetchErrors;
    await fetch(broker, { topicId, offset: 0 });
    await until(() => errors() > 0, 'the failed download');
    const { errorCode, records, highWatermark } = await fetch(broker, { topicId, offset: 0 });
    expect([errorCode, valuesIn(records), highWatermark]).toEqual([ErrorCode.NONE, [], 7]);
  },
);

test('a fetch whose segment is deleted from disk during the read is served from the bucket', async () => {
  const { cluster, broker, bucket } = await startTiered();
  const log = must(broker.replicas.get('orders', 2)?.log);
  await upload(cluster, bucket, 2);
  const read = log.read.bind(log);
  vi.spyOn(log, 'read').mockImplementationOnce((options) => broker.store.runRetention().then(() => read(options)));
  expect(valuesIn((await fetch(broker, { ...waiting, partition: 2, offset: 0 })).records)).toEqual(['0:v0', '1:v1']);
});

test('ListOffsets and OffsetForLeaderEpoch cover both tiers', async () => {
  const { broker } = await startTiered();
  const specs = [-2, -3, -4, -5, -6, 0, 2500, 5001, 6001];
  expect(await Promise.all(specs.map((spec) => listOffset(broker, 'orders', spec)))).toEqual([
    0, 6, 6, 5, 6, 0, 3, 6, -1,
  ]);
  const topics = [{ topic: 'orders', partitions: [{ partition: 0, leaderEpoch: 0 }] }];
  const response = await broker.request(OffsetForLeaderEpoch, { replicaId: -1, topics });
  expect(response.topics[0]?.partitions[0]).toMatchObject({ leaderEpoch: 0, endOffset: 2 });
});

test('a timestamp lookup in a stalled bucket ends when its connection closes', async () => {
  const { broker, bucket } = await startTiered();
  const closed = new AbortController();
  stall(bucket);
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, timestamp: 2500 }] }];
  const pending = broker.request(ListOffsets, { replicaId: -1, isolationLevel: 0, topics }, { closed: closed.signal });
  await until(() => bucket.requests.length > 0, 'the download to start');
  closed.abort();
  expect((await pending).topics[0]?.partitions[0]?.errorCode).not.toBe(ErrorCode.REQUEST_TIMED_OUT);
});

test('a timestamp lookup in a stalled bucket times out, while other lookups succeed (KAFKA-15859)', async () => {
  const { broker, bucket } = await startTiered();
  stall(bucket);
  const partitions = [2500, -2, 2500].map((timestamp, partitionIndex) => ({ partitionIndex, timestamp }));
  const request = { replicaId: -1, isolationLevel: 0, timeoutMs: 10, topics: [{ name: 'orders', partitions }] };
  const { topics } = await broker.request(ListOffsets, request);
  const results = topics[0]?.partitions.map(({ errorCode, offset }) => [errorCode, offset]);
  expect(results).toEqual([
    [ErrorCode.REQUEST_TIMED_OUT, -1],
    [0, 0],
    [0, 3],
  ]);
});
