/** Tests which checkpoint a topic is restored from. A request for the group offsets selects it without a write. */
import { testSettings } from '@tidelog/config/testing';
import type { Controller } from '@tidelog/controller';
import { partitionId } from '@tidelog/remote';
import { BackupFixture } from '@tidelog/remote/testing';
import { expect, test } from 'vitest';
import { GroupOffsetReader } from './group-offsets.ts';
import { restoreTopic } from './restore-topic.ts';

/** The first checkpoint has the topic `orders`. Each checkpoint is 30 seconds later than the previous one. */
async function backedUp() {
  const fixture = new BackupFixture();
  const { world, bucket } = fixture;
  const { entry } = await fixture.storeRecords();
  const selectedTime = async ({ at = -1, acceptsPartial = false, historyMs = 1_000_000 } = {}) => {
    const deps = {
      world,
      bucket,
      settings: testSettings({ 'remote.history.ms': historyMs }),
      controller: { image: fixture.image } as Controller,
      collector: { historyStartKey: undefined },
      offsets: new GroupOffsetReader(world, bucket),
    };
    const request = { name: 'orders', newName: 'copy', at, acceptsPartial, configs: [], offsetsOnly: true };
    return (await restoreTopic(deps, request)).time;
  };
  const endingAt = (endOffset: number) => new Map([[partitionId(entry), { ...entry, endOffset }]]);
  return { fixture, topicId: entry.topicId, endingAt, selectedTime };
}

test('a deleted topic is restored from its last checkpoint, even if another topic has taken its name', async () => {
  const { fixture, topicId, endingAt, selectedTime } = await backedUp();
  const last = await fixture.store({ partitions: endingAt(4) });
  fixture.apply({ type: 'removeTopic', topicId });
  fixture.addTopic('orders', 'NNNNNNNNNNNNNNNNNNNNNQ');
  await fixture.store({ dropsTopic: true });
  expect(await selectedTime()).toBe(last.time);
});

test('a partial checkpoint is skipped silently only if it has no newer records of the topic', async () => {
  const { fixture, endingAt, selectedTime } = await backedUp();
  const consistent = await fixture.store({ partitions: endingAt(4) });
  await fixture.store({ partitions: endingAt(4), isConsistent: false });
  expect(await selectedTime()).toBe(consistent.time);
  const partial = await fixture.store({ partitions: endingAt(5), isConsistent: false });
  await expect(selectedTime()).rejects.toThrow('--newest');
  expect(await selectedTime({ acceptsPartial: true })).toBe(partial.time);
});

test('a checkpoint is rejected once the garbage collector may delete its objects', async () => {
  const { fixture, endingAt, selectedTime } = await backedUp();
  const { time: at } = await fixture.store({ partitions: endingAt(4) });
  for (let later = 0; later < 2; later++) await fixture.store({ partitions: endingAt(4) });
  expect(await selectedTime({ at, historyMs: 60_000 })).toBe(at);
  await expect(selectedTime({ at, historyMs: 30_000 })).rejects.toThrow('the history begins at');
});
