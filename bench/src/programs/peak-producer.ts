/**
 * Child process that produces records as fast as @tidelog/client can, with acks=all and idempotence. Receives a
 * `PeakJob` and returns the seconds from the first record to the last acknowledgment.
 */
import { randomBytes } from 'node:crypto';
import { Kafka, type ProducerOptions } from '@tidelog/client';
import { sampleEvents } from '../support/sample-events.ts';
import { serveJobs } from '../support/serve-jobs.ts';

export interface PeakJob {
  readonly bootstrap: string;
  readonly topic: string;
  readonly records: number;
  /** If set, the values are random bytes of this size. Otherwise they are JSON events of 100 bytes. */
  readonly recordBytes?: number;
  readonly options: ProducerOptions;
}

/** There are more events than fit in one batch, so that compression cannot find repeated values. */
const events = sampleEvents(20_000);

serveJobs(async ({ bootstrap, topic, records, recordBytes, options }: PeakJob): Promise<number> => {
  const values = recordBytes === undefined ? events : [randomBytes(recordBytes)];
  await using kafka = new Kafka(bootstrap);
  const producer = kafka.producer({ ...options, acks: 'all' });
  const startedAt = performance.now();
  for (let i = 0; i < records; i++) {
    if (!producer.enqueue(topic, { value: values[i % values.length] ?? null })) await producer.ready();
  }
  await producer.flush();
  return (performance.now() - startedAt) / 1000;
});
