/**
 * Child process that produces keyed records of 100 bytes with acks=all, one per `send` call. Receives a `ClientJob` and
 * returns its `Work`. It first sends a tenth as many records to warm up.
 */
import { Producer as PlatformaticProducer, stringSerializers } from '@platformatic/kafka';
import { Kafka } from '@tidelog/client';
import kafkajs from 'kafkajs';
import type { ClientJob, ClientName } from '../support/client-job.ts';
import { serveJobs } from '../support/serve-jobs.ts';
import { startWork, type Work } from '../support/work.ts';

type Send = (key: string) => Promise<unknown>;

const value = 'x'.repeat(100);
const inFlight = 100;

/** kafkajs and @platformatic/kafka run without idempotence, because it would limit them to one send in flight. */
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
};

serveJobs(async ({ client, port, topic, records }: ClientJob): Promise<Work> => {
  const send = await senders[client](`127.0.0.1:${port}`, topic);
  await sendAll(send, records / 10);
  const endWork = startWork([process.pid]);
  await sendAll(send, records);
  return endWork(records);
});

async function sendAll(send: Send, records: number): Promise<void> {
  let next = 0;
  const sendOneByOne = async (): Promise<void> => {
    while (next < records) await send(`key-${next++ % 10_000}`);
  };
  await Promise.all(Array.from({ length: inFlight }, sendOneByOne));
}
