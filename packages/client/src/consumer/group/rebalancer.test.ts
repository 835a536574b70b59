import { once } from 'node:events';
import { ConsumerGroupHeartbeat, ErrorCode, OffsetCommit } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { ScriptedBroker, settle } from '../../testing/scripted-broker.ts';
import type { ConsumerOptions } from '../options.ts';

async function start(options: Pick<ConsumerOptions, 'commit' | 'onAssigned' | 'onRevoked'> = {}) {
  const broker = await ScriptedBroker.start();
  broker.append('orders-0', 'ab');
  return { broker, consumer: broker.kafka.consumer({ group: 'billing', topics: ['orders'], ...options }) };
}

/** Returns true once the member has told the coordinator that it owns no partition. */
function hasReleased(broker: ScriptedBroker): boolean {
  const heartbeats = broker.requestsOf(ConsumerGroupHeartbeat);
  return heartbeats.some(({ memberEpoch, topicPartitions }) => memberEpoch > 0 && topicPartitions?.length === 0);
}

test('a revoked partition is released only after its handler, onRevoked and the commit', async () => {
  const steps: string[] = [];
  const step = async (name: string): Promise<void> => {
    await settle();
    steps.push(hasReleased(broker) ? `${name} after the release` : name);
  };
  const { broker, consumer } = await start({ onRevoked: () => step('onRevoked') });
  void broker.delayNext(OffsetCommit, () => step('commit'));
  void consumer.run(async ({ value }, { signal }) => {
    broker.assign([]);
    await once(signal, 'abort');
    await settle();
    await step(String(value));
  });
  await expect.poll(() => hasReleased(broker), { interval: 1 }).toBe(true);
  expect([...steps, ...broker.writes]).toEqual(['a', 'onRevoked', 'commit', 'OffsetCommit orders-0@1']);
});

test('nothing is committed for a lost partition, and its next assignment begins at the committed offset', async () => {
  const { broker, consumer } = await start();
  const handled: string[] = [];
  await consumer.run(async ({ value }, { signal }) => {
    handled.push(String(value));
    if (handled.length === 3) return consumer.stop();
    if (handled.length === 1) return;
    broker.failNext(ConsumerGroupHeartbeat, ErrorCode.FENCED_MEMBER_EPOCH);
    await once(signal, 'abort');
    await consumer.commit();
  });
  await consumer.close();
  expect([...handled, ...broker.writes]).toEqual(['a', 'b', 'a', 'OffsetCommit orders-0@1']);
});

test('a partition delivers nothing until onAssigned has chosen its position', async () => {
  const { consumer } = await start({ onAssigned: () => settle().then(() => consumer.seek('orders', 0, 1)) });
  expect(await consumer[Symbol.asyncIterator]().next()).toMatchObject({ value: { offset: 1 } });
});

test('with manual commits, a revocation commits nothing', async () => {
  const { broker, consumer } = await start({ commit: 'manual' });
  await consumer.run(() => consumer.stop());
  await consumer.close();
  expect(broker.writes).toEqual([]);
});
