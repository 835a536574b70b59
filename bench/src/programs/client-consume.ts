/**
 * Child process that consumes a whole topic as a group member and decodes the values as strings. Receives a
 * `ConsumeJob` and returns its `Work`.
 */
import { Consumer as PlatformaticConsumer, stringDeserializers } from '@platformatic/kafka';
import { Kafka, string, topic as typed } from '@tidelog/client';
import kafkajs, { type Consumer, type EachMessagePayload } from 'kafkajs';
import type { ClientName, ConsumeJob } from '../support/client-job.ts';
import { confluentKafka } from '../support/confluent-client.ts';
import { serveJobs } from '../support/serve-jobs.ts';
import { startWork, type Work } from '../support/work.ts';

const maxBytes = 2 ** 20;

/** The consume loop of each client. A loop calls `read` for every value until `read` returns false. */
const readers: Readonly<
  Record<ClientName, (job: ConsumeJob, group: string, read: (value: string) => boolean) => Promise<void>>
> = {
  '@tidelog/client': async ({ port, topic }, group, read) => {
    await using kafka = new Kafka(`127.0.0.1:${port}`);
    const consumer = kafka.consumer({ group, topics: [typed(topic, { value: string })] });
    for await (const { value } of consumer) if (!read(value)) break;
  },
  kafkajs: async ({ port, topic }, groupId, read) => {
    const { Kafka: KafkaJs, logLevel } = kafkajs;
    const kafka = new KafkaJs({ brokers: [`127.0.0.1:${port}`], logLevel: logLevel.ERROR });
    const consumer = kafka.consumer({ groupId, maxBytesPerPartition: maxBytes, maxWaitTimeInMs: 500 });
    await consumer.connect();
    await consumer.subscribe({ topic, fromBeginning: true });
    await readEachMessage(consumer, read);
  },
  '@platformatic/kafka': async ({ port, topic }, groupId, read) => {
    const bootstrapBrokers = [`127.0.0.1:${port}`];
    const options = { clientId: 'bench', groupId, bootstrapBrokers, deserializers: stringDeserializers, maxBytes };
    const consumer = new PlatformaticConsumer(options);
    const stream = await consumer.consume({ topics: [topic], mode: 'earliest', autocommit: true, maxWaitTime: 500 });
    for await (const { value } of stream) if (!read(value)) break;
    await consumer.close(true);
  },
  '@confluentinc/kafka-javascript': async ({ port, topic }, groupId, read) => {
    // By default, librdkafka pauses for a second whenever its prefetch queue is full.
    const settings = { 'group.id': groupId, 'auto.offset.reset': 'earliest', 'fetch.queue.backoff.ms': 10 };
    const consumer = confluentKafka(`127.0.0.1:${port}`).consumer(settings);
    await consumer.connect();
    await consumer.subscribe({ topics: [topic] });
    await readEachMessage(consumer, read);
  },
};

serveJobs(readOnce);

async function readEachMessage(consumer: Consumer, read: (value: string) => boolean): Promise<void> {
  await new Promise<void>((done, reject) => {
    const eachMessage = ({ message }: EachMessagePayload): Promise<void> => {
      if (!read(String(message.value))) done();
      return Promise.resolve();
    };
    consumer.run({ eachMessage }).catch(reject);
  });
  await consumer.disconnect();
}

/** Consumes the topic and measures from the subscription, because a client may decode ahead of its first record. */
async function readOnce(job: ConsumeJob): Promise<Work> {
  let left = job.records;
  const endWork = startWork([process.pid]);
  let work: Work | undefined;
  await readers[job.client](job, `bench-${process.pid}-${performance.now()}`, () => {
    if (--left > 0) return true;
    work ??= endWork(job.records);
    return false;
  });
  if (work === undefined) throw new Error('the consumer stopped before it received all records');
  return work;
}
