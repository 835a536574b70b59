import { PartitionBuffer } from '@tidelog/client/testing';
import { expect, onTestFinished, test } from 'vitest';
import { LinkedCluster } from '../efficiency/linked-cluster.ts';
import { wrap } from '../mutations/mutating.ts';
import { KeyOrderRun } from './key-order-run.ts';

test.each([1, 2])('order by key survives deploys, crashes, seeks and truncations (seed %i)', async (seed) => {
  expect(await new KeyOrderRun(seed).run()).toBeGreaterThan(0);
});

test('detects the mutation: the consumer trusts its finished ranges after a truncation', async () => {
  onTestFinished(wrap(PartitionBuffer.prototype, 'hasStaleRanges', () => () => false));
  await expect(new KeyOrderRun(1).run()).rejects.toMatchObject({ invariant: 'offset skipped' });
});

test('a busy key is healthy at the read-ahead limit, and a handler that hangs there is reported', async () => {
  const cluster = new LinkedCluster(1);
  const kafka = cluster.client('application');
  await cluster.run(async () => {
    await kafka.admin.createTopics({ orders: { partitions: 1 } });
    await kafka.producer().send(
      'orders',
      Array.from({ length: 100 }, () => ({ key: 'busy', value: 'order' })),
    );
    const consumer = kafka.consumer({ topics: ['orders'], maxBufferedBytes: 5000 });
    void consumer.run(({ offset }) => cluster.sleep(offset === 30 ? 60_000 : 1000), { orderBy: 'key', concurrency: 2 });
    for (let seconds = 0; seconds < 30; seconds++) {
      await cluster.sleep(1000);
      expect(consumer.health().problems).toEqual([]);
    }
    await cluster.sleep(15_000);
    expect(consumer.health().problems).toEqual([expect.stringMatching(/orders-0 .* at offset 30 /)]);
  });
});
