/**
 * Child process that runs a broker with the web console, 10,000 topics and 1,000 groups. Each group has committed
 * offsets for one topic.
 */
import { Kafka } from '@tidelog/client';
import { createCluster, freePorts } from '@tidelog/testing';

export interface ConsoleNode {
  readonly address: string;
}

const topics = 10_000;
const groups = 1000;
const atOnce = 50;

process.on('disconnect', () => process.exit());
const [port = 0] = await freePorts(1);
const address = `http://localhost:${port}/`;
const settings = { 'admin.listeners': address.slice(0, -1), 'num.partitions': 1 };
const cluster = await createCluster({ brokers: 1, settings });
const kafka = new Kafka(cluster.bootstrap);
const names = Array.from({ length: topics }, (_, i) => `team-${i % 40}.events-${i}`);
for (let at = 0; at < topics; at += 1000) {
  await kafka.admin.createTopics(Object.fromEntries(names.slice(at, at + 1000).map((name) => [name, {}])));
}
const producer = kafka.producer();
await Promise.all(names.slice(0, groups).map((name) => producer.send(name, { value: 'first' })));
for (let at = 0; at < groups; at += atOnce) {
  const these = names.slice(at, at + atOnce);
  await Promise.all(
    these.map((name) => kafka.admin.alterConsumerGroupOffsets(`reads-${name}`, { [name]: 'earliest' })),
  );
}
process.send?.({ address } satisfies ConsoleNode);
