/**
 * Measures produce and fetch throughput over TLS, alternating with a plaintext broker and with Apache Kafka over TLS.
 *
 * With 16 KiB requests, TLS adds about 1,200 ms of CPU time per GiB produced. Even a Node.js server that only receives
 * the data spends 800 ms of that: 330 ms on AES, 210 ms on copies, and the rest on OpenSSL and on emitting one event
 * per 16 KiB TLS record.
 *
 * These optimizations were tried and did not help:
 *
 *  - large read buffers (`onread`)
 *  - concatenating a request's chunks
 *  - reading less than 256 KiB per connection in each event loop iteration
 *  - a larger young generation
 */
import { must, testCa, testNode } from '@tidelog/core';
import { connectTo, firstAcknowledgedRecord } from '@tidelog/harness';
import type { Benchmark } from '../support/benchmark.ts';
import { prepareBroker, tidelog, type Product } from '../support/broker-process.ts';
import { ChildProgram } from '../support/child-program.ts';
import { products } from '../support/products.ts';
import { resultOf, type BenchmarkResult, type Goal } from '../support/result.ts';
import { fastDeletion, runRound, type Contender, type RoundSamples, type Sample } from '../support/time-slices.ts';
import { shapes } from './throughput.ts';

/** Escapes a PEM text as a single-line value for a `.properties` file. */
const line = (pem: string): string => pem.trim().replaceAll('\n', String.raw`\n`);
const settings = {
  ...fastDeletion,
  'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:PLAINTEXT',
  'ssl.keystore.type': 'PEM',
  'ssl.keystore.key': line(testNode.key),
  'ssl.keystore.certificate.chain': line(testNode.cert),
  // Apache Kafka does not start without these settings.
  'inter.broker.listener.name': 'PLAINTEXT',
  'ssl.truststore.type': 'PEM',
  'ssl.truststore.certificates': line(testCa),
};

/**
 * Warm up for two rounds, because Apache Kafka's JIT compiler is still active in the second round and would take CPU
 * time from the other brokers.
 */
const roundsToWarmUp = 2;

export const tls: Benchmark = {
  name: 'tls',
  description: 'produce and fetch throughput over TLS, compared with plaintext and with Apache Kafka over TLS',
  async run(context) {
    await using brokers = new AsyncDisposableStack();
    using load = new ChildProgram('load.ts');
    const open = async (product: Product, usesTls: boolean): Promise<Contender> => {
      const broker = brokers.use(await prepareBroker(product, usesTls ? settings : fastDeletion));
      broker.spawn();
      const connection = connectTo(broker.port, usesTls ? { tls: () => ({ ca: testCa }) } : {});
      brokers.defer(() => connection.close());
      await firstAcknowledgedRecord(connection, 'warm');
      return { broker, connection, usesTls };
    };
    const contenders = [await open(tidelog, false)];
    for (const product of products(context, 'TLS')) contenders.push(await open(product, true));
    const results: BenchmarkResult[] = [];
    for (const shape of shapes.filter(({ recordBytes }) => recordBytes === 1024)) {
      const rounds: RoundSamples[] = [];
      for (let round = -roundsToWarmUp; round < context.rounds; round++) {
        const samples = await runRound(contenders, { load, shape, slices: 12, fetches: true });
        if (round >= 0) rounds.push(samples);
      }
      for (const kind of ['produce', 'fetch'] as const) {
        const samples = contenders.map(({ broker, usesTls }, i) => {
          return [usesTls ? broker.runtime.name : 'plaintext', rounds.map((round) => must(round[kind][i]))] as const;
        });
        results.push(...compared(`${kind} ${shape.name}`, new Map(samples)));
      }
    }
    return results;
  },
};

function compared(name: string, samples: ReadonlyMap<string, readonly Sample[]>): BenchmarkResult[] {
  const toResult = (
    peer: string,
    unit: string,
    goal: Goal | undefined,
    of: (sample: Sample) => number,
  ): BenchmarkResult[] => {
    const [own, theirs] = [samples.get('tidelog') ?? [], samples.get(peer)];
    if (theirs === undefined) return [];
    const against = { name: peer === 'kafka' ? 'Apache Kafka' : peer, values: theirs.map(of) };
    const goals = goal === undefined ? [] : [goal];
    return [resultOf({ part: 'tls', name, unit, values: own.map(of), against, goals })];
  };
  const pace = ({ mebibytesPerSecond }: Sample): number => mebibytesPerSecond;
  const cpu = ({ cpuPerGibibyte }: Sample): number => cpuPerGibibyte;
  return [
    ...toResult('plaintext', 'MiB/s', { kind: 'atLeast', value: 0.6, of: 'ratio' }, pace),
    ...toResult('kafka', 'MiB/s', { kind: 'atLeast', value: 1, of: 'ratio' }, pace),
    ...toResult('plaintext', 'CPU ms/GiB', undefined, cpu),
    ...toResult('kafka', 'CPU ms/GiB', { kind: 'atMost', value: 1, of: 'ratio' }, cpu),
  ];
}
