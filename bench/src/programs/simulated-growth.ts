/** Grows a simulated cluster from three brokers to nine under live traffic. Each broker sends at 1 Gbit/s. */
import { must } from '@tidelog/base';
import { LinkedCluster } from '@tidelog/simulation';
import { serveJobs } from '../support/serve-jobs.ts';

export interface Growth {
  /** The copied bytes, divided by the two thirds of all replicas that must move. */
  readonly copyRatio: number;
  readonly seconds: number;
  readonly latenciesBefore: number[];
  readonly latenciesDuring: number[];
}

const recordBytes = 2 ** 18;
const partitionsPerTopic = 9;
/** The relative sizes of the topics. */
const topicSizes = [8, 4, 2, 1];

serveJobs(async ({ records }: { records: number }): Promise<Growth> => {
  const cluster = new LinkedCluster(9, {}, { racks: 3 });
  const joining = cluster.sim.nodes.slice(3);
  for (const node of joining) {
    node.supervised = false;
    node.kill();
  }
  for (const { hostName } of cluster.sim.nodes) cluster.limitUplink(hostName, 1000);
  const kafka = cluster.client('client');
  const producer = kafka.producer({ compression: 'none' });
  const image = () => must(cluster.sim.nodes[0]?.node?.broker).broker.replicas.image;
  const sizes = new Map(topicSizes.map((size) => [`size-${size}`, size * records]));
  await cluster.run(async () => {
    await cluster.sleep(5000);
    for (const [topic, count] of [...sizes, ['live', 0] as const]) {
      await kafka.admin.createTopics({ [topic]: { partitions: partitionsPerTopic } });
      for (let at = 0; at < count * partitionsPerTopic; at++)
        await producer.send(topic, { partition: at % partitionsPerTopic, value: Buffer.alloc(recordBytes) });
    }
  });

  /** The size in records of each replica that a new broker has ever had. */
  const copies = new Map<string, number>();
  const noteCopies = (): void => {
    for (const { name, partitions } of image().topics) {
      for (const [index, { replicas }] of partitions)
        for (const id of replicas) if (id > 3) copies.set(`${name}-${index} on ${id}`, sizes.get(name) ?? 0);
    }
  };
  /** Sends 100 records per second, and returns their latencies. */
  const sendUntil = async (isDone: () => boolean): Promise<number[]> => {
    const sends: Promise<number>[] = [];
    while (!isDone()) {
      const sentAt = cluster.now;
      const record = { partition: sends.length % partitionsPerTopic, value: 'live' };
      sends.push(producer.send('live', record).then(() => cluster.now - sentAt));
      await cluster.sleep(10);
      noteCopies();
    }
    return await Promise.all(sends);
  };

  for (const node of joining) node.start();
  const latenciesBefore = await cluster.run(() => sendUntil(() => copies.size > 0));
  const startedAt = cluster.now;
  const latenciesDuring = await cluster.run(() => sendUntil(() => image().balancer.joiningBrokers.length === 0));
  const sum = (values: Iterable<number>): number => [...values].reduce((total, value) => total + value, 0);
  const copyRatio = sum(copies.values()) / (2 * partitionsPerTopic * sum(sizes.values()));
  return { copyRatio, seconds: (cluster.now - startedAt) / 1000, latenciesBefore, latenciesDuring };
});
