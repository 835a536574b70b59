/** Tests that a consumer with a slow handler serves all its partitions. */
import type { Consumer, Message } from '@tidelog/client';
import { expect, test } from 'vitest';
import { LinkedCluster } from '../efficiency/linked-cluster.ts';

type Read = (consumer: Consumer, handle: (message: Message) => Promise<void>) => Promise<void>;

const readers: Record<string, Read> = {
  run: (consumer, handle) => consumer.run(handle),
  async 'for await'(consumer, handle) {
    for await (const message of consumer) await handle(message);
  },
  async batches(consumer, handle) {
    for await (const batch of consumer.batches({ maxMessages: 3 })) for (const message of batch) await handle(message);
  },
};

test.each(Object.entries(readers))('%s alternates between backlogs, and keeps the order of each', async (_, read) => {
  const cluster = new LinkedCluster(1);
  const kafka = cluster.client('application');
  const partitions = [0, 1, 2];
  const offsets = Array.from({ length: 20 }, (_none, offset) => offset);
  await cluster.run(async () => {
    await kafka.admin.createTopics({ orders: { partitions: partitions.length } });
    const records = partitions.flatMap((partition) => offsets.map(() => ({ partition, value: 'x' })));
    await kafka.producer().send('orders', records);
    const handled: { partition: number; offset: number }[] = [];
    const consumer = kafka.consumer({ group: 'shipping', topics: ['orders'], stopAtEnd: true });
    await read(consumer, async ({ partition, offset }) => {
      handled.push({ partition, offset });
      await cluster.sleep(700);
    });
    await consumer.close();
    expect(new Set(handled.slice(0, 9).map(({ partition }) => partition))).toEqual(new Set(partitions));
    for (const partition of partitions)
      expect(handled.filter((one) => one.partition === partition).map(({ offset }) => offset)).toEqual(offsets);
    expect(await kafka.admin.committedOffsets('shipping')).toEqual({ orders: { 0: 20, 1: 20, 2: 20 } });
  });
});
