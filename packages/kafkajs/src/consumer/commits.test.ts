import { ErrorCode, OffsetCommit, type ConsumerBatch, type Message } from '@tidelog/client';
import { ScriptedBroker, settle } from '@tidelog/client/testing/scripted-broker';
import { expect, onTestFinished, test } from 'vitest';
import { Commits } from './commits.ts';
import type { ConsumerRunConfig } from './consumer-config.ts';

/** Returns the commits of a consumer that has processed one of its three messages, and commits nothing by itself. */
async function setUp(config: ConsumerRunConfig = {}) {
  const broker = await ScriptedBroker.start();
  broker.append('orders-0', 'abc');
  const consumer = broker.kafka.consumer({ group: 'billing', topics: ['orders'], commit: 'manual' });
  const received = Promise.withResolvers<ConsumerBatch<Message>>();
  const testEnded = new Promise<void>((resolve) => onTestFinished(() => resolve()));
  void consumer.runBatches((one) => {
    received.resolve(one);
    return testEnded;
  });
  const batch = await received.promise;
  batch.markProcessed(0);
  return { broker, batch, commits: new Commits(consumer, config) };
}

test.each<[ConsumerRunConfig, string[]]>([
  [{}, []],
  [{ autoCommitThreshold: 1 }, ['OffsetCommit orders-0@1']],
  [{ autoCommitThreshold: 2 }, []],
  [{ autoCommitInterval: 3_600_000 }, []],
  [{ autoCommitThreshold: 1, autoCommit: false }, []],
])('with %j, one processed message causes the writes %j', async (config, writes) => {
  const { broker, commits } = await setUp(config);
  commits.resolved(1);
  await settle();
  await expect.poll(() => broker.writes, { interval: 1 }).toEqual(writes);
});

test('the end of a batch commits nothing without autoCommit', async () => {
  const { broker, commits } = await setUp({ autoCommit: false });
  commits.soon();
  await settle();
  expect(broker.writes).toEqual([]);
  expect(commits.uncommitted()).toEqual({ topics: [{ topic: 'orders', partitions: [{ partition: 0, offset: '1' }] }] });
});

test('the messages that are processed during a commit are committed after it, even if it fails', async () => {
  const { broker, batch, commits } = await setUp();
  broker.failNext(OffsetCommit, ErrorCode.GROUP_AUTHORIZATION_FAILED);
  void broker.delayNext(OffsetCommit, () => {
    batch.markProcessed(1);
    commits.soon();
  });
  commits.soon();
  await broker.untilWritten('OffsetCommit orders-0@2');
});

test('commitOffsetsIfNecessary rejects if its commit fails', async () => {
  const { broker, commits } = await setUp({ autoCommit: false, autoCommitThreshold: 1 });
  broker.failNext(OffsetCommit, ErrorCode.GROUP_AUTHORIZATION_FAILED);
  commits.resolved(1);
  await expect(commits.ifNecessary()).rejects.toMatchObject({ type: 'GROUP_AUTHORIZATION_FAILED' });
});
