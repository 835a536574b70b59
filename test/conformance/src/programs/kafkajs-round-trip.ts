/** The kafkajs version of round-trip.ts. Usage: kafkajs-round-trip.ts BOOTSTRAP TOPIC */
import { setTimeout as sleep } from 'node:timers/promises';
import kafkajs from 'kafkajs';

const [bootstrap = '', topic = ''] = process.argv.slice(2);
const kafka = new kafkajs.Kafka({ brokers: bootstrap.split(',') });
const producer = kafka.producer();
const consumer = kafka.consumer({ groupId: topic });
await producer.connect();
await consumer.connect();
await consumer.subscribe({ topic });
await consumer.run({
  eachMessage: async ({ partition, message }) => console.log(`received ${partition} ${String(message.value)}`),
});
for (let count = 0; ; count++) {
  await producer.send({ topic, messages: [{ partition: count % 3, value: String(Date.now()) }] }).catch(console.error);
  await sleep(200);
}
