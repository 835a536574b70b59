/**
 * Child process that produces keyed records of 100 bytes with acks=all, one per `send` call. Receives a `ProduceJob`
 * and returns its `Work`. All jobs of a process use the same producer.
 */
import { Producer as PlatformaticProducer, stringSerializers } from '@platformatic/kafka';
import { Kafka } from '@tidelog/client';
import kafkajs from 'kafkajs';
import type { ClientName, ProduceJob } from '../support/client-job.ts';
import { confluentKafka } from '../support/confluent-client.ts';
import { serveJobs } from '../support/serve-jobs.ts';
import { startWork, type Work } from '../support/work.ts';

type Send = (key: string) => Promise<unknown>;

const value = 'x'.repeat(100);

/** Each client keeps its default for idempotence, which is enabled only in @tidelog/client. */
const senders: Readonly<Record<ClientName, (broker: string, topic: string) => Send | Promise<Send>>> = {
  '@tidelog/client': (broker, topic) => {
    const producer = new Kafka(broker).producer();
    return (key) => producer.send(topic, { key, value });
  },
  kafkajs: async (broker, topic) => {
    const { Kafka: KafkaJs, logLevel } = kafkajs;
    const producer = new KafkaJs({ brokers: [broker], logLevel: logLevel.ERROR }).producer();
    await producer.connect();
    return (key: string) => producer.send({ topic, acks: -1, messages: [{ key, value }] });
  },
  '@platformatic/kafka': (broker, topic) => {
    const options = { clientId: 'bench', bootstrapBrokers: [broker], serializers: stringSerializers };
    const producer = new PlatformaticProducer(options);
    return (key) => producer.send({ acks: -1, messages: [{ topic, key, value }] });
  },
  '@confluentinc/kafka-javascript': async (broker, topic) => {
    // Confluent recommends linger.ms=0 for applications that await each send.
    const producer = confluentKafka(broker).producer({ acks: -1, 'linger.ms': 0 });
    await producer.connect();
    return (key: string) => producer.send({ topic, messages: [{ key, value }] });
  },
};

let sender: Send | undefined;

serveJobs(async ({ client, port, topic, inFlight, durationMs }: ProduceJob): Promise<Work> => {
  const send = (sender ??= await senders[client](`127.0.0.1:${port}`, topic));
  await send('connect');
  const endWork = startWork([process.pid]);
  const endsAt = performance.now() + durationMs;
  let sent = 0;
  const sendOneByOne = async (): Promise<void> => {
    while (performance.now() < endsAt) await send(`key-${sent++ % 10_000}`);
  };
  await Promise.all(Array.from({ length: inFlight }, sendOneByOne));
  return endWork(sent);
});
