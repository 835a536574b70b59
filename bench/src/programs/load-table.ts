/** Child process that loads a table. Receives a `LoadTableJob` and returns a `LoadTableResult`. */
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { Kafka, string, topic } from '@tidelog/client';
import { serveJobs } from '../support/serve-jobs.ts';

export interface LoadTableJob {
  readonly port: number;
  readonly name: string;
}

export interface LoadTableResult {
  readonly size: number;
  readonly seconds: number;
  readonly maxDelayMs: number;
}

serveJobs(async ({ port, name }: LoadTableJob): Promise<LoadTableResult> => {
  await using kafka = new Kafka(`127.0.0.1:${port}`);
  const delays = monitorEventLoopDelay({ resolution: 1 });
  delays.enable();
  const startedAt = performance.now();
  const { size } = await kafka.table(topic(name, { key: string, value: string }));
  return { size, seconds: (performance.now() - startedAt) / 1000, maxDelayMs: delays.max / 1e6 };
});
