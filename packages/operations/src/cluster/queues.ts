/** Builds the views of job queues (`kafka.queue()`). Reading them never creates a topic or changes a setting. */
import { bytes, KafkaError, type Kafka, type Queue } from '@tidelog/client';
import { mapConcurrently } from '@tidelog/base';
import type { QueueSummary } from '../views/queues.ts';

/** Monitoring must not wait for a leader election, so a status that takes longer than this is unknown. */
const timeoutMs = 5000;
/** The most requests in flight. It is high because each queue of an unavailable leader occupies one for `timeoutMs`. */
const concurrency = 256;

/** @throws {KafkaError} `UNKNOWN_TOPIC_OR_PARTITION` if the queue does not exist. */
export async function existingQueue(kafka: Kafka, name: string): Promise<Queue<Buffer>> {
  if ((await kafka.listQueues()).includes(name)) return kafka.queue(name, { value: bytes });
  const text = `Cannot find queue ${name}. Check its name, and that this principal has Describe on its topic`;
  throw new KafkaError('UNKNOWN_TOPIC_OR_PARTITION', text);
}

/** Returns the topics to mark as queues. A topic list must also work on Apache Kafka, so a failure marks none. */
export async function readQueueNames(kafka: Kafka): Promise<Set<string>> {
  try {
    return new Set(await kafka.listQueues({ timeoutMs }));
  } catch (error) {
    if (error instanceof KafkaError) return new Set();
    throw error;
  }
}

export async function readQueues(kafka: Kafka, names: readonly string[]): Promise<QueueSummary[]> {
  return await mapConcurrently([...names], concurrency, (name) => readQueue(kafka, name));
}

async function readQueue(kafka: Kafka, name: string): Promise<QueueSummary> {
  try {
    return { name, status: await kafka.queue(name).describe({ timeoutMs }) };
  } catch (error) {
    if (error instanceof KafkaError) return { name };
    throw error;
  }
}
