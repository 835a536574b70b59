/**
 * Child process that generates open-loop traffic with @tidelog/client: keyed 1 KiB records from idempotent producers
 * with acks=all. Every consumer reads every record. Each producer and consumer has its own connections. A value starts
 * with the time at which its record was due, and the latency is the time from then until a consumer receives it.
 *
 * A `Traffic` message starts the traffic. The process responds when it flows steadily, which starts the measurement.
 * A `stop` message ends it, and the response is a `TrafficResult`.
 */
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka, type Producer } from '@tidelog/client';
import { must } from '@tidelog/base';
import { sendOnSchedule } from '../support/open-loop.ts';
import { serveJobs } from '../support/serve-jobs.ts';
import { quantileOf } from '../support/statistics.ts';

export interface Traffic {
  readonly bootstrap: string;
  readonly topic: string;
  readonly producers: number;
  readonly consumers: number;
  /** Records per second of all producers together. */
  readonly rate: number;
  /** The producers' linger time. Defaults to 1. */
  readonly lingerMs?: number;
  /** How long the traffic flows before the measurement starts. */
  readonly leadInMs: number;
}

export interface TrafficResult {
  /** The number of records that each consumer received during the measurement, on average. */
  readonly received: number;
  /** The latencies of all records that were due during the measurement, including those that arrived after it. */
  readonly p50Ms: number;
  readonly p99Ms: number;
}

const deliveryTimeoutMs = 120_000;
/** The producer copies a value before `enqueue` returns, so all records can share this buffer. */
const value = randomBytes(1024);

class TrafficRun {
  readonly #traffic: Traffic;
  readonly #clients = new AsyncDisposableStack();
  readonly #latencies: number[] = [];
  #producers: Producer[] = [];
  #sending = Promise.resolve(0);
  #deliveries = 0;
  #deliveriesBefore = 0;
  #measuredFrom = Infinity;
  #endsAt = Infinity;

  constructor(traffic: Traffic) {
    this.#traffic = traffic;
  }

  async start(): Promise<void> {
    const { topic, producers, consumers, rate, lingerMs = 1, leadInMs } = this.#traffic;
    const endOffsets = must((await this.#newClient().admin.listOffsets({ [topic]: 'latest' }))[topic]);
    // A consumer's error is an unhandled rejection, which ends the process and fails the benchmark.
    for (let i = 0; i < consumers; i++) void this.#consume(endOffsets);
    this.#producers = Array.from({ length: producers }, () => this.#newClient().producer({ lingerMs }));
    await this.#connect(Object.keys(endOffsets).length);
    const send = (index: number, dueAt: number) => this.#send(index, dueAt);
    this.#sending = sendOnSchedule(rate, () => this.#endsAt, send);
    await sleep(leadInMs);
    this.#measuredFrom = performance.now();
    this.#deliveriesBefore = this.#deliveries;
  }

  async stop(): Promise<TrafficResult> {
    // Even the shortest measurement must contain a record.
    this.#endsAt = Math.max(performance.now(), this.#measuredFrom + 1000 / this.#traffic.rate);
    const received = (this.#deliveries - this.#deliveriesBefore) / this.#traffic.consumers;
    await this.#awaitDelivery(await this.#sending);
    await this.#clients.disposeAsync();
    return { received, p50Ms: quantileOf(this.#latencies, 0.5), p99Ms: quantileOf(this.#latencies, 0.99) };
  }

  #newClient(): Kafka {
    return this.#clients.use(new Kafka(this.#traffic.bootstrap));
  }

  /** Sends enough records that every producer has an ID, and every consumer fetches from every partition. */
  async #connect(partitions: number): Promise<void> {
    const records = Math.max(partitions, this.#producers.length);
    value.writeDoubleBE(0);
    for (let i = 0; i < records; i++) {
      this.#producerOf(i).enqueue(this.#traffic.topic, { value, partition: i % partitions });
    }
    await this.#awaitDelivery(records);
    this.#deliveries = 0;
  }

  #producerOf(index: number): Producer {
    return must(this.#producers[index % this.#producers.length]);
  }

  #send(index: number, dueAt: number): Promise<void> | undefined {
    const producer = this.#producerOf(index);
    value.writeDoubleBE(dueAt);
    return producer.enqueue(this.#traffic.topic, { key: `key-${index}`, value }) ? undefined : producer.ready();
  }

  async #consume(startOffsets: Readonly<Record<number, number>>): Promise<void> {
    const { topic } = this.#traffic;
    const consumer = this.#newClient().consumer({
      topics: [topic],
      isolation: 'read_uncommitted',
      onAssigned: () => {
        for (const [partition, offset] of Object.entries(startOffsets)) consumer.seek(topic, Number(partition), offset);
      },
    });
    for await (const message of consumer) {
      const dueAt = must(message.value).readDoubleBE();
      if (dueAt >= this.#measuredFrom) this.#latencies.push(performance.now() - dueAt);
      this.#deliveries++;
    }
  }

  /** Waits until every consumer has received exactly this many records. */
  async #awaitDelivery(records: number): Promise<void> {
    await Promise.all(this.#producers.map((producer) => producer.flush()));
    const expected = records * this.#traffic.consumers;
    const deadline = performance.now() + deliveryTimeoutMs;
    while (this.#deliveries < expected && performance.now() < deadline) await sleep(10);
    if (this.#deliveries !== expected)
      throw new Error(`the consumers received ${this.#deliveries} records, expected ${expected}`);
  }
}

let current: TrafficRun | undefined;

serveJobs(async (job: Traffic | { readonly stop: true }): Promise<TrafficResult | 'started'> => {
  if ('stop' in job) return await must(current).stop();
  current = new TrafficRun(job);
  await current.start();
  return 'started';
});
