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
import type { Benchmark } from '../support/benchmark.ts';
import { products, tidelog } from '../support/broker-process.ts';
import { createTopic, deleteTopic, newTopicName, startBroker } from '../support/live-broker.ts';
import { LoadGenerator } from '../support/load-generator.ts';
import type { Compared, Measurement } from '../support/measurement.ts';
import { flushPageCache } from '../support/quiet-machine.ts';
import { alternateInSlices } from '../support/rounds.ts';
import { rateAndCpu, type Work } from '../support/work.ts';

/** Escapes a PEM text as a single-line value for a `.properties` file. */
const line = (pem: string): string => pem.trim().replaceAll('\n', String.raw`\n`);
const settings = {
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
    const brokers = [{ ...stack.use(await startBroker(tidelog)), name: 'plaintext', usesTls: false }];
    for (const product of products(context)) {
      const broker = stack.use(await startBroker(product, settings, { tls: () => ({ ca: testCa }) }));
      brokers.push({ ...broker, usesTls: true });
    }
    // Apache Kafka's JIT compiler is still active in the second round, and would take CPU time from the other brokers.
    const rounds = { rounds: context.rounds, warmUpRounds: 2, slices: 5 };
    const measurements: Measurement[] = [];
    for (const { name, ...workload } of workloads) {
      const topic = newTopicName();
      const job = { ...workload, topic, requests: context.scaled(workload.requests), keepsConnection: true };
      for (const { connection } of brokers) await createTopic(connection, topic);
      const produced = await alternateInSlices(brokers, rounds, (broker) => {
        flushPageCache();
        return load.produce(broker, { ...job, usesTls: broker.usesTls });
      });
      flushPageCache();
      const fetched = await alternateInSlices(brokers, rounds, (broker, slice) =>
        load.run(broker, { ...job, usesTls: broker.usesTls, kind: 'fetch', firstBatch: slice * job.requests }),
      );
      for (const { connection } of brokers) await deleteTopic(connection, topic);
      measurements.push(...measurementsOf(`Produce ${name}`, produced), ...measurementsOf(`Fetch ${name}`, fetched));
    }
    return measurements;
  },
};

function measurementsOf(name: string, [plaintext, own, kafka]: Compared<Work>): Measurement[] {
  const description = { name, counts: 'bytes' } as const;
  return [
    ...rateAndCpu([own, plaintext], description),
    ...(kafka === undefined ? [] : rateAndCpu([own, kafka], description)),
  ];
}
