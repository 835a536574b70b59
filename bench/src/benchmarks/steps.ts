/**
 * Measures the brokers' CPU time for a fixed amount of work. Under a fixed rate, a saturated machine hides that cost,
 * because a cheaper broker just receives smaller batches. See programs/steps.ts for the workload.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { must } from '@tidelog/base';
import type { NewTopic } from '@tidelog/client';
import type { StepsJob } from '../programs/steps.ts';
import type { Benchmark } from '../support/benchmark.ts';
import { ChildProgram } from '../support/child-program.ts';
import { compareClusters, createSharedTopic, type ClusterComparison } from '../support/cluster-comparison.ts';
import type { LiveCluster } from '../support/live-cluster.ts';
import { compare, type Compared, type Measurement } from '../support/measurement.ts';
import { alternate } from '../support/rounds.ts';
import { exampleMeasurement, sizingExample, stepsMeasurement, type Durability } from '../support/sizing.ts';
import { TrafficGenerator } from '../support/traffic-generator.ts';
import { startWork, type Work } from '../support/work.ts';

/** A topic on one cluster. */
interface Target extends Pick<LiveCluster, 'name' | 'pids' | 'bootstrap'> {
  readonly topic: string;
}

const partitions = 100;
/** A slice takes about half a second, so that the systems of a round meet the same conditions. */
const slices = [
  { recordsPerStep: 100, steps: 60 },
  { recordsPerStep: 12, steps: 200 },
  { recordsPerStep: 1, steps: 600 },
];
const slicesPerRound = 3;

export const steps: Benchmark<ClusterComparison> = {
  name: 'steps',
  description: 'broker CPU time for fixed work, also without fsync, compared with Apache Kafka',
  async run(comparison) {
    const measurements: Measurement[] = [];
    for (const slice of slices) measurements.push(...(await compareSteps(comparison, slice)));
    return [...measurements, ...(await measureSizingExample(comparison))];
  },
};

async function compareSteps(comparison: ClusterComparison, slice: (typeof slices)[number]): Promise<Measurement[]> {
  const { clusters, rounds, scaled } = comparison;
  await using stack = new AsyncDisposableStack();
  const spec = { partitions: scaled(partitions) };
  const [optedOut] = await createTargets(stack, clusters.slice(0, 1), {
    ...spec,
    config: { 'flush.before.ack': false },
  });
  const systems = [
    { ...must(optedOut), name: 'Tidelog without fsync' },
    ...(await createTargets(stack, clusters, spec)),
  ];
  const program = stack.use(new ChildProgram('steps.ts'));
  const workload = { ...slice, steps: scaled(slice.steps), partitions: scaled(partitions) };
  const measure = async ({ pids, bootstrap, topic }: Target): Promise<Work> => {
    const endWork = startWork(pids);
    await program.run({ ...workload, bootstrap, topic } satisfies StepsJob);
    return endWork(workload.steps);
  };
  const cpuPerStep = (compared: Compared<Work>, durability: Durability): Measurement => {
    const description = { name: stepsMeasurement(slice.recordsPerStep, durability), unit: 'µs/step' };
    return compare(compared, ({ cpuSeconds, count }) => (1e6 * cpuSeconds) / count, description);
  };
  return await compareClusters(
    { ...comparison, rounds: rounds * slicesPerRound },
    {
      systems,
      maxKafkaMs: 90_000,
      tidelogMs: 5000,
      measure,
      report: ([unsynced, synced, kafka]) => [
        cpuPerStep([synced, kafka], 'default'),
        cpuPerStep([unsynced, kafka], 'no fsync'),
      ],
    },
  );
}

/** Runs the workload of the performance guide's sizing example on Tidelog, to check the formula. */
async function measureSizingExample({ clusters, rounds, scaled }: ClusterComparison): Promise<Measurement[]> {
  await using stack = new AsyncDisposableStack();
  const systems = await createTargets(stack, clusters.slice(0, 1), { partitions: sizingExample.partitions });
  const generator = stack.use(new TrafficGenerator());
  const { producers, lingerMs, rate } = sizingExample;
  const traffic = { producers, lingerMs, consumers: 1, rate: scaled(rate), leadInMs: scaled(1000) };
  const compared = await alternate(systems, { rounds, warmUpRounds: 1 }, (target) =>
    generator.run(target, { ...traffic, topic: target.topic }, () => sleep(scaled(5000))),
  );
  const cores = ({ cpuSeconds, seconds }: Work): number => cpuSeconds / seconds;
  return [compare(compared, cores, { name: exampleMeasurement, unit: 'cores' })];
}

async function createTargets(stack: AsyncDisposableStack, clusters: readonly LiveCluster[], spec: NewTopic) {
  const topic = stack.use(await createSharedTopic(clusters, spec));
  return clusters.map(({ name, pids, bootstrap }): Target => ({ name, pids, bootstrap, topic: topic.name }));
}
