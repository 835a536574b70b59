/** Copies a topic exactly once with @tidelog/client, until it is killed or fails. Usage: copier.ts BOOTSTRAP FROM TO */
import { Kafka } from '@tidelog/client';

const [bootstrap = '', from = '', to = ''] = process.argv.slice(2);
const kafka = new Kafka(bootstrap);
const consumer = kafka.consumer({ group: to, topics: [from] });
await consumer.transform(
  kafka.producer({ transactionalId: to }),
  (batch, transaction) => {
    for (const { partition, value } of batch) void transaction.send(to, { partition, value });
  },
  { maxMessages: 100 },
);
