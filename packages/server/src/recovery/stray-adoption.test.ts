import { defaultLogConfig, type PartitionLog } from '@tidelog/log';
import { buildBatch, type BatchInput } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { config, emptyNode } from '../testing/empty-node.ts';
import { withOfflineLogs } from './offline-storage.ts';
import { adoptStray } from './stray-adoption.ts';

const topicId = 'OOOOOOOOOOOOOOOOOOOOOQ';
const target = { topic: 'orders', partition: 0 };

function batchAt(baseOffset: number, input: Partial<BatchInput> = {}): Buffer {
  const records = [{ key: null, value: Buffer.from('value'), timestamp: 1 }];
  return buildBatch({ baseOffset, records, partitionLeaderEpoch: 9, ...input });
}

/** Returns a stopped broker that has an empty log of the target, and a stray directory with the batches. */
async function stoppedBroker(batches: readonly Buffer[], { replica = 1, logTopicId = topicId } = {}) {
  const { fixture, world, disk, restore } = await emptyNode();
  fixture.addTopic(target.topic, topicId);
  await fixture.store();
  await restore({ brokers: [replica] });
  const node = { world, config };
  const withLog = <T>(read: (log: PartitionLog) => T): Promise<T> =>
    world.run(
      withOfflineLogs(node, config.logDirs, (store) =>
        Promise.resolve(read(store.create({ ...target, topicId: logTopicId, config: defaultLogConfig }))),
      ),
    );
  await withLog(() => undefined);
  disk.makeDirectory('/old/stray');
  disk.replaceFile('/old/stray/00000000000000000005.log', Buffer.concat(batches));
  return { withLog, adopt: () => world.run(adoptStray(node, '/old/stray', target)) };
}

test('the intact batches keep their offsets, and get the first leader epoch', async () => {
  const corrupt = batchAt(6).fill(0xff, 62, 63);
  const { adopt, withLog } = await stoppedBroker([batchAt(5), corrupt, batchAt(7)]);
  expect(await adopt()).toMatchObject({ startOffset: 5, endOffset: 8, corruptBatches: 1 });
  expect(await withLog((log) => [log.logStartOffset, log.logEndOffset, log.latestEpoch])).toEqual([5, 8, 0]);
});

test('an open transaction is aborted, and its producer gets an ID that no new producer can have', async () => {
  const transactional = { producerId: 7, producerEpoch: 0, baseSequence: 0, isTransactional: true };
  const { adopt, withLog } = await stoppedBroker([batchAt(5, transactional)]);
  await adopt();
  const aborted = await withLog((log) => log.abortedTransactions({ from: 5, to: 7 }));
  expect(aborted).toEqual([{ producerId: 2 ** 52 + 7, firstOffset: 5 }]);
});

test('a partition that has records keeps them', async () => {
  const { adopt, withLog } = await stoppedBroker([batchAt(5)]);
  await adopt();
  await expect(adopt()).rejects.toThrow('already has records');
  expect(await withLog((log) => log.logEndOffset)).toBe(6);
});

test.for([
  ['is assigned to another broker', { replica: 2 }],
  ['has the log of an earlier topic', { logTopicId: 'EEEEEEEEEEEEEEEEEEEEEQ' }],
] as const)('a partition that %s is rejected', async ([, situation]) => {
  const { adopt } = await stoppedBroker([batchAt(5)], situation);
  await expect(adopt()).rejects.toThrow('as its only replica');
});

test('a failed adoption leaves the partition empty, so that it can be repeated', async () => {
  const { adopt, withLog } = await stoppedBroker([batchAt(5), batchAt(6), batchAt(5)]);
  await expect(adopt()).rejects.toThrow('failed to append');
  expect(await withLog((log) => log.logEndOffset)).toBe(0);
});
