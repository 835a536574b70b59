/** The batches of several partitions share a transaction. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { createNodeWorld, silentLogger } from '@tidelog/base';
import { expect, onTestFinished, test } from 'vitest';
import { double, Kafka, KafkaError, string, topic, type Transaction } from '../../index.ts';
import { eventually } from '../../testing/share-groups.ts';
import { shareCluster } from '../../testing/shared-cluster.ts';

const settings = { 'offsets.topic.num.partitions': 1, 'transaction.state.log.num.partitions': 1 };
const shared = shareCluster({ brokers: 1, settings });
const partitions = [0, 1, 2];

/**
 * Creates a worker that counts one record in each partition. Its first transaction begins when all partitions are
 * ready, and its clock then pauses until the transaction ends, so that a busy machine cannot split the batches.
 */
async function worker(name: string, onDecode = (_call: number): unknown => undefined) {
  await shared.kafka.admin.createTopics({ [name]: { partitions: partitions.length } });
  await using writer = shared.kafka.producer();
  await writer.send(
    name,
    partitions.map((partition) => ({ partition, value: '' })),
  );
  const world = createNodeWorld();
  let pausedAt: number | undefined;
  let skippedMs = 0;
  const clock = { monotonic: () => (pausedAt ?? world.clock.monotonic()) + skippedMs, wall: () => world.clock.wall() };
  const kafka = new Kafka({
    brokers: shared.servers.bootstrap,
    logger: silentLogger,
    retryBackoffMs: 10,
    world: { ...world, clock },
    requestListener: { onCompleted: ({ api }) => void (api.name === 'Produce' && (pausedAt = undefined)) },
  });
  onTestFinished(() => kafka.close());
  let decoded = 0;
  const deserialize = async (): Promise<string> => {
    if (++decoded === 1) {
      await eventually(() => expect(consumer.lag().map(({ lag }) => lag)).toEqual([1, 1, 1]));
      await eventually(() => expect(consumer.health().problems.join()).not.toContain('Restoring'));
      pausedAt = world.clock.monotonic();
    }
    await onDecode(decoded);
    return '';
  };
  const topics = [topic(name, { value: { ...string, deserialize } })];
  const consumer = kafka.consumer({ group: name, topics, stopAtEnd: true, maxFetchWaitMs: 20 });
  const producer = kafka.producer({ transactionalId: name });
  const changelog = topic(`${name}-counts`, { key: string, value: double });
  const sizes = new Map<Transaction, number>();
  /** Resolves with the number of batches in each transaction. */
  const run = async (after?: (call: number) => unknown): Promise<number[]> => {
    let calls = 0;
    await consumer.transform(
      producer,
      ({ partition }, transaction, state) => {
        sizes.set(transaction, (sizes.get(transaction) ?? 0) + 1);
        state.set(`p${partition}`, (state.get(`p${partition}`) ?? 0) + 1);
        return after?.(++calls);
      },
      { state: changelog },
    );
    return [...sizes.values()];
  };
  const expectCountedOnce = async (): Promise<void> => {
    await using table = await shared.kafka.table(changelog);
    expect(Object.fromEntries(table)).toEqual({ p0: 1, p1: 1, p2: 1 });
    await eventually(async () =>
      expect(await kafka.admin.committedOffsets(name)).toEqual({ [name]: { 0: 1, 1: 1, 2: 1 } }),
    );
  };
  return { consumer, run, expectCountedOnce, skipTime: (ms: number) => void (skippedMs += ms) };
}

test('one transaction commits the state and offsets of all ready partitions', async () => {
  const { run, expectCountedOnce } = await worker('together');
  expect(await run()).toEqual([3]);
  await expectCountedOnce();
});

test('after an abort, each batch is repeated in its own transaction', async () => {
  const { run, expectCountedOnce } = await worker('aborted');
  const error = new KafkaError('TRANSACTION_ABORTABLE', 'failed');
  expect(await run((call) => call === 3 && Promise.reject(error))).toEqual([3, 1, 1, 1]);
  await expectCountedOnce();
});

test('slow handlers do not add up to the transaction timeout', async () => {
  const { run, skipTime } = await worker('slow');
  expect(await run(() => skipTime(101))).toEqual([1, 1, 1]);
});

test('a deserializer that hangs does not keep the transaction open', async () => {
  const hang = (): Promise<void> => new Promise(() => skipTime(1001));
  const { run, skipTime, expectCountedOnce } = await worker('hanging', (call) => call === 3 && hang());
  expect(await run()).toEqual([2, 1, 1, 1]);
  await expectCountedOnce();
});

test('a transaction takes no further batch after stop()', async () => {
  const { run, consumer } = await worker('stopped');
  expect(await run(() => consumer.stop())).toEqual([1]);
});

test('callbacks run in the async context of transform(), and one batch cannot change it for another', async () => {
  const caller = new AsyncLocalStorage<string>();
  const seen = new Set<string | undefined>();
  const note = (): unknown => seen.add(caller.getStore());
  const { run } = await caller.run('new', () => worker('context', note));
  await caller.run('transform', () => run(() => (note(), caller.enterWith('batch'))));
  expect(seen).toEqual(new Set(['transform']));
});
