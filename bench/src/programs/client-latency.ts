/**
 * Child process that sends records at a fixed rate, without waiting for acknowledgments. Receives a `LatencyJob` and
 * returns a `LatencyResult`. The first fifth of the records is a warm-up.
 */
import { openSender } from '../support/client-senders.ts';
import type { ClientWork } from '../support/client-work.ts';
import { serveJobs } from '../support/serve-jobs.ts';
import { quantileOf } from '../support/statistics.ts';

export interface LatencyJob extends ClientWork {
  readonly perSecond: number;
}

/** Latency from `send` to the acknowledgment, in milliseconds. */
export interface LatencyResult {
  readonly p50: number;
  readonly p99: number;
}

serveJobs(run);

async function run(job: LatencyJob): Promise<LatencyResult> {
  const sender = await openSender(job);
  const value = 'x'.repeat(job.valueBytes);
  const sends: Promise<number>[] = [];
  const send = async (): Promise<number> => {
    const sentAt = performance.now();
    await sender.send(`key-${sends.length}`, value);
    return performance.now() - sentAt;
  };
  await new Promise<void>((done) => {
    const startedAt = performance.now();
    const timer = setInterval(() => {
      const due = Math.min(job.records, ((performance.now() - startedAt) / 1000) * job.perSecond);
      while (sends.length < due) sends.push(send());
      if (sends.length < job.records) return;
      clearInterval(timer);
      done();
    }, 1);
  });
  const times = (await Promise.all(sends)).slice(job.records / 5);
  await sender.close();
  return { p50: quantileOf(times, 0.5), p99: quantileOf(times, 0.99) };
}
