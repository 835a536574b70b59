/** Reads the priced orders with the kafkajs drop-in, and adds a job for each receipt. */
import { connect, connectDropIn, receiptQueue, serve, type Receipt } from './environment.ts';

await using kafka = connect();
const receipts = receiptQueue(kafka);
const consumer = connectDropIn().consumer({ groupId: 'billing' });
await consumer.connect();
await consumer.subscribe({ topic: 'priced-orders', fromBeginning: true });
await consumer.run({
  eachBatch: async ({ batch }) => {
    const jobs = batch.messages.map(({ value }) => JSON.parse(String(value)) as Receipt);
    await receipts.addBulk(jobs.map((value) => ({ value, id: `receipt-${value.id}` })));
  },
});
await serve();
await consumer.disconnect();
