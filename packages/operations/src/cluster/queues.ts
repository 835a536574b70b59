/** Builds the views of job queues (`kafka.queue()`). Reading them never creates a topic or changes a setting. */
import { brokerError, ErrorCode, KafkaError, queueNames, queueTopics, settle, type Kafka } from '@tidelog/client';
import type { QueueSummary } from '../views/queues.ts';
import { acquiredRecords, type ShareReport } from './core/acquired-records.ts';
import type { Visibility } from './visibility.ts';

export interface QueueSources {
  readonly kafka: Kafka;
  /** The health reports of the brokers. Without them, the number of running jobs is unknown. */
  readonly reports: readonly ShareReport[];
  readonly visibility: Visibility;
}

/** Monitoring must not wait for a leader election, so a figure that takes longer than this is unknown. */
const readOptions = { timeoutMs: 5000 };
/** Counting the dead jobs reads a topic, whose length the queue's owner chooses. */
const maxCountMs = 10_000;
/** Limits the requests in flight on a cluster with many queues. */
const concurrency = 8;

/** Returns the sorted names of the queues whose topic and share group are visible. */
export async function listQueues({ admin }: Kafka, visibility: Visibility): Promise<string[]> {
  return queueNames(await admin.listTopics())
    .filter((name) => visibility.canDescribe('TOPIC', name) && visibility.canDescribe('GROUP', name))
    .toSorted();
}

/** @throws {KafkaError} `UNKNOWN_TOPIC_OR_PARTITION` if one of the queue's topics does not exist. */
export async function checkQueueExists({ cluster: { metadata } }: Kafka, name: string): Promise<void> {
  const { jobs, delayed, dead } = queueTopics(name);
  await metadata.refresh([jobs, delayed, dead]);
  for (const topic of [jobs, delayed, dead]) {
    if (metadata.topic(topic) !== undefined) continue;
    const errorCode = metadata.image.errorOf(topic) ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    throw brokerError(`Cannot find topic ${topic} of queue ${name}`, errorCode);
  }
}

export async function readQueues(sources: QueueSources, names: readonly string[]): Promise<QueueSummary[]> {
  const { kafka, visibility } = sources;
  const visible = names.filter((name) => visibility.canDescribe('GROUP', name));
  const { results, failures } = await settle(kafka.admin.describeShareGroups(visible, readOptions));
  const workers = new Map(Object.entries(results).map(([name, { members }]) => [name, members.length]));
  // A queue without a group has no workers, because the first worker creates the group.
  for (const [name, { code }] of Object.entries(failures)) if (code === 'GROUP_ID_NOT_FOUND') workers.set(name, 0);
  const queues: QueueSummary[] = [];
  const next = names.entries();
  const readNext = async (): Promise<void> => {
    for (const [index, name] of next)
      queues[index] = { name, ...(await readJobCounts(sources, name)), workers: workers.get(name) };
  };
  await Promise.all(Array.from({ length: concurrency }, readNext));
  return queues;
}

async function readJobCounts(
  { kafka, reports, visibility }: QueueSources,
  name: string,
): Promise<Omit<QueueSummary, 'name' | 'workers'>> {
  const topics = queueTopics(name);
  const signal = AbortSignal.timeout(maxCountMs);
  const counts = await kafka
    .queue(name)
    .counts({ ...readOptions, signal })
    .catch((error: unknown) => {
      if (error instanceof KafkaError || signal.aborted) return undefined;
      throw error;
    });
  const isVisible = (both: string): boolean =>
    visibility.canDescribe('TOPIC', both) && visibility.canDescribe('GROUP', both);
  const topic = kafka.cluster.metadata.topic(topics.jobs);
  const running = topic && acquiredRecords(name, topic, reports);
  // The two figures are read at different times, so their difference can be negative.
  const pending = counts && Math.max(0, counts.pending - (running ?? 0));
  return {
    ...(isVisible(topics.jobs) && { pending, running }),
    ...(isVisible(topics.delayed) && { delayed: counts?.delayed }),
    ...(visibility.canDescribe('TOPIC', topics.dead) && { dead: counts?.dead }),
  };
}
