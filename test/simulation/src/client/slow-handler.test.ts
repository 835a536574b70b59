/** Tests that a consumer with a slow handler serves all its partitions. */
import { expect, test } from 'vitest';
import { LinkedCluster } from '../efficiency/linked-cluster.ts';

test('a slow handler alternates between partitions with a backlog, and keeps the order of each', async () => {
  const cluster = new LinkedCluster(1);
  const kafka = cluster.client('application');
  const partitions = [0, 1, 2];
  const offsets = Array.from({ length: 20 }, (_, offset) => offset);
  await cluster.run(async () => {
    await kafka.admin.createTopics({ orders: { partitions: partitions.length } });
    const records = partitions.flatMap((partition) => offsets.map(() => ({ partition, value: 'x' })));
    await kafka.producer().send('orders', records);
    const handled: { partition: number; offset: number }[] = [];
    await kafka.consumer({ topics: ['orders'], stopAtEnd: true }).run(async ({ partition, offset }) => {
      handled.push({ partition, offset });
      await cluster.sleep(700);
    });
    expect(new Set(handled.slice(0, 9).map(({ partition }) => partition))).toEqual(new Set(partitions));
    for (const partition of partitions)
      expect(handled.filter((one) => one.partition === partition).map(({ offset }) => offset)).toEqual(offsets);
  });
});
