import { Kafka } from '@tidelog/client';
import { allVisible, readGroup, readGroups } from '@tidelog/operations';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';

test('the lag of a group is unknown, not zero, while one of its partitions is offline', async () => {
  await using cluster = await createCluster({ brokers: 3 });
  await using kafka = new Kafka(cluster.bootstrap);
  await kafka.admin.createTopics({ spread: { assignment: [[1], [2], [3]] }, local: { assignment: [[1]] } });
  await kafka.producer().send('spread', { value: 'unread', partition: 2 });
  await kafka.admin.alterConsumerGroupOffsets('billing', { spread: 'earliest', local: 'earliest' });
  expect((await readGroup(kafka, 'billing', allVisible)).lag).toBe(1);

  await cluster.stop(3);
  const totals = async () => {
    const views = [await readGroup(kafka, 'billing', allVisible), ...(await readGroups(kafka, allVisible))];
    return views.map(({ lag, lagMs, topics }) => [lag, lagMs, topics.map((topic) => topic.lag)]);
  };
  const unknown = [undefined, undefined, [0, undefined]];
  await expect.poll(totals, { timeout: 60_000 }).toEqual([unknown, unknown]);
}, 120_000);
