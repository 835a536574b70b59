/**
 * Compares @tidelog/client with other JavaScript clients, running them alternately against the same broker. Reports
 * records per second, and also CPU time per record because that does not depend on the machine's load.
 *
 * To show a lower bound on the cost of consuming, the benchmark also measures a bare socket that converts the same
 * responses to strings without validating or parsing them.
 */
import { Kafka } from '@tidelog/client';
import type { ConsumeJob } from '../programs/client-consume.ts';
import type { LatencyResult } from '../programs/client-latency.ts';
import type { Benchmark, BenchmarkContext } from '../support/benchmark.ts';
import { prepareBroker, tidelog } from '../support/broker-process.ts';
import { ChildProgram } from '../support/child-program.ts';
import type { ClientName, ClientSpeed } from '../support/client-work.ts';
import { resultOf, type BenchmarkResult, type Goal } from '../support/result.ts';

const clients: readonly ClientName[] = ['tidelog', 'platformatic', 'kafkajs'];
const partitions = 6;
const inFlight = 100;
/**
 * The workload sizes. `consumed` is the number of records to consume. It is chosen so that even the fastest client
 * needs half a second, because shorter runs are too noisy.
 */
const sizes = [
  { size: '100 B', valueBytes: 100, produced: 10_000, consumed: 300_000 },
  { size: '1 KiB', valueBytes: 1024, produced: 10_000, consumed: 200_000 },
] as const;

export const clientComparison: Benchmark = {
  name: 'clients',
  description: '@tidelog/client, kafkajs and @platformatic/kafka: produce throughput, send latency, consume throughput',
  async run(context) {
    await using broker = await prepareBroker(tidelog);
    broker.spawn();
    const { port } = broker;
    await using kafka = new Kafka(`127.0.0.1:${port}`);
    const topic = 'written';
    await kafka.admin.createTopics({ [topic]: { partitions } });
    const results: BenchmarkResult[] = [];
    for (const { size, valueBytes, produced: records, consumed } of sizes) {
      const name = `produce, ${size}`;
      const job = { port, topic, records, valueBytes, inFlight };
      const samples = await alternate<ClientSpeed>({ name, program: 'client-produce.ts', clients, job }, context);
      results.push(...compare(name, samples, speeds));
      results.push(
        ...(await reading(kafka, { port, records: consumed, valueBytes, name: `consume, ${size}` }, context)),
      );
    }
    const name = 'send latency at 100 records/s';
    const job = { port, topic, records: 1000, perSecond: 100, valueBytes: 100 };
    const samples = await alternate<LatencyResult>({ name, program: 'client-latency.ts', clients, job }, context);
    results.push(...compare(name, samples, delays));
    return results;
  },
};

async function reading(
  kafka: Kafka,
  { name, ...of }: { readonly name: string } & Omit<ConsumeJob, 'client' | 'topic'>,
  context: BenchmarkContext,
): Promise<BenchmarkResult[]> {
  const topic = `read-${of.valueBytes}`;
  await fill(kafka, topic, of);
  const work = { name, program: 'client-consume.ts', clients: [...clients, 'socket'], job: { ...of, topic } };
  const results = await alternate<ClientSpeed>(work, context);
  const cost = { unit: 'client µs/record', of: ({ cpuMicrosPerRecord }: ClientSpeed) => cpuMicrosPerRecord };
  return [...compare(name, results, speeds), resultAgainst('socket', name, results, cost)];
}

async function fill(kafka: Kafka, topic: string, of: { readonly records: number; readonly valueBytes: number }) {
  await kafka.admin.createTopics({ [topic]: { partitions } });
  const producer = kafka.producer({ lingerMs: 5 });
  const value = 'x'.repeat(of.valueBytes);
  for (let i = 0; i < of.records; i++) {
    if (!producer.enqueue(topic, { key: `key-${i % 10_000}`, value })) await producer.ready();
  }
  await producer.flush();
}

interface Work {
  readonly name: string;
  readonly program: string;
  readonly clients: readonly string[];
  /** The job parameters, which are the same for every client. */
  readonly job: object;
}

type Results<Result> = ReadonlyMap<string, readonly Result[]>;

/** Runs the workload once per client in each round, each time in a new process. */
async function alternate<Result>(work: Work, { rounds, note }: BenchmarkContext): Promise<Results<Result>> {
  const results = new Map<string, Result[]>();
  for (let round = 0; round < rounds; round++) {
    for (const client of work.clients) {
      using child = new ChildProgram(work.program);
      const result = await child.run<Result>({ ...work.job, client });
      results.set(client, [...(results.get(client) ?? []), result]);
    }
    note(`${work.name}, round ${round + 1} of ${rounds}`);
  }
  return results;
}

interface Compared<Result> {
  readonly unit: string;
  readonly goal?: Goal;
  readonly of: (result: Result) => number;
}

const speeds: readonly Compared<ClientSpeed>[] = [
  { unit: 'records/s', goal: { kind: 'atLeast', value: 2, of: 'ratio' }, of: ({ perSecond }) => perSecond },
  {
    unit: 'client µs/record',
    goal: { kind: 'atMost', value: 0.5, of: 'ratio' },
    of: ({ cpuMicrosPerRecord }) => cpuMicrosPerRecord,
  },
];

const delays: readonly Compared<LatencyResult>[] = [
  { unit: 'ms, p50', of: ({ p50 }) => p50 },
  { unit: 'ms, p99', goal: { kind: 'atMost', value: 1, of: 'ratio' }, of: ({ p99 }) => p99 },
];

/** Compares @tidelog/client with each of the other clients. */
function compare<Result>(
  name: string,
  results: Results<Result>,
  compared: readonly Compared<Result>[],
): BenchmarkResult[] {
  return clients.slice(1).flatMap((other) => compared.map((one) => resultAgainst(other, name, results, one)));
}

function resultAgainst<Result>(
  other: string,
  name: string,
  results: Results<Result>,
  { unit, goal, of }: Compared<Result>,
): BenchmarkResult {
  const valuesOf = (client: string): number[] => (results.get(client) ?? []).map(of);
  const against = { name: other, values: valuesOf(other) };
  const goals = goal === undefined ? [] : [goal];
  return resultOf({ part: 'clients', name, unit, values: valuesOf('tidelog'), against, goals });
}
