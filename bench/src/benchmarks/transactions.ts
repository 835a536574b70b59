/**
 * Measures the overhead of transactions with 1,000 records each, by comparing them with the same producer running
 * without transactions.
 *
 * Producing 1,000 records of 100 B takes 1.5 ms without a transaction. A transaction adds about 0.25 ms that cannot
 * overlap with other work. Of that, 0.11 ms goes to waking the broker and then the client for the commit, 0.06 ms goes
 * to adding the partitions, and the rest is spread over both processes.
 */
import { connectTo, createTopics, firstAcknowledgedRecord, type NodeProcess } from '@tidelog/harness';
import type { TransactJob, TransactResult } from '../programs/transact.ts';
import type { Benchmark, BenchmarkContext } from '../support/benchmark.ts';
import { prepareBroker, tidelog } from '../support/broker-process.ts';
import { ChildProgram } from '../support/child-program.ts';
import { cpuSeconds } from '../support/process-stats.ts';
import { resultOf, type BenchmarkResult } from '../support/result.ts';

const topic = 'transactions';
const slicesPerRound = 20;
/**
 * The workload of one measurement, for each record size. Several sizes are measured because a commit takes constant
 * time, so its relative cost depends on the record size. Each measurement takes only about 100 ms, because measurements
 * of several seconds gave unstable throughput ratios (0.4 to 1).
 */
const slices = [
  { name: '100 B', groups: 50, recordsPerGroup: 1000, recordBytes: 100 },
  { name: '1 KiB', groups: 20, recordsPerGroup: 1000, recordBytes: 1024 },
] as const;
/**
 * The warm-up workload. Much of the code runs only once per transaction, so V8 needs more than 10,000 transactions to
 * optimize it.
 */
export const warmUp = { groups: 15_000, recordsPerGroup: 10, recordBytes: 100 };

type Slice = (typeof slices)[number];

export const transactions: Benchmark = {
  name: 'transactions',
  description: 'producer throughput with and without transactions',
  run: throughput,
};

async function throughput(context: BenchmarkContext): Promise<BenchmarkResult[]> {
  await using broker = await started(await prepareBroker(tidelog));
  using program = new ChildProgram('transact.ts');
  for (const isTransactional of [false, true]) await program.run(jobFor(broker, { isTransactional, ...warmUp }));
  const results: BenchmarkResult[] = [];
  for (const slice of slices) results.push(...(await compare(context, slice, () => alternate(program, broker, slice))));
  return results;
}

async function compare(
  { rounds, note }: BenchmarkContext,
  slice: Slice,
  measure: () => Promise<Round>,
): Promise<BenchmarkResult[]> {
  const runs = { with: [] as Run[], without: [] as Run[] };
  await measure();
  for (let round = 0; round < rounds; round++) {
    const { without, transactional } = await measure();
    note(`${Math.round(transactional.perSecond)} records/s, ${Math.round(without.perSecond)} without transactions`);
    runs.without.push(without);
    runs.with.push(transactional);
  }
  const toResult = (
    unit: string,
    goal: BenchmarkResult['goals'][number],
    of: (run: Run) => number,
  ): BenchmarkResult => {
    const against = { name: 'no transactions', values: runs.without.map(of) };
    const name = `1,000 records of ${slice.name} per transaction`;
    return resultOf({ part: 'transactions', name, unit, values: runs.with.map(of), against, goals: [goal] });
  };
  return [
    toResult('records/s', { kind: 'atLeast', value: 0.9, of: 'ratio' }, ({ perSecond }) => perSecond),
    toResult('µs CPU/record', { kind: 'atMost', value: 1.1, of: 'ratio' }, (run) => run.cpuMicrosPerRecord),
  ];
}

async function alternate(program: ChildProgram, broker: NodeProcess, slice: Slice): Promise<Round> {
  const without = { isTransactional: false, seconds: 0, cpu: 0 };
  const transactional = { isTransactional: true, seconds: 0, cpu: 0 };
  const recordsPerSlice = slice.groups * slice.recordsPerGroup;
  const recordsPerRound = recordsPerSlice * slicesPerRound;
  for (let done = 0; done < slicesPerRound; done++) {
    for (const sum of [without, transactional]) {
      const before = cpuSeconds(broker.pid);
      const job = jobFor(broker, { isTransactional: sum.isTransactional, ...slice });
      const { perSecond, clientCpuSeconds } = await program.run<TransactResult>(job);
      sum.seconds += recordsPerSlice / perSecond;
      sum.cpu += cpuSeconds(broker.pid) - before + clientCpuSeconds;
    }
  }
  const runOf = ({ seconds, cpu }: typeof without): Run => {
    return { perSecond: recordsPerRound / seconds, cpuMicrosPerRecord: (cpu * 1e6) / recordsPerRound };
  };
  return { without: runOf(without), transactional: runOf(transactional) };
}

type Round = Record<'without' | 'transactional', Run>;

interface Run {
  readonly perSecond: number;
  /** Combined CPU time of the broker and the client. */
  readonly cpuMicrosPerRecord: number;
}

export function jobFor({ port }: NodeProcess, job: Omit<TransactJob, 'port' | 'topic'>): TransactJob {
  return { port, topic, ...job };
}

/** Starts the broker and creates the benchmark's topic. */
export async function started(broker: NodeProcess): Promise<NodeProcess> {
  broker.spawn();
  const connection = connectTo(broker.port);
  await firstAcknowledgedRecord(connection, 'warm');
  await createTopics(connection, [{ name: topic, partitions: 6 }]);
  connection.close();
  return broker;
}
