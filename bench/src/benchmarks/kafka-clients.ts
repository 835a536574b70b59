/**
 * Runs Apache Kafka's perf tools with the same options against Tidelog and Apache Kafka alternately. Reports records
 * per second, as counted by the tool, and broker CPU time per record. Skipped if Java or Kafka's jars are unavailable.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { connectTo, createTopics, firstAcknowledgedRecord, type NodeProcess } from '@tidelog/harness';
import type { Benchmark, BenchmarkContext } from '../support/benchmark.ts';
import { prepareBroker, tidelog } from '../support/broker-process.ts';
import { findKafka, type KafkaJars } from '../support/kafka-jars.ts';
import { consumePerf, producePerf, type PerfLoad } from '../support/perf-tools.ts';
import { cpuSeconds } from '../support/process-stats.ts';
import { resultOf, type BenchmarkResult, type Goal } from '../support/result.ts';

interface Workload extends PerfLoad {
  readonly name: string;
}

const workloads: readonly Workload[] = [
  { name: '100 B', recordBytes: 100, records: 3_000_000 },
  { name: '1 KiB', recordBytes: 1024, records: 500_000 },
];

interface Sample {
  readonly perSecond: number;
  readonly cpuMicrosPerRecord: number;
}

export const kafkaClients: Benchmark = {
  name: 'kafka-clients',
  description: "Kafka's producer and consumer perf tools on a single broker, compared with Apache Kafka",
  async run(context) {
    const jars = findKafka();
    if ('missing' in jars) {
      context.skip(`Apache Kafka's perf tools: ${jars.missing}`);
      return [];
    }
    await using ours = await prepareBroker(tidelog);
    await using theirs = await prepareBroker({ name: 'kafka', jars });
    for (const broker of [ours, theirs]) await startBroker(broker);
    const results: BenchmarkResult[] = [];
    for (const workload of workloads) results.push(...(await measure([ours, theirs], { workload, jars, context })));
    return results;
  },
};

async function startBroker(broker: NodeProcess): Promise<void> {
  broker.spawn();
  const connection = connectTo(broker.port);
  await firstAcknowledgedRecord(connection, 'warm');
  connection.close();
}

interface Setting {
  readonly workload: Workload;
  readonly jars: KafkaJars;
  readonly context: BenchmarkContext;
}

async function measure(brokers: readonly NodeProcess[], setting: Setting): Promise<BenchmarkResult[]> {
  const produced: Sample[][] = [[], []];
  const consumed: Sample[][] = [[], []];
  let canConsume = true;
  const { workload, context } = setting;
  for (let round = -1; round < context.rounds; round++) {
    for (const [i, broker] of brokers.entries()) {
      const topic = `perf-${workload.recordBytes}-${round + 1}`;
      await createTopic(broker, topic);
      const sample = await produce(broker, topic, setting);
      if (round >= 0) produced[i]?.push(sample);
      if (!canConsume) continue;
      const read = await consume(broker, topic, setting);
      if (read === undefined) {
        canConsume = false;
        context.skip(`ConsumerPerformance did not receive all records from ${broker.runtime.name}`);
      } else if (round >= 0) consumed[i]?.push(read);
    }
  }
  const results = resultsOf(`producer, ${workload.name}`, produced);
  return canConsume ? [...results, ...resultsOf(`consumer, ${workload.name}`, consumed)] : results;
}

function resultsOf(name: string, [ours = [], theirs = []]: readonly Sample[][]): BenchmarkResult[] {
  const part = 'kafka-clients';
  const atLeast: Goal = { kind: 'atLeast', value: 1, of: 'ratio' };
  const atMost: Goal = { kind: 'atMost', value: 1, of: 'ratio' };
  const against = (values: readonly number[]) => ({ name: 'Apache Kafka', values });
  return [
    resultOf({
      part,
      name,
      unit: 'records/s',
      values: ours.map(({ perSecond }) => perSecond),
      against: against(theirs.map(({ perSecond }) => perSecond)),
      goals: [atLeast],
    }),
    resultOf({
      part,
      name: `${name}: broker CPU`,
      unit: 'µs/record',
      values: ours.map(({ cpuMicrosPerRecord }) => cpuMicrosPerRecord),
      against: against(theirs.map(({ cpuMicrosPerRecord }) => cpuMicrosPerRecord)),
      goals: [atMost],
    }),
  ];
}

async function createTopic(broker: NodeProcess, name: string): Promise<void> {
  const connection = connectTo(broker.port);
  await createTopics(connection, [{ name, partitions: 1 }]);
  connection.close();
  await sleep(300);
}

async function produce(broker: NodeProcess, topic: string, { workload, jars }: Setting): Promise<Sample> {
  const before = cpuSeconds(broker.pid);
  const perSecond = await producePerf({ bootstrap: bootstrapOf(broker), topic, jars }, workload, ['acks=1']);
  return { perSecond, cpuMicrosPerRecord: ((cpuSeconds(broker.pid) - before) * 1e6) / workload.records };
}

async function consume(broker: NodeProcess, topic: string, { workload, jars }: Setting): Promise<Sample | undefined> {
  const { records } = workload;
  const before = cpuSeconds(broker.pid);
  const perSecond = await consumePerf({ bootstrap: bootstrapOf(broker), topic, jars }, records);
  const cpuMicrosPerRecord = ((cpuSeconds(broker.pid) - before) * 1e6) / records;
  return perSecond === undefined ? undefined : { perSecond, cpuMicrosPerRecord };
}

const bootstrapOf = ({ port }: NodeProcess): string => `127.0.0.1:${port}`;
