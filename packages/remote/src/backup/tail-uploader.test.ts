/** Runs the rounds of one broker with a real controller, and reads the records back from the newest checkpoint. */
import { BucketError, Chunks, must, zeroUuid } from '@tidelog/base';
import { delayNext } from '@tidelog/base/testing';
import type { LogConfig } from '@tidelog/log';
import { LogFixture } from '@tidelog/log/testing';
import type { MetadataRecord } from '@tidelog/metadata';
import { BackupRound, batchesOf, buildBatch, recordsOf } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { readCheckpoint } from '../format/checkpoint.ts';
import { partitionId, tailsPrefix } from '../format/keys.ts';
import { BackupFixture, intervalMs } from '../testing/backup-fixture.ts';
import { CheckpointWriter } from './checkpoint-writer.ts';
import { RoundStep } from './core/round.ts';
import { readTails } from './tail-reader.ts';
import { TailUploader, type TailSource } from './tail-uploader.ts';

const orders = 'OOOOOOOOOOOOOOOOOOOOOQ';
const groupOffsets = 'GGGGGGGGGGGGGGGGGGGGGQ';

const registration: MetadataRecord = {
  type: 'registerBroker',
  brokerId: 1,
  brokerEpoch: 1,
  incarnationId: zeroUuid,
  endPoints: [],
  features: [],
  rack: null,
  fenced: false,
  inControlledShutdown: false,
  logDirs: [],
  cordonedLogDirs: [],
  demotion: 0,
};

async function setUp(config: Partial<LogConfig> = {}) {
  const logs = await LogFixture.open({ config, store: { transactionVerification: false } });
  const fixture = new BackupFixture(logs.world);
  const { bucket } = fixture;
  const context = await fixture.claim();
  fixture.apply(registration);
  fixture.addTopic('orders', orders);
  fixture.addTopic('offsets', groupOffsets);
  const writer = new CheckpointWriter(context);
  const logOf = (topicId: string) => logs.log(topicId === orders ? 0 : 1);
  const broker = { isLeader: true, hasAllCommitted: true, holdsCommits: true };
  const hooks: { afterStep?: (step: number) => Promise<void> } = {};
  const source: TailSource = {
    image: () => fixture.image,
    leaderOf: ({ topicId }) => {
      const log = logOf(topicId);
      const { isLeader, hasAllCommitted } = broker;
      return isLeader ? { log, leaderEpoch: logs.leaderEpoch, upTo: log.highWatermark, hasAllCommitted } : undefined;
    },
    firstEpochReplicas: () => [orders, groupOffsets].map((topicId) => ({ topicId, partition: 0 })),
    isInternal: (topic) => topic === 'offsets',
    lostObjects: () => 0,
    holdCommits: () => () => Promise.resolve(broker.holdsCommits ? [] : undefined),
    coordinatorEpochs: () => [],
    watchUnfinished: () => () => [],
    async send(input) {
      const { request, response } = BackupRound;
      await hooks.afterStep?.(input.step);
      const output = await writer.handleRound(request.decode(request.encode(input, 0), 0));
      return response.decode(response.encode(output, 0), 0);
    },
  };
  void new TailUploader({ ...context, source, onRepeated: () => undefined });
  await finishRound(fixture, 0);

  const commit = async (value: string, topicId = orders): Promise<void> => {
    const log = logOf(topicId);
    const records = [{ key: Buffer.from('key'), value: Buffer.from(value), timestamp: logs.world.clock.wall() }];
    logs.append(log, Chunks.of(buildBatch({ records })));
    await logs.write();
    log.updateHighWatermark(log.logEndOffset);
  };
  /** Returns a topic's entry in the newest checkpoint, with the values in its tails. */
  const stored = async (topicId = orders) => {
    const { partitions, isConsistent } = await readCheckpoint(bucket, must(fixture.image.remoteCheckpoint).key);
    const entry = must(partitions.get(partitionId({ topicId, partition: 0 })));
    const pieces = (await Array.fromAsync(readTails(bucket, [entry]))).flatMap((next) => next.get(entry) ?? []);
    const values = pieces.flatMap(({ content }) => (content instanceof BucketError ? 'lost' : valuesOf(content)));
    return { ...entry, isConsistent, values: values.join(' ') };
  };
  const runRound = async () => {
    await finishRound(fixture, intervalMs);
    return stored();
  };
  return { logs, log: logOf(orders), fixture, bucket, broker, hooks, commit, stored, runRound };
}

/** Advances the clock, and expects a new checkpoint. */
async function finishRound(fixture: BackupFixture, afterMs: number): Promise<void> {
  const former = fixture.image.remoteCheckpoint?.key ?? '';
  await fixture.advance(afterMs);
  await fixture.advance(0);
  expect(fixture.image.remoteCheckpoint?.key ?? '').not.toBe(former);
}

function valuesOf(batches: Chunks): string[] {
  return [...batchesOf(batches)].flatMap(({ bytes }) => Array.from(recordsOf(bytes), ({ value }) => String(value)));
}

test('each round adds the records below the high watermark', async () => {
  const { logs, log, commit, runRound } = await setUp();
  await commit('a');
  await logs.put(log, ['b']);
  expect(await runRound()).toMatchObject({ values: 'a', endOffset: 1, isConsistent: true });
  await commit('c');
  expect(await runRound()).toMatchObject({ values: 'a b c', endOffset: 3, isConsistent: true });
});

test.for(['succeeds', 'fails'])('the cleaner leaves the records of a round until its upload %s', async (result) => {
  const config: Partial<LogConfig> = { cleanupPolicy: ['compact'], segmentBytes: 100, minCleanableDirtyRatio: 0 };
  const { logs, log, bucket, hooks, commit, runRound } = await setUp(config);
  const clean = () => logs.world.run(logs.store.cleaner.cleanFilthiest());
  await commit('a');
  await runRound();
  for (const value of ['b', 'c', 'd']) await commit(value);
  bucket.intercept = ({ operation, key }) => {
    if (result === 'fails' && operation === 'put' && key.startsWith(tailsPrefix()))
      throw new BucketError('denied', key, 'failed');
  };
  hooks.afterStep = async (step) => void (step === RoundStep.RECORDS && (await logs.store.cleaner.cleanFilthiest()));
  expect([(await runRound()).values, log.cleanPoint]).toEqual([result === 'fails' ? 'a' : 'a b c d', 1]);
  await clean();
  expect(log.cleanPoint).toBe(3);
});

test('a segment that is uploaded during a round is deleted from the disk when the round ends', async () => {
  const config = { remoteStorageEnable: true, segmentBytes: 100, localRetentionBytes: 0 };
  const { logs, log, hooks, commit, runRound } = await setUp(config);
  for (const value of ['a', 'b']) await commit(value);
  const starts: number[] = [];
  hooks.afterStep = async (step) => {
    if (step !== RoundStep.RECORDS) return;
    log.tier.setRemote({ manifest: 'm', startOffset: 0, endOffset: 1, lastEpoch: 0, sizeInBytes: 1, incarnation: 0 });
    await logs.store.runRetention();
    starts.push(log.localLogStartOffset);
  };
  expect([(await runRound()).values, starts, log.localLogStartOffset]).toEqual(['a b', [0], 1]);
});

test('a checkpoint does not refer to a tail whose upload has failed', async () => {
  const { bucket, commit, runRound } = await setUp();
  await commit('a');
  await runRound();
  await commit('b');
  bucket.intercept = ({ operation, key }) => {
    if (operation === 'put' && key.startsWith(tailsPrefix())) throw new BucketError('denied', key, 'failed');
  };
  expect(await runRound()).toMatchObject({ values: 'a', endOffset: 1, isConsistent: false });
  bucket.intercept = undefined;
  // A run must not span the missing tail, or the audit would report it as lost.
  const runs = [{ nextOffset: 1 }, { nextOffset: 2 }];
  expect(await runRound()).toMatchObject({ values: 'a b', runs, isConsistent: true });
});

test.for(['isLeader', 'hasAllCommitted', 'holdsCommits'] as const)('a round without %s is partial', async (fact) => {
  const { broker, commit, runRound } = await setUp();
  await commit('a');
  broker[fact] = false;
  expect(await runRound()).toMatchObject({ isConsistent: false });
});

test('group offsets are read before the records, so that no group is restored beyond a log end', async () => {
  const { hooks, commit, stored, runRound } = await setUp();
  hooks.afterStep = async (step) => {
    if (step !== RoundStep.OFFSETS) return;
    await commit('record');
    await commit('position after it', groupOffsets);
  };
  expect([(await runRound()).values, (await stored(groupOffsets)).values]).toEqual(['record', '']);
});

test('records that were read while the broker lost its leadership are not uploaded', async () => {
  const { log, fixture, broker, commit, stored } = await setUp();
  await commit('a');
  const resume = delayNext(log, 'read');
  await fixture.advance(intervalMs);
  broker.isLeader = false;
  resume();
  await finishRound(fixture, 0);
  expect(await stored()).toMatchObject({ values: '', isConsistent: false });
});

test.for(['x', 'x y z'])('a diverged log with %s replaces the tails instead of continuing them', async (values) => {
  const { logs, log, fixture, commit, runRound } = await setUp();
  for (const value of 'ab') await commit(value);
  await runRound();
  await logs.world.run(log.truncateTo(0));
  logs.leaderEpoch++;
  fixture.apply({ type: 'partitionChange', topicId: orders, partitionId: 0, leader: 1 });
  for (const value of values.split(' ')) await commit(value);
  expect(await runRound()).toMatchObject({ values });
});

test('an entry lists the open transactions that begin below the high watermark', async () => {
  const { logs, log, runRound } = await setUp();
  for (const producerId of [7, 8])
    await logs.put(log, ['open'], { producerId, producerEpoch: 0, baseSequence: 0, isTransactional: true });
  log.updateHighWatermark(1);
  expect((await runRound()).transactions).toMatchObject([{ producerId: 7, firstOffset: 0 }]);
});

test('tails do not skip a tombstone that compaction has removed', async () => {
  const compacted = { cleanupPolicy: ['compact'], minCleanableDirtyRatio: 0, deleteRetentionMs: 0 } as const;
  const { logs, log, commit, runRound } = await setUp(compacted);
  await commit('deleted');
  await runRound();
  const records = [{ key: Buffer.from('key'), value: null, timestamp: logs.world.clock.wall() }];
  logs.append(log, Chunks.of(buildBatch({ records })));
  await commit('recreated');
  log.roll();
  await logs.world.run(log.flush());
  await logs.world.run(logs.store.cleaner.cleanFilthiest());
  await logs.restart();
  expect(await runRound()).toMatchObject({ values: 'deleted', isConsistent: false });
});
