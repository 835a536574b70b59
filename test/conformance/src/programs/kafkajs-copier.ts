/** Copies a topic exactly once with kafkajs, until it is killed or fails. Usage: kafkajs-copier.ts BOOTSTRAP FROM TO */
import kafkajs from 'kafkajs';

const atOnce = 100;
const [bootstrap = '', from = '', to = ''] = process.argv.slice(2);
const kafka = new kafkajs.Kafka({ brokers: bootstrap.split(','), logLevel: kafkajs.logLevel.ERROR });
const producer = kafka.producer({ transactionalId: to, idempotent: true, maxInFlightRequests: 1 });
const consumer = kafka.consumer({ groupId: to, sessionTimeout: 6000, heartbeatInterval: 1000 });
await producer.connect();
// Run an empty transaction, which ends any transaction that the previous process left open. This must happen before the
// consumer fetches its offsets, because kafkajs does not request stable offsets.
await (await producer.transaction()).abort();
await consumer.connect();
await consumer.subscribe({ topic: from, fromBeginning: true });
consumer.on(consumer.events.CRASH, () => process.exit(1));
// A rebalance fetches the offsets again, possibly before the last transaction's markers have made them stable.
let hasJoined = false;
consumer.on(consumer.events.GROUP_JOIN, () => {
  if (hasJoined) process.exit(1);
  hasJoined = true;
});
await consumer.run({
  autoCommit: false,
  eachBatch: async ({ batch: { partition, messages }, ...group }) => {
    for (let at = 0; at < messages.length; at += atOnce) {
      await copy(partition, messages.slice(at, at + atOnce));
      // If this handler throws, kafkajs delivers the batch again, including the part that is already copied.
      await group.heartbeat().catch(exit);
    }
  },
});

async function copy(partition: number, messages: readonly kafkajs.KafkaMessage[]): Promise<void> {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: to, messages: messages.map(({ value }) => ({ value, partition })) });
    const offset = String(Number(messages.at(-1)?.offset) + 1);
    const topics = [{ topic: from, partitions: [{ partition, offset }] }];
    await transaction.sendOffsets({ consumerGroupId: to, topics });
    await transaction.commit();
  } catch (error) {
    // The transaction's outcome is unknown.
    exit(error);
  }
}

/** Ends this process. The next one resumes from the committed offsets. */
function exit(error: unknown): never {
  console.error(error);
  process.exit(1);
}
