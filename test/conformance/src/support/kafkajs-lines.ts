/** Produces and consumes the lines of a file with kafkajs or @tidelog/kafkajs. */
import * as ours from '@tidelog/kafkajs';
import theirs, { type CompressionTypes, type Kafka as KafkaClient, type Producer } from 'kafkajs';
import { expect } from 'vitest';
import { lineBatches, OrderedDigest } from './ordered-lines.ts';

type Library = Pick<typeof theirs, 'Kafka'>;

export const kafkajsPackages: readonly (readonly [name: string, library: Library])[] = [
  ['kafkajs', theirs],
  ['adapter', ours],
];

export function clientOf({ Kafka }: Library, bootstrap: string): KafkaClient {
  return new Kafka({
    clientId: 'conformance',
    brokers: bootstrap.split(','),
    logLevel: theirs.logLevel.NOTHING,
    // Retry for about a minute, which allows a broker to restart on a loaded machine.
    retry: { retries: 60, initialRetryTime: 50, maxRetryTime: 1000 },
  });
}

/** Sends each line of a file as one record to partition 0. */
export async function produce(
  client: KafkaClient,
  topic: string,
  path: string,
  compression: CompressionTypes,
  options = {},
): Promise<void> {
  const producer: Producer = client.producer({ ...options });
  await producer.connect();
  try {
    for (const batch of lineBatches(path, 2000)) {
      const messages = batch.map((value) => ({ value, partition: 0 }));
      await producer.send({ topic, messages, compression, acks: -1 });
    }
  } finally {
    await producer.disconnect();
  }
}

/** Consumes `wanted` records in a group, and returns their digest. */
export async function consume(client: KafkaClient, topic: string, groupId: string, wanted: number): Promise<string> {
  const consumer = client.consumer({ groupId, maxBytesPerPartition: 4 * 1024 * 1024 });
  const digest = new OrderedDigest();
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  await new Promise<void>((done, fail) => {
    const eachBatch = ({
      batch,
    }: {
      batch: { messages: { offset: string; value: Buffer | null }[] };
    }): Promise<void> => {
      try {
        for (const { offset, value } of batch.messages) digest.add(Number(offset), value);
      } catch (error) {
        fail(error instanceof Error ? error : new Error(String(error)));
      }
      if (digest.count >= wanted) done();
      return Promise.resolve();
    };
    // The consumer recovers by itself from a crash that has `restart` set.
    consumer.on(consumer.events.CRASH, ({ payload }) => void (payload.restart || fail(payload.error)));
    void consumer.run({ eachBatch }).catch(fail);
  });
  await consumer.disconnect();
  expect(digest.count).toBe(wanted);
  return digest.end();
}
