/** Runs the same program on kafkajs and on @tidelog/kafkajs, alternately and against the same broker. */
import { connectTo, createTopics, firstAcknowledgedRecord } from '@tidelog/harness';
import type { KafkaJsJob, KafkaJsResult, PackageName } from '../programs/kafkajs-program.ts';
import type { Benchmark } from '../support/benchmark.ts';
import { prepareBroker, tidelog } from '../support/broker-process.ts';
import { ChildProgram } from '../support/child-program.ts';
import { resultOf, type BenchmarkResult, type Goal } from '../support/result.ts';

type Work = Pick<KafkaJsJob, 'work' | 'records'> & { readonly name: string };

const works: readonly Work[] = [
  { name: 'send, 1 message per call, 100 in flight', work: 'single', records: 10_000 },
  { name: 'send, 100 messages per call, 10 in flight', work: 'batches', records: 200_000 },
  { name: 'eachMessage', work: 'eachMessage', records: 400_000 },
  { name: 'eachBatch', work: 'eachBatch', records: 400_000 },
];
const packages: readonly PackageName[] = ['adapter', 'kafkajs'];
const goal: Goal = { kind: 'atLeast', value: 1.5, of: 'ratio' };

export const kafkaJs: Benchmark = {
  name: 'kafkajs',
  description: '@tidelog/kafkajs compared with kafkajs, with 100 B records',
  async run({ rounds, note }) {
    await using broker = await prepareBroker(tidelog);
    broker.spawn();
    const connection = connectTo(broker.port);
    await firstAcknowledgedRecord(connection, 'warm');
    await createTopics(connection, [{ name: 'records', partitions: 6 }]);
    connection.close();
    const results = new Map<string, KafkaJsResult[]>();
    for (let round = 0; round < rounds; round++) {
      for (const { work, records } of works) {
        for (const name of packages) {
          using program = new ChildProgram('kafkajs-program.ts');
          const job: KafkaJsJob = { package: name, port: broker.port, topic: 'records', work, records };
          const before = results.get(`${name} ${work}`) ?? [];
          results.set(`${name} ${work}`, [...before, await program.run<KafkaJsResult>(job)]);
        }
      }
      note(`round ${round + 1} of ${rounds}`);
    }
    return works.flatMap(({ name, work }) =>
      resultsOf(name, results.get(`adapter ${work}`), results.get(`kafkajs ${work}`)),
    );
  },
};

function resultsOf(
  name: string,
  ours: readonly KafkaJsResult[] = [],
  theirs: readonly KafkaJsResult[] = [],
): BenchmarkResult[] {
  const toResult = (unit: string, goals: readonly Goal[], of: (result: KafkaJsResult) => number): BenchmarkResult => {
    const against = { name: 'kafkajs', values: theirs.map(of) };
    return resultOf({ part: 'kafkajs', name, unit, values: ours.map(of), against, goals });
  };
  return [
    toResult('records/s', [goal], ({ perSecond }) => perSecond),
    toResult('client µs/record', [], ({ cpuMicrosPerRecord }) => cpuMicrosPerRecord),
  ];
}
