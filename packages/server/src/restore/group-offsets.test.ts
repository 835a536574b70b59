import { BucketError, Chunks, must, offsetsTopic } from '@tidelog/base';
import { encodeGroupRecord } from '@tidelog/coordinator/testing';
import { buildBatch } from '@tidelog/protocol';
import { partitionId, readBackup, type EntryTransaction } from '@tidelog/remote';
import { BackupFixture } from '@tidelog/remote/testing';
import { expect, test } from 'vitest';
import { GroupOffsetReader } from './group-offsets.ts';

const producer = { producerId: 7, producerEpoch: 0 };

type Commit = readonly [groupId: string, offset: number, producer?: typeof producer];

/** Stores four commits: two in segments, and then two in tails. The topic `orders` ends at offset 4. */
async function backUp(commits: readonly Commit[], transactions: EntryTransaction[] = []) {
  const fixture = new BackupFixture();
  const { entry: orders } = await fixture.storeRecords();
  const offsetsId = 'GGGGGGGGGGGGGGGGGGGGGQ';
  fixture.addTopic(offsetsTopic, offsetsId);
  const { entry, keys } = await fixture.uploadRecords(offsetsId, (baseOffset) => {
    const [groupId, offset, by] = must(commits[baseOffset]);
    const times = { commitTimestamp: 1, expireTimestamp: -1 };
    const value = { offset, topicId: orders.topicId, leaderEpoch: 2, metadata: '', ...times };
    const record = encodeGroupRecord({ type: 'offset', groupId, topic: 'orders', partition: 0, value });
    const header = { baseOffset, partitionLeaderEpoch: 2, isTransactional: by !== undefined, ...by };
    return Chunks.of(buildBatch({ ...header, records: [{ ...record, timestamp: 1 }] }));
  });
  const entries = [orders, { ...entry, transactions }];
  await fixture.store({ partitions: new Map(entries.map((one) => [partitionId(one), one])) });
  const read = async (): Promise<Record<string, number>> => {
    const backup = must(await readBackup(fixture.bucket, {}));
    const reader = new GroupOffsetReader(fixture.world, fixture.bucket);
    const offsets = must(await reader.read(backup, must(backup.image.topics.get('orders'))));
    return Object.fromEntries(offsets.map(({ groupId, offset }) => [groupId, offset]));
  };
  return { fixture, keys, read };
}

const earlier: Commit[] = [
  ['audit', 1],
  ['billing', 1],
  ['billing', 2],
];

test("a group gets its last offset from the segments and tails, but none beyond the topic's end", async () => {
  const { read } = await backUp([...earlier, ['ahead', 9]]);
  expect(await read()).toEqual({ audit: 1, billing: 2, ahead: 4 });
});

test.each([
  { isCommitting: true, mayHaveEnded: false, billing: 3 },
  { isCommitting: false, mayHaveEnded: false, billing: 2 },
  { isCommitting: true, mayHaveEnded: true, billing: 2 },
])('an offset without a marker counts only if its own transaction is committing: %j', async ({ billing, ...state }) => {
  const transaction = { ...producer, firstOffset: 3, startedAt: 1, ...state };
  const { read } = await backUp([...earlier, ['billing', 3, producer]], [transaction]);
  expect(await read()).toEqual({ audit: 1, billing });
});

test.each([1, 3])('no outdated offset is returned if the object with commit %i is lost', async (index) => {
  const { fixture, keys, read } = await backUp([...earlier, ['billing', 3]]);
  fixture.lose(must(keys[index]));
  await expect(read()).rejects.toThrow(BucketError);
});
