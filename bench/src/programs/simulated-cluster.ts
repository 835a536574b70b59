/** Runs a simulated cluster of the requested size, and returns the costs of each phase. */
import { must } from '@tidelog/base';
import { clusterOnHosts, costsOf, type Costs } from '@tidelog/simulation';
import { serveJobs } from '../support/serve-jobs.ts';

const partitionsPerBroker = 12;
/** The interval of the health probes. Only the first round in five minutes is padded. */
const roundMs = 5000;

serveJobs(async ({ brokers }: { brokers: number }): Promise<Record<string, Costs>> => {
  const cluster = clusterOnHosts(brokers);
  const until = async (condition: () => boolean): Promise<void> => {
    while (!condition()) await cluster.sleep(50);
  };
  const { nodes } = cluster.sim;
  const start = await costsOf(cluster, () => until(() => nodes.every(({ state }) => state === 'up')));
  const topics = await costsOf(cluster, async () => {
    await using kafka = cluster.client('client');
    const names = nodes.map(({ id }) => `topic-${id}`);
    await kafka.admin.createTopics(
      Object.fromEntries(names.map((name) => [name, { partitions: partitionsPerBroker }])),
    );
    const producer = kafka.producer();
    const records = Array.from({ length: partitionsPerBroker }, (_, partition) => ({ partition, value: 'x' }));
    await Promise.all(names.map((name) => producer.send(name, records)));
  });
  const padded = await costsOf(cluster, () => cluster.sleep(roundMs));
  const idle = await costsOf(cluster, () => cluster.sleep(roundMs));
  const failover = await costsOf(cluster, () => {
    must(nodes.at(-1)).kill();
    return until(() =>
      nodes.every(({ node }) => node?.broker?.broker.replicas.image.cluster.isActive(brokers) !== true),
    );
  });
  return { start, 'new topics': topics, 'first 5 idle seconds': padded, 'next 5 idle seconds': idle, failover };
});
