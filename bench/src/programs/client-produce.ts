/**
 * Child process that produces keyed records with acks=all. Each `send` call carries one record, and up to `inFlight`
 * calls are pending at a time. Receives a `ProduceJob` and returns a `ClientSpeed`. It first sends a tenth as many
 * records to warm up.
 */
import { openSender, type Sender } from '../support/client-senders.ts';
import { measureSpeed, type ClientSpeed, type ClientWork } from '../support/client-work.ts';
import { serveJobs } from '../support/serve-jobs.ts';

export interface ProduceJob extends ClientWork {
  readonly inFlight: number;
}

serveJobs(run);

async function run(job: ProduceJob): Promise<ClientSpeed> {
  const client = await openSender(job);
  const value = 'x'.repeat(job.valueBytes);
  await sendAll(client, value, { ...job, records: job.records / 10 });
  const speedOf = measureSpeed();
  await sendAll(client, value, job);
  const speed = speedOf(job.records);
  await client.close();
  return speed;
}

async function sendAll(client: Sender, value: string, { records, inFlight }: ProduceJob): Promise<void> {
  let next = 0;
  const sendOneByOne = async (): Promise<void> => {
    while (next < records) await client.send(`key-${next++ % 10_000}`, value);
  };
  await Promise.all(Array.from({ length: inFlight }, sendOneByOne));
}
