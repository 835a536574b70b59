/** Migrates a consumer group from kafkajs one member at a time while records are being produced. */
import { Kafka, roundRobin } from '@tidelog/client';
import { createCluster } from '@tidelog/testing';
import kafkajs from 'kafkajs';
import { expect, test } from 'vitest';
import * as ours from './index.ts';

const partitions = 6;
const options = { groupId: 'orders', heartbeatInterval: 100, maxWaitTimeInMs: 50, rebalanceTimeout: 10_000 };

test('a rolling migration from kafkajs loses and duplicates no records', async () => {
  await using servers = await createCluster({ brokers: 1, settings: { 'group.initial.rebalance.delay.ms': '0' } });
  const config = { brokers: servers.bootstrapBrokers, logLevel: kafkajs.logLevel.NOTHING };
  const admin = new ours.Kafka(config).admin();
  await admin.createTopics({ topics: [{ topic: 'orders', numPartitions: partitions }] });

  const seen = new Map<string, string[]>();
  const joined: string[] = [];
  const member = async (name: string, { Kafka }: Pick<typeof kafkajs, 'Kafka'>): Promise<() => Promise<void>> => {
    const consumer = new Kafka({ ...config, clientId: name }).consumer(options);
    consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => void joined.push(payload.groupProtocol));
    await consumer.connect();
    await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
    await consumer.run({
      eachMessage: ({ message }) => {
        const value = String(message.value);
        seen.set(value, [...(seen.get(value) ?? []), name]);
        return Promise.resolve();
      },
    });
    return () => consumer.disconnect();
  };

  const producer = new ours.Kafka(config).producer();
  await producer.connect();
  let sent = 0;
  const more = async (): Promise<void> => {
    const messages = Array.from({ length: partitions * 5 }, () => ({ value: `${sent++}` }));
    await producer.send({ topic: 'orders', messages });
    await expect.poll(() => seen.size, { timeout: 30_000 }).toBe(sent);
  };

  const old = [await member('old-1', kafkajs), await member('old-2', kafkajs)];
  await more();
  const fresh = [await member('new-1', ours)];
  await more();
  await old[0]?.();
  await more();
  fresh.push(await member('new-2', ours));
  await more();
  await old[1]?.();
  await more();
  expect([...seen].filter(([, names]) => names.length > 1)).toEqual([]);
  expect(new Set([...seen.values()].flat())).toEqual(new Set(['old-1', 'old-2', 'new-1', 'new-2']));
  // Once the kafkajs members are gone, clients with the standard `roundrobin` assignor can join.
  await using other = new Kafka(servers.bootstrap);
  const consumer = other.consumer({
    group: 'orders',
    topics: ['orders'],
    protocol: 'classic',
    assignors: [roundRobin],
  });
  const run = consumer.run(() => undefined);
  await expect.poll(() => joined.at(-1), { timeout: 30_000 }).toBe('roundrobin');
  await consumer.close();
  await run;
  for (const leave of fresh) await leave();
  await Promise.all([producer.disconnect(), admin.disconnect()]);
});
