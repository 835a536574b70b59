/**
 * Child process that runs one producer. Receives a `TransactJob` and returns a `TransactResult`. It sends a fixed
 * number of records at a time, and then either commits them as a transaction or just waits for their acknowledgments.
 */
import { Kafka, type Producer } from '@tidelog/client';
import { serveJobs } from '../support/serve-jobs.ts';

export interface TransactJob {
  readonly port: number;
  readonly topic: string;
  readonly isTransactional: boolean;
  readonly groups: number;
  readonly recordsPerGroup: number;
  readonly recordBytes: number;
}

export interface TransactResult {
  readonly seconds: number;
  /** Commit latency of each transaction, from the acknowledgment of its last record until the commit completed. */
  readonly commitMs: readonly number[];
}

const partitions = 6;
const producers = new Map<string, Producer>();

serveJobs(run);

async function run(job: TransactJob): Promise<TransactResult> {
  const { isTransactional, groups, recordsPerGroup, recordBytes, topic } = job;
  const value = 'x'.repeat(recordBytes);
  const producer = producerFor(job);
  const commitMs: number[] = [];
  const startedAt = performance.now();
  for (let group = 0; group < groups; group++) {
    const records = Array.from({ length: recordsPerGroup }, (_, i) => ({ value, partition: i % partitions }));
    if (isTransactional) {
      let writtenAt = 0;
      await producer.transaction(async (transaction) => {
        await Promise.all(records.map((record) => transaction.send(topic, record)));
        writtenAt = performance.now();
      });
      commitMs.push(performance.now() - writtenAt);
    } else await Promise.all(records.map((record) => producer.send(topic, record)));
  }
  return { seconds: (performance.now() - startedAt) / 1000, commitMs };
}

/** Reuses producers across jobs, so that their connections stay open and their code stays optimized. */
function producerFor({ port, isTransactional }: TransactJob): Producer {
  const key = `${port} ${isTransactional}`;
  let producer = producers.get(key);
  if (producer === undefined) {
    producer = new Kafka(`127.0.0.1:${port}`).producer(isTransactional ? { transactionalId: 'bench' } : {});
    producers.set(key, producer);
  }
  return producer;
}
