/**
 * Consumes a topic in the group of the same name, and prints each record as Kafka's console consumer does.
 * Usage: print-records.ts CLIENT BOOTSTRAP TOPIC
 */
import { Kafka } from '@tidelog/client';
import { Kafka as DropIn } from '@tidelog/kafkajs';
import kafkajs from 'kafkajs';

const [client, bootstrap = '', topic = ''] = process.argv.slice(2);

function print({ offset, value }: { readonly offset: number | string; readonly value: unknown }): void {
  console.log(`Offset:${offset}\t${String(value)}`);
}

if (client === 'kafkajs' || client === 'drop-in') {
  const config = { brokers: [bootstrap] };
  const kafka = client === 'kafkajs' ? new kafkajs.Kafka(config) : new DropIn(config);
  const consumer = kafka.consumer({ groupId: topic, maxWaitTimeInMs: 500 });
  await consumer.connect();
  await consumer.subscribe({ topics: [topic] });
  await consumer.run({ eachMessage: async ({ message }: { message: Parameters<typeof print>[0] }) => print(message) });
} else {
  const kafka = new Kafka(bootstrap);
  const options = { group: topic, topics: [topic] };
  const consumer = client === 'tidelog-share' ? kafka.shareConsumer(options) : kafka.consumer(options);
  for await (const message of consumer) print(message);
}
