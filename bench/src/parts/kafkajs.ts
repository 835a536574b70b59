/** Runs the same program on kafkajs and on @tidelog/kafkajs, alternately and against the same broker. */
import { connectTo, createTopics, firstAcknowledgedRecord } from '@tidelog/harness';
import type { KafkaJsOrder, KafkaJsResult, PackageName } from '../programs/kafkajs-program.ts';
import { prepareBroker, tidelog } from '../support/broker-process.ts';
import { figureOf, type Figure, type Goal } from '../support/figure.ts';
import { Forked } from '../support/forked.ts';
import type { Part } from '../support/part.ts';

type Work = Pick<KafkaJsOrder, 'work' | 'records'> & { readonly name: string };

const works: readonly Work[] = [
  { name: 'send, 1 message per call, 100 in flight', work: 'single', records: 10_000 },
  { name: 'send, 100 messages per call, 10 in flight', work: 'batches', records: 200_000 },
  { name: 'eachMessage', work: 'eachMessage', records: 400_000 },
  { name: 'eachBatch', work: 'eachBatch', records: 400_000 },
];
const packages: readonly PackageName[] = ['adapter', 'kafkajs'];
const goal: Goal = { kind: 'atLeast', value: 1.5, of: 'ratio' };

export const kafkaJs: Part = {
  name: 'kafkajs',
  about: '@tidelog/kafkajs compared with kafkajs, with 100 B records',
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
          using program = new Forked('kafkajs-program.ts');
          const order: KafkaJsOrder = { package: name, port: broker.port, topic: 'records', work, records };
          const before = results.get(`${name} ${work}`) ?? [];
          results.set(`${name} ${work}`, [...before, await program.ask<KafkaJsResult>(order)]);
        }
      }
      note(`round ${round + 1} of ${rounds}`);
    }
    return works.flatMap(({ name, work }) =>
      figuresOf(name, results.get(`adapter ${work}`), results.get(`kafkajs ${work}`)),
    );
  },
};

function figuresOf(name: string, ours: readonly KafkaJsResult[] = [], theirs: readonly KafkaJsResult[] = []): Figure[] {
  const figure = (unit: string, goals: readonly Goal[], of: (result: KafkaJsResult) => number): Figure => {
    const against = { name: 'kafkajs', values: theirs.map(of) };
    return figureOf({ part: 'kafkajs', name, unit, values: ours.map(of), against, goals });
  };
  return [
    figure('records/s', [goal], ({ perSecond }) => perSecond),
    figure('client µs/record', [], ({ cpuMicrosPerRecord }) => cpuMicrosPerRecord),
  ];
}
