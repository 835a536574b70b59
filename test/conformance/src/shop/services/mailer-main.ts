/** Sends each receipt to the customer in the parent process. One job in a hundred is postponed. */
import { RetryLater } from '@tidelog/client';
import { connect, receiptQueue, serve } from './environment.ts';

await using kafka = connect();
const worker = receiptQueue(kafka).work(
  async ({ value, createdAt }) => {
    if (value.id % 100 === 0 && Date.now() < createdAt + 1000) throw new RetryLater({ delayMs: 1000 });
    await new Promise((resolve) => void process.send?.(value, resolve));
  },
  { concurrency: 200 },
);
void serve().then(() => worker.stop());
await worker.closed;
