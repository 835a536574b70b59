import { must } from '@tidelog/base';
import { EndTxn, ErrorCode, Produce } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { scriptedMirror } from './testing/scripted-mirror.ts';

test("the next process continues with a partition's latest checkpoint and offset map", async () => {
  const { journal, partition, reload } = await scriptedMirror();
  const last = { nextOffset: 9, partitionLeaderEpoch: 0 };
  partition.plan({ ranges: [{ offset: 5, count: 4 }], last }, 9);
  await journal.save();
  const restored = must((await reload()).partition(partition.source, partition.target.topicId));
  expect([restored.checkpoint.planned, restored.position]).toEqual([4, 5]);
});

test('a recreated topic on either side does not inherit a position', async () => {
  const { to, journal, partition } = await scriptedMirror();
  const topicId = to.topicIdOf('recreated');
  expect(journal.partition({ ...partition.source, topicId }, partition.target.topicId)).toBeUndefined();
  expect(journal.partition(partition.source, topicId)).toBeUndefined();
});

test('a save repeats the entries of a failed one', async () => {
  const { to, journal, reload } = await scriptedMirror();
  journal.set('cutOverAt', 1);
  to.failNext(Produce, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  await expect(journal.save()).rejects.toMatchObject({ code: 'TOPIC_AUTHORIZATION_FAILED' });
  await journal.save();
  expect((await reload()).get('cutOverAt')).toBe(1);
});

test('a save does not share a transaction that has begun without its entries', async () => {
  const { to, journal, reload } = await scriptedMirror();
  const second = Promise.withResolvers<void>();
  void to.delayNext(EndTxn, () => {
    journal.set('cutOverAt', 2);
    second.resolve(journal.save());
  });
  journal.set('cutOverAt', 1);
  await Promise.all([journal.save(), second.promise]);
  expect((await reload()).get('cutOverAt')).toBe(2);
});

test('touch detects a takeover although no entry has changed, and nothing is written afterward', async () => {
  const { to, journal } = await scriptedMirror();
  to.failNext(EndTxn, ErrorCode.PRODUCER_FENCED);
  await expect(journal.touch()).rejects.toMatchObject({ code: 'PRODUCER_FENCED' });
  expect(journal.fenced.aborted).toBe(true);
  await expect(journal.save()).rejects.toMatchObject({ code: 'PRODUCER_FENCED' });
  expect(to.writes.at(-1)).toBe('EndTxn commit: PRODUCER_FENCED');
});
