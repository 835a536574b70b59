import type { Fetch, ResponseOf } from '@tidelog/protocol';
import { expect, test, vi } from 'vitest';
import type { RequestEvent } from '../cluster/request-event.ts';
import { Kafka } from '../kafka.ts';
import { eventually } from '../testing/share-groups.ts';
import { shareCluster } from '../testing/shared-cluster.ts';
import { recordBytesOf } from './fetcher.ts';

const shared = shareCluster({ brokers: 1 });
const value = Buffer.alloc(1000);
/** The size of a batch with one such value. */
const batchBytes = 1070;

/** Creates a client that records its requests, and the record bytes of each fetch that returns any. */
function observedClient(): Kafka & { readonly apis: string[]; readonly fetches: number[] } {
  const apis: string[] = [];
  const fetches: number[] = [];
  const onCompleted = ({ api, response }: RequestEvent): void => {
    apis.push(api.name);
    const bytes = api.name === 'Fetch' && response ? recordBytesOf(response as ResponseOf<typeof Fetch>) : 0;
    if (bytes > 0) fetches.push(bytes);
  };
  const kafka = new Kafka({ brokers: shared.servers.bootstrap, requestListener: { onCompleted } });
  return Object.assign(kafka, { apis, fetches });
}

/** Creates a topic with `count` batches of one record. */
async function fill(name: string, { partitions, count }: { partitions: number; count: number }): Promise<void> {
  await shared.kafka.admin.createTopics({ [name]: { partitions } });
  const records = Array.from({ length: count }, (_, i) => ({ value, partition: i % partitions }));
  await shared.kafka.producer({ batchBytes: 1 }).send(name, records);
}

const sum = (numbers: readonly number[]): number => numbers.reduce((one, other) => one + other, 0);

test('a loop that pauses often downloads each record once', async () => {
  await fill('often', { partitions: 1, count: 40 });
  await using kafka = observedClient();
  const consumer = kafka.consumer({ topics: ['often'], stopAtEnd: true });
  const offsets: number[] = [];
  for await (const { offset } of consumer) {
    offsets.push(offset);
    consumer.pause('often');
    setImmediate(() => consumer.resume('often'));
  }
  expect(offsets).toEqual([...Array(40).keys()]);
  expect(sum(kafka.fetches)).toBe(40 * batchBytes);
});

test('partitions that keep pausing stay within the memory bound, and each other one keeps its share', async () => {
  await fill('stuck', { partitions: 4, count: 400 });
  await fill('live', { partitions: 6, count: 120 });
  await using kafka = observedClient();
  const maxBufferedBytes = 100_000;
  const consumer = kafka.consumer({ topics: ['stuck', 'live'], maxBufferedBytes, maxFetchWaitMs: 10 });
  consumer.pause('live');
  let attempts = 0;
  let live = 0;
  void consumer.runBatches(async (batch) => {
    if (batch.topic === 'live') {
      live += batch.messages.length;
      return;
    }
    // This round trip lets the consumer prefetch while the handler holds the partition's records.
    await kafka.admin.describeCluster();
    consumer.pause('stuck', batch.partition);
    batch.redeliverUnprocessed();
    if (++attempts <= 100) setImmediate(() => consumer.resume('stuck', batch.partition));
  });
  await eventually(() => expect(attempts).toBe(104));
  const retainedBytes = sum(kafka.fetches.splice(0));
  expect(retainedBytes).toBeGreaterThanOrEqual(maxBufferedBytes);
  expect(retainedBytes).toBeLessThan(2 * maxBufferedBytes + 5 * batchBytes);
  consumer.resume('live');
  await eventually(() => expect(live).toBe(120));
  // Half of a share holds four batches, and one fetch serves all six partitions.
  expect(Math.max(...kafka.fetches)).toBe(6 * 4 * batchBytes);
});

test('the requests of a start and the work for a record do not grow with the partitions', async () => {
  const partitions = 50;
  await fill('wide', { partitions, count: partitions });
  await using kafka = observedClient();
  let seen = 0;
  void kafka.consumer({ topics: ['wide'] }).run(() => void seen++);
  await eventually(() => expect(seen).toBe(partitions));
  expect(kafka.apis.filter((name) => name.includes('Offset'))).toEqual(['ListOffsets', 'OffsetForLeaderEpoch']);
  const leaderOf = vi.spyOn(kafka.cluster.metadata.image, 'leaderOf');
  const producer = shared.kafka.producer();
  for (let i = 0; i < 40; i++) await producer.send('wide', { value, partition: 7 });
  await eventually(() => expect(seen).toBe(partitions + 40));
  expect(leaderOf.mock.calls.length).toBeLessThan(40 * 10);
});
