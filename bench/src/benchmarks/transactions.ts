/**
 * Measures the overhead of transactions with 1,000 records each, by comparing them with the same producer running
 * without transactions. Also measures the commit latency of small transactions, compared with Apache Kafka.
 *
 * Producing 1,000 records of 100 B takes 1.5 ms without a transaction. A transaction adds about 0.25 ms that cannot
 * overlap with other work. Of that, 0.11 ms goes to waking the broker and then the client for the commit, 0.06 ms goes
 * to adding the partitions, and the rest is spread over both processes.
 */
import { must } from '@tidelog/core';
import type { TransactJob, TransactResult } from '../programs/transact.ts';
import type { Benchmark, BenchmarkContext } from '../support/benchmark.ts';
import { products } from '../support/broker-process.ts';
import { ChildProgram } from '../support/child-program.ts';
import { createTopic, startBroker, type LiveBroker } from '../support/live-broker.ts';
import { compare, type Measurement } from '../support/measurement.ts';
import { waitUntilIdle } from '../support/quiet-machine.ts';
import { alternate, alternateInSlices } from '../support/rounds.ts';
import { quantileOf } from '../support/statistics.ts';
import { warmUp, withJitShare } from '../support/warm-up.ts';
import { rateAndCpu, startWork } from '../support/work.ts';

const topic = 'transactions';
/** The workloads of one time slice. A commit takes constant time, so its relative cost depends on the record size. */
const workloads = [
  { name: '1,000 records of 100 B per transaction', groups: 50, recordsPerGroup: 1000, recordBytes: 100 },
  { name: '1,000 records of 1 KiB per transaction', groups: 20, recordsPerGroup: 1000, recordBytes: 1024 },
];
const smallTransactions = { isTransactional: true, recordsPerGroup: 10, recordBytes: 100 };
/** Much of the code runs only once per transaction, so V8 needs more than 10,000 transactions to optimize it. */
const warmUpGroups = 15_000;

export const transactions: Benchmark = {
  name: 'transactions',
  description: 'throughput with and without transactions, and commit latency compared with Apache Kafka',
  async run(context) {
    await using stack = new AsyncDisposableStack();
    using client = new ChildProgram('transact.ts');
    const brokers: LiveBroker[] = [];
    for (const product of products(context)) {
      const broker = stack.use(await startBroker(product));
      await createTopic(broker.connection, topic, 6);
      if (product.name === 'tidelog')
        await transact(client, broker, { ...smallTransactions, groups: context.scaled(warmUpGroups) });
      brokers.push(broker);
    }
    const latency = await commitLatency(client, brokers, context);
    return [...(await throughput(client, must(brokers[0]), context)), ...latency];
  },
};

function transact(client: ChildProgram, { port }: LiveBroker, job: Omit<TransactJob, 'port' | 'topic'>) {
  return client.run<TransactResult>({ ...job, port, topic } satisfies TransactJob);
}

async function commitLatency(client: ChildProgram, brokers: readonly LiveBroker[], context: BenchmarkContext) {
  const run = (broker: LiveBroker) => transact(client, broker, { ...smallTransactions, groups: context.scaled(2000) });
  const jitShare = await warmUp(brokers, context, run);
  const compared = await alternate(brokers, context, async (broker) => {
    await waitUntilIdle(brokers.map(({ pid }) => pid));
    return await run(broker);
  });
  const percentiles = [50, 99].map((percentile) => {
    const description = { name: `Commit latency, p${percentile}`, unit: 'ms' };
    return compare(compared, ({ commitMs }) => quantileOf(commitMs, percentile / 100), description);
  });
  return withJitShare(jitShare, percentiles);
}

async function throughput(client: ChildProgram, broker: LiveBroker, { rounds, scaled }: BenchmarkContext) {
  await transact(client, broker, { ...smallTransactions, isTransactional: false, groups: scaled(warmUpGroups) });
  const producers = [
    { name: broker.name, isTransactional: true },
    { name: 'no transactions', isTransactional: false },
  ];
  const slicing = { rounds, warmUpRounds: 1, slices: scaled(10) };
  const measurements: Measurement[] = [];
  for (const { name, ...workload } of workloads) {
    const compared = await alternateInSlices(producers, slicing, async ({ isTransactional }) => {
      const endWork = startWork([broker.pid, client.pid]);
      const { seconds } = await transact(client, broker, { ...workload, isTransactional });
      return endWork(workload.groups * workload.recordsPerGroup, seconds);
    });
    measurements.push(...rateAndCpu(compared, { name, counts: 'records', cpuOf: 'broker and client' }));
  }
  return measurements;
}
