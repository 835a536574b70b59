/**
 * Child process that runs a kafkajs program on either kafkajs or @tidelog/kafkajs. Receives a `KafkaJsJob` and returns
 * a `KafkaJsResult`.
 */
import * as ours from '@tidelog/kafkajs';
import theirs, { type Kafka } from 'kafkajs';
import { serveJobs } from '../support/serve-jobs.ts';

export type PackageName = 'adapter' | 'kafkajs';

export interface KafkaJsJob {
  readonly package: PackageName;
  readonly port: number;
  readonly topic: string;
  readonly work: 'single' | 'batches' | 'eachMessage' | 'eachBatch';
  readonly records: number;
}

export interface KafkaJsResult {
  readonly perSecond: number;
  readonly cpuMicrosPerRecord: number;
}

const value = 'x'.repeat(100);
const inFlight = 100;
const perBatch = 100;

serveJobs(run);

async function run(job: KafkaJsJob): Promise<KafkaJsResult> {
  const { Kafka: Client }: Pick<typeof theirs, 'Kafka'> = job.package === 'adapter' ? ours : theirs;
  const kafka = new Client({ brokers: [`127.0.0.1:${job.port}`], logLevel: theirs.logLevel.ERROR });
  const isProducing = job.work === 'single' || job.work === 'batches';
  return await (isProducing ? produce(kafka, job) : consume(kafka, job));
}

async function produce(kafka: Kafka, { topic, work, records }: KafkaJsJob): Promise<KafkaJsResult> {
  const producer = kafka.producer();
  await producer.connect();
  const size = work === 'single' ? 1 : perBatch;
  const sendAll = async (count: number): Promise<void> => {
    let next = 0;
    const sendOneByOne = async (): Promise<void> => {
      while (next < count) {
        const from = next;
        next += size;
        const messages = Array.from({ length: size }, (_, i) => ({ key: `key-${(from + i) % 10_000}`, value }));
        await producer.send({ topic, messages });
      }
    };
    await Promise.all(Array.from({ length: inFlight / (size === 1 ? 1 : 10) }, sendOneByOne));
  };
  await sendAll(records / 10);
  const result = await measured(records, () => sendAll(records));
  await producer.disconnect();
  return result;
}

/**
 * Measures consumer throughput. The first tenth of the records is a warm-up and is not measured, so the time to join
 * the group is excluded too.
 */
async function consume(kafka: Kafka, { topic, work, records, package: name }: KafkaJsJob): Promise<KafkaJsResult> {
  const consumer = kafka.consumer({ groupId: `${name}-${process.pid}`, maxWaitTimeInMs: 100 });
  await consumer.connect();
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  const begun = Promise.withResolvers<void>();
  const done = Promise.withResolvers<void>();
  let seen = 0;
  let warm = 0;
  const onSeen = (count: number): Promise<void> => {
    seen += count;
    if (warm === 0 && seen >= records / 10) {
      warm = seen;
      begun.resolve();
    }
    if (seen >= records) done.resolve();
    return Promise.resolve();
  };
  await consumer.run(
    work === 'eachMessage'
      ? { eachMessage: () => onSeen(1) }
      : { eachBatch: ({ batch }) => onSeen(batch.messages.length) },
  );
  await begun.promise;
  const result = await measured(records - warm, () => done.promise);
  await consumer.disconnect();
  return result;
}

async function measured(records: number, work: () => Promise<void>): Promise<KafkaJsResult> {
  const cpu = process.cpuUsage();
  const startedAt = performance.now();
  await work();
  const seconds = (performance.now() - startedAt) / 1000;
  const { user, system } = process.cpuUsage(cpu);
  return { perSecond: records / seconds, cpuMicrosPerRecord: (user + system) / records };
}
