/**
 * Child process that gives a cluster a fixed amount of work. A step sends one 1 KiB record to each of a number of
 * partitions, with acks=all, and waits until a consumer has received them all. The next step continues with the next
 * partitions. Only one step is in flight, so a slower broker does not receive larger batches.
 *
 * The producer and the consumer of a topic stay connected between jobs, so a job measures no connection setup.
 */
import { randomBytes } from 'node:crypto';
import { Kafka } from '@tidelog/client';
import { must } from '@tidelog/base';
import { serveJobs } from '../support/serve-jobs.ts';

export interface StepsJob {
  readonly bootstrap: string;
  /** A topic that no other client writes to. It must be empty before its first job. */
  readonly topic: string;
  readonly partitions: number;
  readonly recordsPerStep: number;
  readonly steps: number;
}

const value = randomBytes(1024);

function connect({ bootstrap, topic, partitions }: StepsJob): (records: number) => Promise<void> {
  // Only `flush` sends the records, so a step is one request per leader.
  const producer = new Kafka(bootstrap).producer({ lingerMs: 10_000 });
  const consumer = new Kafka(bootstrap).consumer({ topics: [topic], from: 'earliest', isolation: 'read_uncommitted' });
  const messages = consumer[Symbol.asyncIterator]();
  let sent = 0;
  return async (records) => {
    for (let i = 0; i < records; i++) producer.enqueue(topic, { value, partition: sent++ % partitions });
    await producer.flush();
    for (let i = 0; i < records; i++) must((await messages.next()).value);
  };
}

const stepsByTopic = new Map<string, ReturnType<typeof connect>>();

serveJobs(async (job: StepsJob): Promise<'done'> => {
  const key = `${job.bootstrap}/${job.topic}`;
  const step = stepsByTopic.get(key) ?? connect(job);
  stepsByTopic.set(key, step);
  for (let i = 0; i < job.steps; i++) await step(job.recordsPerStep);
  return 'done';
});
