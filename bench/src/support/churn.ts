/** The activities of the soak test. Each creates something under a new name, uses it, and deletes or abandons it. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { Kafka } from '@tidelog/client';
import type { ProcessCluster } from '@tidelog/harness';
import { fetchRequest } from './requests.ts';
import { fetchMetrics } from './scrape.ts';

/** `index` counts the runs of an activity. */
type Activity = (cluster: ProcessCluster, index: number) => Promise<void>;

/** This topic exists for the whole test, so that the state of its producers and groups has to expire. */
export const permanentTopic = 'permanent';

const records = Array.from({ length: 6 }, (_, i) => ({ key: `key-${i}`, value: 'x'.repeat(100) }));

function clientOf({ bootstrap }: ProcessCluster, index: number): Kafka {
  return new Kafka({ brokers: bootstrap.split(','), clientId: `soak-${index}` });
}

export const activities: Readonly<Record<string, Activity>> = {
  /** Resets connections before a request, in the middle of one, and while a fetch waits. */
  async connections({ nodes }) {
    const frame = fetchRequest(permanentTopic, { offset: 0, maxBytes: 1024 });
    for (const { host, port } of nodes) {
      for (const length of [0, frame.length >> 1, frame.length]) {
        const socket = connect(port, host);
        await once(socket, 'connect');
        await new Promise((resolve) => socket.on('error', resolve).write(frame.subarray(0, length), resolve));
        socket.resetAndDestroy();
      }
    }
  },

  async topics(cluster, index) {
    await using kafka = clientOf(cluster, index);
    const topic = `topic-${index}`;
    await kafka.admin.createTopics({ [topic]: { partitions: 3 } });
    await kafka.producer().send(topic, records);
    await kafka.consumer({ topics: [topic], stopAtEnd: true }).run(() => undefined);
    await kafka.admin.deleteTopics([topic]);
  },

  /** Uses both group protocols. Half of the groups are deleted, and the others expire. */
  async groups(cluster, index) {
    await using kafka = clientOf(cluster, index);
    const group = `group-${index}`;
    const protocol = index % 2 === 0 ? 'consumer' : 'classic';
    const consumer = kafka.consumer({ group, protocol, topics: [permanentTopic], stopAtEnd: true });
    await consumer.run(() => undefined);
    await consumer.close();
    if (index % 4 < 2) await kafka.admin.deleteConsumerGroups([group]);
  },

  async producers(cluster, index) {
    await using kafka = clientOf(cluster, index);
    await kafka.producer().send(permanentTopic, records);
    await kafka.producer({ transactionalId: `producer-${index}` }).transaction(async (transaction) => {
      await Promise.all(records.map((record) => transaction.send(permanentTopic, record)));
    });
  },

  /** Runs one job, and deletes the queue while it still has a delayed job and a schedule. */
  async queues(cluster, index) {
    await using kafka = clientOf(cluster, index);
    const queue = kafka.queue(`queue-${index}`);
    await queue.add('later', { id: 'later', delayMs: 3_600_000 });
    await queue.schedule('hourly', 'scheduled', { everyMs: 3_600_000 });
    await queue.add('now');
    const worker = queue.work(() => worker.stop());
    await worker.closed;
    await queue.delete();
  },

  async scrapes({ nodes }) {
    for (const { httpPort } of nodes) await fetchMetrics(httpPort);
  },
};
