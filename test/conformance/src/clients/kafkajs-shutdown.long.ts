/** Checks the shutdown of a @tidelog/kafkajs consumer whose handler outlasts the client's default close timeout. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka, logLevel } from '@tidelog/kafkajs';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';

test('disconnect waits for a handler that runs for 40 seconds, and commits its offset', async () => {
  await using servers = await createCluster();
  const kafka = new Kafka({ brokers: servers.bootstrapBrokers, logLevel: logLevel.NOTHING });
  const producer = kafka.producer();
  const consumer = kafka.consumer({ groupId: 'jobs' });
  const admin = kafka.admin();
  await producer.connect();
  await producer.send({ topic: 'jobs', messages: [{ value: 'long' }] });
  await consumer.subscribe({ topic: 'jobs', fromBeginning: true });
  const started = Promise.withResolvers<void>();
  await consumer.run({
    eachMessage: async () => {
      started.resolve();
      await sleep(40_000);
    },
  });
  await started.promise;
  await consumer.disconnect();
  expect(await admin.fetchOffsets({ groupId: 'jobs' })).toMatchObject([{ partitions: [{ offset: '1' }] }]);
  await Promise.all([producer.disconnect(), admin.disconnect()]);
});
