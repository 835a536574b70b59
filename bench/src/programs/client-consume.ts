/**
 * Child process that consumes a whole topic as a group member and decodes the values as strings. Receives a `ClientJob`
 * and returns its `Work`. It reads the topic once beforehand to warm up.
 */
import { Consumer as PlatformaticConsumer, stringDeserializers } from '@platformatic/kafka';
import { Kafka, string, topic as typed } from '@tidelog/client';
import kafkajs from 'kafkajs';
import type { ClientJob, ClientName } from '../support/client-job.ts';
import { serveJobs } from '../support/serve-jobs.ts';
import { startWork, type Work } from '../support/work.ts';

const maxBytes = 2 ** 20;

/** The consume loop of each client. A loop calls `read` for every value until `read` returns false. */
const readers: Readonly<
  Record<ClientName, (job: ClientJob, group: string, read: (value: string) => boolean) => Promise<void>>
> = {
  '@tidelog/client': async ({ port, topic }, group, read) => {
    await using kafka = new Kafka(`127.0.0.1:${port}`);
    const consumer = kafka.consumer({ group, topics: [typed(topic, { value: string })] });
    for await (const { value } of consumer) if (!read(value)) break;
  },
  kafkajs: async ({ port, topic }, groupId, read) => {
    const { Kafka: KafkaJs, logLevel } = kafkajs;
    const kafka = new KafkaJs({ brokers: [`127.0.0.1:${port}`], logLevel: logLevel.ERROR });
    const consumer = kafka.consumer({ groupId, maxBytesPerPartition: maxBytes });
    await consumer.connect();
    await consumer.subscribe({ topic, fromBeginning: true });
    await new Promise<void>((done) => {
      const eachMessage = ({ message }: { readonly message: { readonly value: Buffer | null } }): Promise<void> => {
        if (!read(String(message.value))) done();
        return Promise.resolve();
      };
      void consumer.run({ eachMessage });
    });
    await consumer.disconnect();
  },
  '@platformatic/kafka': async ({ port, topic }, groupId, read) => {
    const bootstrapBrokers = [`127.0.0.1:${port}`];
    const options = { clientId: 'bench', groupId, bootstrapBrokers, deserializers: stringDeserializers, maxBytes };
    const consumer = new PlatformaticConsumer(options);
    const stream = await consumer.consume({ topics: [topic], mode: 'earliest', autocommit: true });
    for await (const { value } of stream) if (!read(value)) break;
    await consumer.close(true);
  },
};

serveJobs(run);

async function run(job: ClientJob): Promise<Work> {
  await readOnce(job);
  return await readOnce(job);
}

/** Consumes the topic and measures from the first record to the last, which excludes joining the group. */
async function readOnce(job: ClientJob): Promise<Work> {
  let left = job.records;
  let endWork: ((count: number) => Work) | undefined;
  let work: Work | undefined;
  await readers[job.client](job, `bench-${process.pid}-${performance.now()}`, () => {
    endWork ??= startWork([process.pid]);
    if (--left > 0) return true;
    work ??= endWork(job.records);
    return false;
  });
  if (work === undefined) throw new Error('the consumer stopped before it received all records');
  return work;
}
