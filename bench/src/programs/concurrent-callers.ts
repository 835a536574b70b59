/** Child process in which many callers share one client. Receives a `CallersJob`, and returns the number of calls. */
import { Kafka, routeTo, throwIfError } from '@tidelog/client';
import { OffsetCommit } from '@tidelog/protocol';
import { serveJobs } from '../support/serve-jobs.ts';

export interface CallersJob {
  readonly kind: 'transactions' | 'commits';
  readonly bootstrap: string;
  readonly topic: string;
  readonly callers: number;
  readonly durationMs: number;
}

type Call = () => Promise<unknown>;

const value = 'x'.repeat(100);
/** By job. The callers outlive a round, so that only the warm-up includes their connections and lookups. */
const callersOf = new Map<string, Call[]>();

function transactionCaller(kafka: Kafka, topic: string, caller: number): Call {
  const producer = kafka.producer({ transactionalId: `${topic}-${caller}` });
  return () => producer.transaction((transaction) => transaction.send(topic, { key: `${caller}`, value }));
}

/** Sends a request for each commit, as librdkafka does for asynchronous commits. `Consumer.commit` would merge them. */
function commitCaller({ cluster }: Kafka, topic: string): Call {
  let committedOffset = 0;
  return async () => {
    committedOffset++;
    const topics = [{ name: topic, partitions: [{ partitionIndex: 0, committedOffset, committedMetadata: '' }] }];
    const request = { groupId: topic, generationIdOrMemberEpoch: -1, memberId: '', topics };
    // Later versions need the topic's ID.
    const response = await cluster.request(routeTo.groupCoordinator(topic), OffsetCommit, request, { maxVersion: 9 });
    throwIfError('Cannot commit', response.topics[0]?.partitions[0]?.errorCode ?? -1);
  };
}

function createCallers({ kind, bootstrap, topic, callers }: CallersJob): Call[] {
  const kafka = new Kafka(bootstrap);
  const create = kind === 'commits' ? commitCaller : transactionCaller;
  return Array.from({ length: callers }, (_, caller) => create(kafka, topic, caller));
}

serveJobs(async (job: CallersJob): Promise<number> => {
  const key = JSON.stringify(job);
  const callers = callersOf.get(key) ?? createCallers(job);
  callersOf.set(key, callers);
  const endAt = performance.now() + job.durationMs;
  let count = 0;
  const repeat = async (call: Call): Promise<void> => {
    for (; performance.now() < endAt; count++) await call();
  };
  await Promise.all(callers.map(repeat));
  return count;
});
