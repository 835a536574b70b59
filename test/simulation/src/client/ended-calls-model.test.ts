/**
 * Generates writes that time out or are aborted at any point: during a lookup, while the client connects, or in flight.
 * Once a call has ended and its bytes have crossed the link, it must change nothing, or it could undo the next call.
 */
import { modelSeeds, SeededRandom } from '@tidelog/base';
import type { CallOptions, Kafka } from '@tidelog/client';
import { expect, test } from 'vitest';
import { LinkedCluster } from '../efficiency/linked-cluster.ts';
import { oneOf } from '../random-choice.ts';

interface Write {
  readonly call: (kafka: Kafka, step: number, options: CallOptions) => Promise<unknown>;
  /** Returns the state that the call changes. */
  readonly read: (kafka: Kafka) => Promise<unknown>;
}

const steps = 60;
/** The time that a broker gets to apply a request that has arrived. */
const applyMs = 100;

const writes = {
  commit: {
    call: ({ admin }, step, options) => admin.alterConsumerGroupOffsets('billing', { orders: { 0: step } }, options),
    read: ({ admin }) => admin.listConsumerGroupOffsets(['billing']),
  },
  fence: {
    call: ({ admin }, _, options) => admin.fenceProducers(['invoicer'], options),
    read: ({ admin }) => admin.describeTransactions(['invoicer']),
  },
  deleteRecords: {
    call: ({ admin }, step, options) => admin.deleteRecords({ orders: { 0: step } }, options),
    read: ({ admin }) => admin.listOffsets({ orders: 'earliest' }),
  },
  createTopic: {
    call: ({ admin }, step, options) => admin.createTopics({ [`topic-${step}`]: { partitions: 1 } }, options),
    read: ({ admin }) => admin.listTopics(),
  },
} satisfies Record<string, Write>;

test.each(modelSeeds(2))('a call that has ended sends no further write: seed %i', async (seed) => {
  const random = new SeededRandom(seed);
  const cluster = new LinkedCluster(3);
  const observer = cluster.client('observer');
  const outcomes = new Set<string>();
  await cluster.run(async () => {
    await cluster.sleep(5000);
    await observer.admin.createTopics({ orders: { partitions: 1 } });
    await observer.producer().send(
      'orders',
      Array.from({ length: steps }, () => ({ value: 'order' })),
    );
    for (const { call } of Object.values(writes)) await call(observer, 0, {});

    let kafka = cluster.client('caller');
    for (let step = 1; step <= steps; step++) {
      if (random.next() < 0.6) {
        await kafka.close();
        kafka = cluster.client('caller');
      }
      const rttMs = 300 + random.below(500);
      for (const { hostName } of cluster.sim.nodes) cluster.shape('caller', hostName, { rttMs, mbitPerSecond: 100 });
      const [name, { call, read }] = oneOf(random, Object.entries(writes));
      const timeoutMs = 1 + random.below(10 * rttMs);
      const controller = new AbortController();
      void cluster.sleep(timeoutMs).then(() => controller.abort());
      const options = oneOf(random, [{ timeoutMs }, { signal: controller.signal }]);
      const [{ status }] = await Promise.allSettled([call(kafka, step, options)]);
      outcomes.add(status);

      await cluster.sleep(rttMs / 2 + applyMs);
      const state = await read(observer);
      await cluster.sleep(10 * rttMs);
      expect(await read(observer), `${name} in step ${step}`).toEqual(state);
    }
  }, 1_000_000);
  expect(outcomes).toEqual(new Set(['fulfilled', 'rejected']));
});
