/**
 * Measures job queues with 100-byte jobs and custom IDs on one server without replication. The baseline is BullMQ on
 * Redis with an append-only file.
 */
import type { QueueTask } from '../programs/queue-client.ts';
import type { Benchmark, BenchmarkContext } from '../support/benchmark.ts';
import { tidelog, withoutFsync } from '../support/broker-process.ts';
import { ChildProgram } from '../support/child-program.ts';
import { startBroker } from '../support/live-broker.ts';
import { compare, type Measurement } from '../support/measurement.ts';
import { residentBytes } from '../support/process-stats.ts';
import { startRedis, type QueueSystem } from '../support/queue-system.ts';
import { alternate, mapSamples } from '../support/rounds.ts';
import { rateAndCpu, startWork, type Work } from '../support/work.ts';

const loads = [
  { concurrency: 100, jobs: 20_000 },
  { concurrency: 1, jobs: 2000 },
];

let queueCount = 0;
const newQueue = (): string => `queue-${queueCount++}`;
const run = <Result = number>({ client }: QueueSystem, task: QueueTask): Promise<Result> => client.run<Result>(task);
const perJob = { counts: 'jobs', cpuOf: 'server and client' } as const;

export const queues: Benchmark = {
  name: 'queues',
  description: 'adding and running single jobs, compared with BullMQ, and a large backlog of delayed jobs',
  async run(context) {
    await using stack = new AsyncDisposableStack();
    const own = await startQueueBroker(stack);
    const bull = await startRedis(stack, context);
    const withBull = bull === undefined ? [own] : [own, bull];
    const measurements = await latencies(withBull, context);
    for (const load of loads) measurements.push(...(await addAndRun(withBull, load, context)));
    context.note('a million delayed jobs');
    return [...measurements, ...(await largeBacklog(context))];
  },
};

async function startQueueBroker(stack: AsyncDisposableStack): Promise<QueueSystem> {
  const broker = stack.use(await startBroker(tidelog, withoutFsync));
  const client = stack.use(new ChildProgram('queue-client.ts', ['tidelog', broker.process.bootstrap]));
  return { name: broker.name, serverPid: broker.pid, client };
}

/** The first round on Tidelog runs unoptimized code, so the largest value is reported. */
async function latencies(
  systems: readonly QueueSystem[],
  { rounds, scaled }: BenchmarkContext,
): Promise<Measurement[]> {
  const first = await alternate(systems, { rounds }, (system) => run(system, { kind: 'first', queue: newQueue() }));
  const delayed = await alternate(systems, { rounds: 1 }, (system) =>
    run<number[]>(system, { kind: 'delay', queue: newQueue(), jobs: scaled(300) }),
  );
  const lateness = mapSamples(delayed, (samples) => samples.flat());
  return [
    compare(first, Number, {
      name: "A new queue's first job, slowest round",
      unit: 'ms',
      quantile: 1,
    }),
    compare(lateness, Number, { name: 'Lateness of delayed jobs, p99', unit: 'ms', quantile: 0.99 }),
  ];
}

/** Adds each job with its own call, and then runs all of them. */
async function addAndRun(
  systems: readonly QueueSystem[],
  load: (typeof loads)[number],
  { rounds, scaled, note }: BenchmarkContext,
): Promise<Measurement[]> {
  const jobs = scaled(load.jobs);
  const concurrency = load.concurrency;
  note(`concurrency ${concurrency}`);
  const compared = await alternate(systems, { rounds, warmUpRounds: 1 }, async (system) => {
    const queue = newQueue();
    const measure = async (kind: 'addSingly' | 'work'): Promise<Work> => {
      const endWork = startWork([system.serverPid, system.client.pid]);
      return endWork(jobs, await run(system, { kind, queue, jobs, concurrency }));
    };
    return { Adding: await measure('addSingly'), Running: await measure('work') };
  });
  return (['Adding', 'Running'] as const).flatMap((phase) => {
    const works = mapSamples(compared, (samples) => samples.map((sample) => sample[phase]));
    return rateAndCpu(works, { ...perJob, name: `${phase}, concurrency ${concurrency}` });
  });
}

async function largeBacklog({ scaled }: BenchmarkContext): Promise<Measurement[]> {
  await using broker = await startBroker(tidelog, { ...withoutFsync, 'max.state.bytes': 'job_queues:1000000000' });
  using client = new ChildProgram('queue-client.ts', ['tidelog', broker.process.bootstrap]);
  const system = { name: broker.name, serverPid: broker.pid, client, jobs: scaled(1_000_000) };
  const queue = newQueue();
  const results = await alternate([system], { rounds: 1 }, async ({ jobs }) => {
    await run(system, { kind: 'addBulk', queue, jobs, delayMs: 30 * 86_400_000 });
    const lateMs = await run<number[]>(system, { kind: 'delay', queue, jobs: 300 });
    const bytes = residentBytes(broker.pid);
    await broker.process.signal('SIGKILL');
    broker.process.spawn();
    return { lateMs, bytes, restartMs: await run(system, { kind: 'first', queue }) };
  });
  const lateness = mapSamples(results, (samples) => samples.flatMap(({ lateMs }) => lateMs));
  const name = 'A million delayed jobs';
  return [
    compare(lateness, Number, {
      name: `${name}: lateness of others, p99`,
      unit: 'ms',
      quantile: 0.99,
    }),
    compare(results, ({ bytes }) => bytes / (1 << 20), { name: `${name}: memory of the broker`, unit: 'MiB' }),
    compare(results, ({ restartMs }) => restartMs, {
      name: `${name}: first job after a crash`,
      unit: 'ms',
    }),
  ];
}
