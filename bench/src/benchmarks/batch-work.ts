/**
 * Counts the function calls and the allocated bytes that one batch causes on three brokers together, in the workload of
 * `steps`. Unlike CPU time, these counts hardly depend on the machine or its load.
 */
import type { StepsJob } from '../programs/steps.ts';
import type { Benchmark } from '../support/benchmark.ts';
import { ChildProgram } from '../support/child-program.ts';
import { createSharedTopic } from '../support/cluster-comparison.ts';
import { inspectFlag, InspectorSession } from '../support/inspector.ts';
import { LiveCluster } from '../support/live-cluster.ts';
import { compare, type Measurement } from '../support/measurement.ts';
import { alternate } from '../support/rounds.ts';
import { sumOf } from '../support/statistics.ts';

const partitions = 100;
const slices = [
  { recordsPerStep: 100, steps: 30 },
  { recordsPerStep: 12, steps: 100 },
  { recordsPerStep: 1, steps: 300 },
];

export const batchWork: Benchmark = {
  name: 'batch-work',
  description: 'function calls and allocations of the brokers for one batch',
  async run({ rounds, scaled }) {
    await using stack = new AsyncDisposableStack();
    const cluster = stack.use(await LiveCluster.start({ name: 'tidelog', nodeFlags: [inspectFlag] }));
    const topic = stack.use(await createSharedTopic([cluster], { partitions }));
    const program = stack.use(new ChildProgram('steps.ts'));
    const sessions: InspectorSession[] = [];
    for (const node of cluster.processes) sessions.push(stack.use(await InspectorSession.open(node)));
    for (const session of sessions) await session.startCounting();
    const total = async (count: (session: InspectorSession) => Promise<number>): Promise<number> =>
      sumOf(await Promise.all(sessions.map(count)));

    const measurements: Measurement[] = [];
    for (const { recordsPerStep, steps } of slices) {
      const { bootstrap } = cluster;
      const job: StepsJob = { bootstrap, topic: topic.name, partitions, recordsPerStep, steps: scaled(steps) };
      const counted = await alternate([cluster], { rounds, warmUpRounds: 1 }, async () => {
        await total((session) => session.takeCalls());
        const bytesBefore = await total((session) => session.allocatedBytes());
        await program.run(job);
        const bytes = (await total((session) => session.allocatedBytes())) - bytesBefore;
        return { bytes, calls: await total((session) => session.takeCalls()) };
      });
      const batches = job.steps * recordsPerStep;
      const name = `Steps of ${recordsPerStep}`;
      measurements.push(
        compare(counted, ({ calls }) => calls / batches, { name: `${name}: calls`, unit: 'per batch' }),
        compare(counted, ({ bytes }) => bytes / 1000 / batches, { name: `${name}: allocation`, unit: 'kB/batch' }),
      );
    }
    return measurements;
  },
};
