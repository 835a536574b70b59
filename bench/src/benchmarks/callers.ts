/**
 * Measures many callers that share one client, as the requests of a web service do. The brokers are 2 ms apart, because
 * the loopback interface would hide callers that wait for each other's replication.
 */
import { must } from '@tidelog/base';
import type { CallersJob } from '../programs/concurrent-callers.ts';
import type { QueueTask } from '../programs/queue-client.ts';
import type { Benchmark } from '../support/benchmark.ts';
import { deleteQuickly, products, withoutFsync } from '../support/broker-process.ts';
import { ChildProgram } from '../support/child-program.ts';
import { compareClusters, createSharedTopic, type ClusterComparison } from '../support/cluster-comparison.ts';
import { EmulatedNetwork, missingNetworkSupport, zones } from '../support/emulated-network.ts';
import { LiveCluster } from '../support/live-cluster.ts';
import type { Measurement } from '../support/measurement.ts';
import { startRedis } from '../support/queue-system.ts';
import { alternate } from '../support/rounds.ts';
import { rateAndCpu, startWork } from '../support/work.ts';

/** Transactions come first, because they also warm up the code that replicates the commits. */
const workloads = [
  { name: '64 transactional producers', kind: 'transactions', callers: 64, maxKafkaMs: 420_000 },
  { name: '100 offset commits in flight', kind: 'commits', callers: 100, maxKafkaMs: 180_000 },
] as const;
const roundMs = 5000;
const adds = { concurrency: 100, jobs: 50_000 };

export const callers: Benchmark = {
  name: 'callers',
  description: 'concurrent transactions, commits and jobs with 2 ms between brokers, compared with Kafka and BullMQ',
  async run(context) {
    const missing = missingNetworkSupport();
    if (missing !== undefined) {
      context.skip(`the callers benchmark: ${missing}`);
      return [];
    }
    await using stack = new AsyncDisposableStack();
    const network = stack.use(new EmulatedNetwork());
    await network.start(zones);
    const clusters: LiveCluster[] = [];
    for (const product of products(context))
      clusters.push(stack.use(await LiveCluster.start(product, { ...deleteQuickly, ...withoutFsync }, network)));
    const comparison = { ...context, clusters };
    const measurements: Measurement[] = [];
    for (const workload of workloads) measurements.push(...(await compareWithKafka(comparison, workload)));
    return [...measurements, ...(await compareWithBullMq(comparison))];
  },
};

async function compareWithKafka(
  comparison: ClusterComparison,
  { name, kind, callers: callerCount, maxKafkaMs }: (typeof workloads)[number],
): Promise<Measurement[]> {
  const { clusters, scaled, note } = comparison;
  note(name);
  await using topic = await createSharedTopic(clusters, { partitions: 6 });
  using client = new ChildProgram('concurrent-callers.ts');
  return await compareClusters(comparison, {
    systems: clusters,
    maxKafkaMs,
    measure: async ({ bootstrap, pids }) => {
      const job: CallersJob = { kind, bootstrap, topic: topic.name, callers: callerCount, durationMs: scaled(roundMs) };
      const endWork = startWork(pids);
      return endWork(await client.run<number>(job));
    },
    report: (compared) => rateAndCpu(compared, { name, counts: kind }),
  });
}

/** Tidelog acknowledges a job when three brokers have it. Redis has no replica, and is on the loopback interface. */
async function compareWithBullMq(comparison: ClusterComparison): Promise<Measurement[]> {
  const { clusters, rounds, scaled, note } = comparison;
  const name = `${adds.concurrency} callers that add jobs`;
  note(name);
  await using stack = new AsyncDisposableStack();
  const cluster = must(clusters[0]);
  const client = stack.use(new ChildProgram('queue-client.ts', ['tidelog', cluster.bootstrap]));
  const systems = [{ name: cluster.name, pids: cluster.pids, client }];
  const bull = await startRedis(stack, comparison);
  if (bull !== undefined) systems.push({ ...bull, pids: [bull.serverPid] });
  const jobs = scaled(adds.jobs);
  const compared = await alternate(systems, { rounds, warmUpRounds: 1 }, async (system, round) => {
    const task: QueueTask = { kind: 'addSingly', queue: `queue-${round}`, jobs, concurrency: adds.concurrency };
    const endWork = startWork([...system.pids, system.client.pid]);
    return endWork(jobs, await system.client.run<number>(task));
  });
  return rateAndCpu(compared, { name, counts: 'jobs', cpuOf: 'server and client' });
}
