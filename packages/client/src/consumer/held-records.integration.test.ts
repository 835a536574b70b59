import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { Chunks, must } from '@tidelog/base';
import { buildBatch } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { topic } from '../serde/topic.ts';
import { shareCluster } from '../testing/shared-cluster.ts';
import { PartitionBuffer, type RecordLease } from './partition-buffer.ts';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

const shared = shareCluster({ brokers: 1 });

test('a slow record does not retain the processed records after it', async () => {
  const buffer = new PartitionBuffer(topic('orders'), 0, 0);
  buffer.seek(0);
  const batch = buildBatch({ records: Array.from({ length: 500 }, () => ({ key: null, value: null, timestamp: 1 })) });
  const options = { isReadCommitted: false, fetchedBytes: 0, maxBufferedBytes: 1000 };
  buffer.accept({ records: Chunks.of(batch), abortedTransactions: null }, options);
  const slow = must(buffer.take(1));
  const processed: WeakRef<RecordLease>[] = [];
  for (let lease = buffer.take(1); lease !== undefined; lease = buffer.take(1)) {
    lease.markProcessed();
    lease.release();
    processed.push(new WeakRef(lease));
  }
  await setImmediate();
  collect();
  expect(processed.filter((lease) => lease.deref() !== undefined).length).toBeLessThan(100);
  expect(buffer.committable).toBe(0);
  slow.markProcessed();
  expect(buffer.committable).toBe(500);
});

test('messages that wait for a slow message with their key count toward maxBufferedBytes', async () => {
  const { kafka } = shared;
  const value = Buffer.alloc(100_000);
  await kafka.admin.createTopics({ hot: {} });
  await kafka
    .producer()
    .send('hot', [...Array.from({ length: 20 }, () => ({ key: 'hot', value })), { key: 'cold', value }]);
  await using consumer = kafka.consumer({ topics: ['hot'], stopAtEnd: true, maxBufferedBytes: 250_000 });
  const keys: string[] = [];
  const handle = async ({ key, offset }: { key: Buffer | null; offset: number }): Promise<void> => {
    // Without the limit, the consumer would use this time to read all the way to the other key.
    if (offset === 0) for (let requests = 0; requests < 100; requests++) await kafka.admin.listTopics();
    keys.push(String(key));
  };
  await consumer.run(handle, { orderBy: 'key', concurrency: 2 });
  expect([keys[0], keys.length]).toEqual(['hot', 21]);
});
