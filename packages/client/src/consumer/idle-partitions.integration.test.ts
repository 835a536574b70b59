/** The work for a record must not grow with the number of idle partitions. */
import { createNodeWorld } from '@tidelog/base';
import { afterEach, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { Kafka, string, topic, type Consumer } from '../index.ts';
import { eventually } from '../testing/share-groups.ts';
import { shareCluster } from '../testing/shared-cluster.ts';
import { AssignedPartitions } from './assigned-partitions.ts';
import { PartitionBuffer } from './partition-buffer.ts';

const settings = { 'offsets.topic.num.partitions': 1, 'transaction.state.log.num.partitions': 1 };
const shared = shareCluster({ brokers: 1, settings });
const partitions = 30;
const active = 7;
const wide = topic('wide', { key: string, value: string });

beforeAll(async () => {
  await shared.kafka.admin.createTopics({ wide: { partitions, config: { 'cleanup.policy': 'compact' } } });
  const records = Array.from({ length: partitions }, (_, partition) => ({ partition, key: `${partition}`, value: '' }));
  await shared.kafka.producer().send(wide, records);
});

afterEach(() => void vi.restoreAllMocks());

function clientWith(monotonic: () => number): Kafka {
  const world = createNodeWorld();
  const clock = { monotonic, wall: () => world.clock.wall() };
  return new Kafka({ brokers: shared.servers.bootstrap, world: { ...world, clock } });
}

async function sendToActive(): Promise<number> {
  await using producer = shared.kafka.producer();
  return (await producer.send(wide, { partition: active, key: 'active', value: '' })).offset;
}

/** Returns a function that counts how often the state of the other partitions has been read since this call. */
function countIdleVisits(): () => number {
  const getters = ['position', 'committable', 'nextCommit', 'lag', 'source', 'bufferedBytes'] as const;
  const spies = getters.map((name) => vi.spyOn(PartitionBuffer.prototype, name, 'get'));
  return () => {
    const visited = spies.flatMap(({ mock }) => mock.contexts as PartitionBuffer[]);
    return visited.filter(({ partition }) => partition !== active).length;
  };
}

type Read = (consumer: Consumer, onBatch: () => void, kafka: Kafka) => Promise<void>;

const reads: Record<string, Read> = {
  commit: (consumer, onBatch) => consumer.runBatches((batch) => consumer.commit(batch).then(onBatch)),
  'kafkajs-events': (consumer, onBatch) =>
    consumer.runBatches(async (batch) => {
      await consumer.commit(batch);
      consumer.uncommittedOffsets();
      consumer.isCaughtUp(() => false);
      onBatch();
    }),
  transform: (consumer, onBatch, kafka) =>
    consumer.transform(kafka.producer({ transactionalId: 'plain' }), onBatch, { maxWaitMs: 0 }),
  'stateful-transform': (consumer, onBatch, kafka) => {
    const state = topic('changelog', { key: string, value: string });
    return consumer.transform(kafka.producer({ transactionalId: 'stateful' }), onBatch, { state, maxWaitMs: 0 });
  },
};

test.for(Object.entries(reads))('%s does not visit the idle partitions for each batch', async ([group, read]) => {
  const clock = { limit: Infinity };
  await using kafka = clientWith(() => Math.min(performance.now(), clock.limit));
  const consumer = kafka.consumer({ group, topics: ['wide'], maxFetchWaitMs: 20 });
  let handled = Promise.withResolvers<void>();
  const reading = read(consumer, () => handled.resolve(), kafka);
  await eventually(() => expect(consumer.lag().filter(({ lag }) => lag === 0)).toHaveLength(partitions));
  await eventually(() => expect(consumer.health().problems).toEqual([]));
  // Otherwise every batch on a slow machine would overlap with the periodic update of the idle partitions.
  clock.limit = performance.now();
  const idleVisits = countIdleVisits();
  const visitsPerBatch: number[] = [];
  for (let batch = 0; batch < 5; batch++) {
    const before = idleVisits();
    handled = Promise.withResolvers();
    await Promise.all([sendToActive(), handled.promise]);
    visitsPerBatch.push(idleVisits() - before);
  }
  clock.limit = Infinity;
  // The first batch can overlap with the start, and any batch with a metadata refresh.
  expect(visitsPerBatch.slice(1)).toContain(0);
  await Promise.all([consumer.close(), reading]);
});

test('loading a table does not visit all partitions after each batch', async () => {
  const lookups = vi.spyOn(AssignedPartitions.prototype, 'get');
  await using table = await shared.kafka.table(wide);
  expect(table.size).toBeGreaterThanOrEqual(partitions);
  expect(lookups.mock.calls.length).toBeLessThan(8 * partitions);
});

test('the response time of idle partitions is updated periodically, not with every response', async () => {
  let now = performance.now();
  const kafka = clientWith(() => now);
  onTestFinished(() => kafka.close());
  const consumer = kafka.consumer({ topics: ['wide'], maxFetchWaitMs: 20 });
  void consumer.run(() => undefined);
  await eventually(() => expect(consumer.lag().filter(({ lag }) => lag === 0)).toHaveLength(partitions));

  now += 10;
  const offset = await sendToActive();
  await eventually(() => expect(consumer.lag()[active]).toMatchObject({ processed: offset + 1, ageMs: 0 }));
  expect(consumer.lag()[0]?.ageMs).toBeCloseTo(10);

  now += 100;
  await eventually(() => expect(consumer.lag()[0]?.ageMs).toBe(0));
});
