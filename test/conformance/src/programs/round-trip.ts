/**
 * Produces the current time to a topic's three partitions, and prints each record that a group consumer receives. The
 * clients have default settings. Usage: round-trip.ts BOOTSTRAP TOPIC
 */
import { Kafka } from '@tidelog/client';

const [bootstrap = '', topic = ''] = process.argv.slice(2);
const kafka = new Kafka(bootstrap);
const producer = kafka.producer();
let count = 0;
setInterval(() => {
  producer.send(topic, { partition: count++ % 3, value: String(Date.now()) }).catch(console.error);
}, 200);
for await (const { partition, value } of kafka.consumer({ group: topic, topics: [topic] }))
  console.log(`received ${partition} ${String(value)}`);
