/**
 * Child process that keeps 16 MiB of 1 KiB records outstanding in a new producer with acks=all. Receives a `BacklogJob`
 * and returns the `Work` after the lead-in, in acknowledged bytes. backlog-produce.py does the same with librdkafka.
 */
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka } from '@tidelog/client';
import kafkajs from 'kafkajs';
import { serveJobs } from '../support/serve-jobs.ts';
import { startWork, type Work } from '../support/work.ts';

export interface BacklogJob {
  readonly bootstrap: string;
  readonly topic: string;
  /** The time that TCP gets for its slow start, from the first acknowledgment. */
  readonly leadInMs: number;
  readonly durationMs: number;
}

const client = process.argv[2];
const value = randomBytes(1024);
/** kafkajs sends each array as one batch, which must fit in `message.max.bytes`. */
const messages = Array.from({ length: 512 }, () => ({ value }));
const concurrentSends = 32;

async function connect(stack: AsyncDisposableStack, { bootstrap, topic }: BacklogJob): Promise<() => Promise<unknown>> {
  if (client === '@tidelog/client') {
    const producer = stack.use(new Kafka(bootstrap)).producer();
    return () => producer.send(topic, messages);
  }
  const { Kafka: KafkaJs, logLevel } = kafkajs;
  const producer = new KafkaJs({ brokers: bootstrap.split(','), logLevel: logLevel.ERROR }).producer();
  await producer.connect();
  stack.defer(() => producer.disconnect());
  return () => producer.send({ topic, acks: -1, messages });
}

serveJobs(async (job: BacklogJob): Promise<Work> => {
  await using stack = new AsyncDisposableStack();
  const send = await connect(stack, job);
  await send();
  const stop = new AbortController();
  let bytes = 0;
  const senders = Array.from({ length: concurrentSends }, async () => {
    while (!stop.signal.aborted) {
      await send();
      bytes += messages.length * value.length;
    }
  });
  await sleep(job.leadInMs);
  const endWork = startWork([process.pid]);
  const bytesBefore = bytes;
  await sleep(job.durationMs);
  const work = endWork(bytes - bytesBefore);
  stop.abort();
  await Promise.all(senders);
  return work;
});
