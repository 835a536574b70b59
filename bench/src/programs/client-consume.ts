/**
 * Child process that consumes a whole topic as a group member and decodes the values as strings. Receives a
 * `ConsumeJob` and returns a `ClientSpeed`. It reads the topic once beforehand to warm up.
 */
import { connect } from 'node:net';
import { Consumer as PlatformaticConsumer, stringDeserializers } from '@platformatic/kafka';
import { Kafka, string, topic as typed } from '@tidelog/client';
import { measureSpeed, type ClientName, type ClientSpeed, type ClientWork } from '../support/client-work.ts';
import { FrameCounter } from '../support/frame-counter.ts';
import { fetchRequest } from '../support/requests.ts';
import { serveJobs } from '../support/serve-jobs.ts';
import kafkajs from 'kafkajs';

/**
 * The clients that can be measured. `socket` is not a real client: it does only the minimum work that any client must
 * do, which gives a lower bound on the cost of consuming.
 */
export type ReaderName = ClientName | 'socket';

/** `records` must be the number of records in the topic. */
export type ConsumeJob = ClientWork<ReaderName>;

const maxBytes = 2 ** 20;

/** The consume loop of each client. A loop calls `read` for every value until `read` returns false. */
const readers: Readonly<
  Record<ReaderName, (job: ConsumeJob, group: string, read: (value: string) => boolean) => Promise<void>>
> = {
  tidelog: async ({ port, topic }, group, read) => {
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
  platformatic: async ({ port, topic }, groupId, read) => {
    const bootstrapBrokers = [`127.0.0.1:${port}`];
    const options = { clientId: 'bench', groupId, bootstrapBrokers, deserializers: stringDeserializers, maxBytes };
    const consumer = new PlatformaticConsumer(options);
    const stream = await consumer.consume({ topics: [topic], mode: 'earliest', autocommit: true });
    for await (const { value } of stream) if (!read(value)) break;
    await consumer.close(true);
  },
  /** Slices the raw responses into value-sized strings, ignoring record boundaries. */
  socket: async ({ port, topic, valueBytes }, _group, read) => {
    const frame = fetchRequest(topic, { offset: 0, maxBytes });
    const responses = new FrameCounter();
    const socket = connect({ port, host: '127.0.0.1', noDelay: true });
    await new Promise<void>((done, fail) => {
      socket.on('error', fail).on('data', (chunk: Buffer) => {
        for (let at = 0; at + valueBytes <= chunk.length; at += valueBytes) {
          if (!read(chunk.toString('latin1', at, at + valueBytes))) return done();
        }
        if (responses.push(chunk) > 0) socket.write(frame);
      });
      socket.write(frame);
    });
    socket.destroy();
  },
};

serveJobs(run);

async function run(job: ConsumeJob): Promise<ClientSpeed> {
  await readOnce(job);
  return await readOnce(job);
}

/** Consumes the topic and measures from the first record to the last, which excludes joining the group. */
async function readOnce(job: ConsumeJob): Promise<ClientSpeed> {
  let left = job.records;
  let speedOf = measureSpeed();
  let speed: ClientSpeed | undefined;
  await readers[job.client](job, `bench-${process.pid}-${performance.now()}`, () => {
    if (left === job.records) speedOf = measureSpeed();
    if (--left > 0) return true;
    speed ??= speedOf(job.records);
    return false;
  });
  if (speed === undefined) throw new Error('the consumer stopped before it received all records');
  return speed;
}
