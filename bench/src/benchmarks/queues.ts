/**
 * Measures job queues with 100-byte jobs on one server without replication. The baselines are BullMQ on Redis with an
 * append-only file, and the same queue client on Apache Kafka. `TIDELOG_BENCH_SCALE=0.01` runs a quick check.
 */
import { spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '@tidelog/testing';
import type { QueueTask } from '../programs/queue-client.ts';
import type { Benchmark, BenchmarkContext } from '../support/benchmark.ts';
import { prepareBroker, type Product } from '../support/broker-process.ts';
import { ChildProgram } from '../support/child-program.ts';
import { cpuSeconds } from '../support/process-stats.ts';
import { products } from '../support/products.ts';
import { atMost, resultOf, type BenchmarkResult, type Goal } from '../support/result.ts';

const scale = Number(process.env['TIDELOG_BENCH_SCALE'] ?? 1);
const scaled = (jobs: number): number => Math.ceil(jobs * scale);
const maxRounds = 3;
const ratio = (kind: Goal['kind'], value: number): Goal[] => [{ kind, value, of: 'ratio' }];
/** Apache Kafka needs a single replica for its share state, and would otherwise wait 5 seconds to assign partitions. */
const kafkaSettings = {
  'share.coordinator.state.topic.replication.factor': 1,
  'share.coordinator.state.topic.min.isr': 1,
  'group.share.min.heartbeat.interval.ms': 500,
  'group.share.heartbeat.interval.ms': 500,
};

/** A server and the client process that uses it. */
interface System {
  readonly name: string;
  readonly serverPid: number;
  readonly client: ChildProgram;
  /** The number of jobs that take a few seconds at concurrency 100. */
  readonly jobs: number;
}

let queueCount = 0;
const newQueue = (): string => `queue-${queueCount++}`;
const run = <Result = number>({ client }: System, task: QueueTask): Promise<Result> => client.run<Result>(task);

export const queues: Benchmark = {
  name: 'queues',
  description: 'job queues: CPU per job, first job, delayed jobs, and throughput past a job that never ends',
  async run(context) {
    const rounds = Math.min(context.rounds, maxRounds);
    await using stack = new AsyncDisposableStack();
    const [ownProduct, kafkaProduct] = products(context, 'queues');
    const own = await startBroker(stack, ownProduct as Product);
    const bull = await startRedis(stack, context);
    const results = await latencies(own, bull, rounds);
    context.note('CPU per job');
    if (bull !== undefined) {
      results.push(await compareCpu([own, bull], { rounds, concurrency: 100, goals: ratio('atMost', 0.2) }));
      results.push(await compareCpu([own, bull], { rounds, concurrency: 1, goals: ratio('atMost', 1.5) }));
    }
    context.note('throughput with obstacles');
    results.push(await throughputWithObstacles(own));
    if (kafkaProduct === undefined) return results;
    context.note('Apache Kafka');
    const kafka = await startBroker(stack, kafkaProduct);
    return [...results, await compareCpu([own, kafka], { rounds, concurrency: 100, goals: ratio('atMost', 1) })];
  },
};

async function startBroker(stack: AsyncDisposableStack, product: Product): Promise<System> {
  const isKafka = product.name === 'kafka';
  const broker = stack.use(await prepareBroker(product, isKafka ? kafkaSettings : {}));
  broker.spawn();
  await broker.ready();
  const client = stack.use(new ChildProgram('queue-client.ts', ['tidelog', broker.bootstrap]));
  return { name: isKafka ? 'Apache Kafka' : 'Tidelog', serverPid: broker.pid, client, jobs: scaled(100_000) };
}

async function startRedis(stack: AsyncDisposableStack, { skip }: BenchmarkContext): Promise<System | undefined> {
  if (spawnSync('redis-server', ['--version']).status !== 0) {
    skip('queues compared with BullMQ: redis-server is not installed');
    return undefined;
  }
  const directory = mkdtempSync(join(tmpdir(), 'tidelog-bench-redis-'));
  stack.defer(() => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }));
  const port = String((await freePorts(1))[0]);
  const flags = ['--bind', '127.0.0.1', '--port', port, '--dir', directory, '--appendonly', 'yes', '--save', ''];
  const redis = spawn('redis-server', flags, { stdio: ['ignore', 'pipe', 'inherit'] });
  stack.defer(() => void redis.kill('SIGKILL'));
  await new Promise<void>((resolve, reject) => {
    redis.stdout.on('data', (text) => String(text).includes('Ready to accept connections') && resolve());
    redis.once('exit', () => reject(new Error('redis-server exited')));
  });
  const client = stack.use(new ChildProgram('queue-client.ts', ['bullmq', port]));
  return { name: 'BullMQ', serverPid: redis.pid ?? 0, client, jobs: scaled(15_000) };
}

/** The first round on Tidelog also creates the internal topics, so the largest value is reported. */
async function latencies(own: System, bull: System | undefined, rounds: number): Promise<BenchmarkResult[]> {
  const measure = async (system: System) => {
    const first: number[] = [];
    for (let round = 0; round < rounds; round++) first.push(await run(system, { kind: 'first', queue: newQueue() }));
    return { first, late: await run<number[]>(system, { kind: 'delay', queue: newQueue(), jobs: scaled(300) }) };
  };
  const ours = await measure(own);
  const theirs = bull && (await measure(bull));
  const common = (key: 'first' | 'late') => {
    return {
      part: 'queues',
      unit: 'ms',
      values: ours[key],
      against: theirs && { name: 'BullMQ', values: theirs[key] },
    };
  };
  return [
    resultOf({ ...common('first'), name: "a new queue's first job, slowest round", quantile: 1, goals: atMost(500) }),
    resultOf({ ...common('late'), name: 'lateness of delayed jobs, p99', quantile: 0.99, goals: atMost(100) }),
  ];
}

async function compareCpu(
  [own, other]: readonly [System, System],
  { rounds, concurrency, goals }: { readonly rounds: number; readonly concurrency: number; readonly goals: Goal[] },
): Promise<BenchmarkResult> {
  const ours: number[] = [];
  const theirs: number[] = [];
  // The first round warms up the JIT compilers and is discarded.
  for (let round = 0; round <= rounds; round++) {
    ours.push(await microsecondsPerJob(own, concurrency));
    theirs.push(await microsecondsPerJob(other, concurrency));
  }
  const name = `CPU per job at concurrency ${concurrency}, server and worker`;
  const against = { name: other.name, values: theirs.slice(1) };
  return resultOf({ part: 'queues', name, unit: 'µs', values: ours.slice(1), against, goals });
}

async function microsecondsPerJob(system: System, concurrency: number): Promise<number> {
  const queue = newQueue();
  const jobs = concurrency === 1 ? scaled(3000) : system.jobs;
  const used = (): number => cpuSeconds(system.serverPid) + cpuSeconds(system.client.pid);
  await run(system, { kind: 'add', queue, jobs });
  const before = used();
  await run(system, { kind: 'work', queue, jobs, concurrency });
  return (1e6 * (used() - before)) / jobs;
}

async function throughputWithObstacles(own: System): Promise<BenchmarkResult> {
  const jobs = scaled(1_000_000);
  const rateOf = async (hasObstacles: boolean): Promise<number[]> => {
    const queue = newQueue();
    await run(own, { kind: 'add', queue, jobs, hasObstacles });
    return [await run(own, { kind: 'work', queue, jobs, concurrency: 100 })];
  };
  const against = { name: 'without them', values: await rateOf(false) };
  const name = 'a million jobs, with one running throughout and 50,000 due next month';
  const goals = ratio('atLeast', 0.9);
  return resultOf({ part: 'queues', name, unit: 'jobs/s', values: await rateOf(true), against, goals });
}
