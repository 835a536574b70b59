/** Child process that reads a topic from its start to its current end, and returns the number of records. */
import { Kafka } from '@tidelog/client';
import { serveJobs } from '../support/serve-jobs.ts';

serveJobs(async ({ bootstrap, topic }: { readonly bootstrap: string; readonly topic: string }): Promise<number> => {
  await using kafka = new Kafka(bootstrap);
  const consumer = kafka.consumer({ topics: [topic], isolation: 'read_uncommitted', stopAtEnd: true });
  let records = 0;
  for await (const { messages } of consumer.batches()) records += messages.length;
  return records;
});
