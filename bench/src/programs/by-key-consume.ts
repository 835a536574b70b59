/**
 * Child process that handles a topic's records in order per key, for a fixed time from the first one. Receives a
 * `ByKeyJob` and returns the `Work` of the healthy keys.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { must } from '@tidelog/base';
import { Kafka } from '@tidelog/client';
import kafkajs, { type Consumer, type EachBatchPayload, type EachMessagePayload } from 'kafkajs';
import type { ByKeyJob } from '../support/client-job.ts';
import { confluentKafka } from '../support/confluent-client.ts';
import { serveJobs } from '../support/serve-jobs.ts';
import { startWork, type Work } from '../support/work.ts';

interface KeyedMessage {
  readonly key: Buffer | null;
  readonly offset: number | string;
}

type Handle = (message: KeyedMessage) => Promise<void>;

const retryMs = 1000;

serveJobs(measure);

async function measure(job: ByKeyJob): Promise<Work> {
  const started = Promise.withResolvers<void>();
  const latestOffsets = new Map<number, number>();
  let count = 0;
  let isOver = false;
  const handle: Handle = async (message) => {
    if (isOver) return;
    started.resolve();
    await sleep(job.handlerMs);
    const key = Number(String(message.key));
    if (key < job.stuckKeys) throw new Error('the key is stuck');
    // The clients would treat an exception as a failure of the handler.
    if (Number(message.offset) <= (latestOffsets.get(key) ?? -1)) process.abort();
    latestOffsets.set(key, Number(message.offset));
    count++;
  };
  const group = `bench-${process.pid}-${performance.now()}`;
  await using _ = job.method === 'run' ? startTidelog(job, group, handle) : await startOther(job, group, handle);
  await started.promise;
  const endWork = startWork([process.pid]);
  await sleep(job.durationMs);
  isOver = true;
  return endWork(count);
}

function startTidelog({ port, topic, concurrency }: ByKeyJob, group: string, handle: Handle): AsyncDisposable {
  const logger = { debug() {}, info() {}, warn() {}, error: console.error };
  const kafka = new Kafka({ brokers: `127.0.0.1:${port}`, logger });
  const backoff = { baseMs: retryMs, maxMs: retryMs };
  void kafka
    .consumer({ group, topics: [topic] })
    .run(handle, { orderBy: 'key', concurrency, attempts: Infinity, backoff });
  return kafka;
}

/** Neither client orders by key. `eachMessage` runs one handler per partition, and `eachBatch` needs extra code. */
async function startOther(job: ByKeyJob, groupId: string, handle: Handle): Promise<AsyncDisposable> {
  const consumer = await connect(job, groupId);
  const limited = limit(job.concurrency, handle);
  const untilHandled: Handle = async (message) => {
    for (;;) {
      try {
        return await limited(message);
      } catch {
        await sleep(retryMs);
      }
    }
  };
  const eachMessage = ({ message }: EachMessagePayload): Promise<void> => untilHandled(message);
  const eachBatch = async ({ batch }: EachBatchPayload): Promise<void> => {
    const byKey = Map.groupBy(batch.messages, ({ key }) => String(key));
    const handleInOrder = async (messages: readonly KeyedMessage[]): Promise<void> => {
      for (const message of messages) await untilHandled(message);
    };
    await Promise.all(Array.from(byKey.values(), handleInOrder));
  };
  const handler = job.method === 'eachBatch' ? { eachBatch } : { eachMessage };
  await consumer.run({ ...handler, partitionsConsumedConcurrently: job.partitions });
  return { [Symbol.asyncDispose]: () => consumer.disconnect() };
}

async function connect({ client, port, topic }: ByKeyJob, groupId: string): Promise<Consumer> {
  const broker = `127.0.0.1:${port}`;
  if (client === 'kafkajs') {
    const kafka = new kafkajs.Kafka({ brokers: [broker], logLevel: kafkajs.logLevel.ERROR });
    const consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 100 });
    await consumer.connect();
    await consumer.subscribe({ topic, fromBeginning: true });
    return consumer;
  }
  // By default, a batch has at most 32 messages, and librdkafka pauses for a second whenever its queue is full.
  const tuning = { 'js.consumer.max.batch.size': -1, 'fetch.queue.backoff.ms': 10 };
  const consumer = confluentKafka(broker).consumer({ 'group.id': groupId, 'auto.offset.reset': 'earliest', ...tuning });
  await consumer.connect();
  await consumer.subscribe({ topics: [topic] });
  return consumer;
}

/** Runs at most `concurrency` calls at a time, in call order. */
function limit(concurrency: number, handle: Handle): Handle {
  const waiting: (() => void)[] = [];
  let free = concurrency;
  return async (message) => {
    if (--free < 0) await new Promise<void>((resolve) => void waiting.push(resolve));
    try {
      await handle(message);
    } finally {
      if (free++ < 0) must(waiting.shift())();
    }
  };
}
