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
import { testCa, testNode } from '@tidelog/core';
import type { Benchmark, BenchmarkContext } from '../support/benchmark.ts';
import { deleteQuickly, products, tidelog } from '../support/broker-process.ts';
import { createTopic, deleteTopic, newTopicName, startBroker, type LiveBroker } from '../support/live-broker.ts';
import { LoadGenerator } from '../support/load-generator.ts';
import type { Compared, Measurement } from '../support/measurement.ts';
import { flushPageCache } from '../support/quiet-machine.ts';
import { alternateInSlices } from '../support/rounds.ts';
import { warmUp, withJitShare } from '../support/warm-up.ts';
import { rateAndCpu, type Work } from '../support/work.ts';

type Broker = LiveBroker & { readonly usesTls: boolean };

/** Escapes a PEM text as a single-line value for a `.properties` file. */
const line = (pem: string): string => pem.trim().replaceAll('\n', String.raw`\n`);
const settings = {
  ...deleteQuickly,
  'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:PLAINTEXT',
  'ssl.keystore.type': 'PEM',
  'ssl.keystore.key': line(testNode.key),
  'ssl.keystore.certificate.chain': line(testNode.cert),
  // Apache Kafka does not start without these settings.
  'inter.broker.listener.name': 'PLAINTEXT',
  'ssl.truststore.type': 'PEM',
  'ssl.truststore.certificates': line(testCa),
};

/** The workload of one time slice. */
const workloads = [
  { name: '16 KiB batches', shape: { recordBytes: 1024, requestBytes: 16 << 10 }, requests: 2000, inFlight: 64 },
  { name: '1 MiB batches', shape: { recordBytes: 1024, requestBytes: 1 << 20 }, requests: 32, inFlight: 8 },
];

export const tls: Benchmark = {
  name: 'tls',
  description: 'produce and fetch over TLS, compared with plaintext and with Apache Kafka over TLS',
  async run(context) {
    await using stack = new AsyncDisposableStack();
    using load = new LoadGenerator();
    const brokers = [{ ...stack.use(await startBroker(tidelog, deleteQuickly)), name: 'plaintext', usesTls: false }];
    for (const product of products(context)) {
      const broker = stack.use(await startBroker(product, settings, { tls: () => ({ ca: testCa }) }));
      brokers.push({ ...broker, usesTls: true });
    }
    const measurements: Measurement[] = [];
    for (const workload of workloads) measurements.push(...(await measure(brokers, load, workload, context)));
    return measurements;
  },
};

async function measure(
  brokers: readonly Broker[],
  load: LoadGenerator,
  { name, ...workload }: (typeof workloads)[number],
  context: BenchmarkContext,
): Promise<Measurement[]> {
  const topic = newTopicName();
  const job = { ...workload, topic, requests: context.scaled(workload.requests), keepsConnection: true };
  const rounds = { rounds: context.rounds, warmUpRounds: 1, slices: 5 };
  // Each run of the warm-up deletes its records, because minutes of them would not fit into the page cache.
  const produceJitShare = await warmUp(brokers, context, async (broker) => {
    const longJob = { ...job, usesTls: broker.usesTls, topic: newTopicName(), requests: 15 * job.requests };
    await createTopic(broker.connection, longJob.topic);
    await load.produce(broker, longJob);
    await deleteTopic(broker.connection, longJob.topic);
  });
  for (const { connection } of brokers) await createTopic(connection, topic);
  const produced = await alternateInSlices(brokers, rounds, (broker) => {
    flushPageCache();
    return load.produce(broker, { ...job, usesTls: broker.usesTls });
  });
  flushPageCache();
  const fetchSlice = (broker: Broker, slice = 0): Promise<Work> =>
    load.run(broker, { ...job, usesTls: broker.usesTls, kind: 'fetch', firstBatch: slice * job.requests });
  const fetchJitShare = await warmUp(brokers, context, fetchSlice);
  const fetched = await alternateInSlices(brokers, rounds, fetchSlice);
  for (const { connection } of brokers) await deleteTopic(connection, topic);
  return [
    ...withJitShare(produceJitShare, measurementsOf(`Produce ${name}`, produced)),
    ...withJitShare(fetchJitShare, measurementsOf(`Fetch ${name}`, fetched)),
  ];
}

function measurementsOf(name: string, [plaintext, own, kafka]: Compared<Work>): Measurement[] {
  const description = { name, counts: 'bytes' } as const;
  return [
    ...rateAndCpu([own, plaintext], description),
    ...(kafka === undefined ? [] : rateAndCpu([own, kafka], description)),
  ];
}
