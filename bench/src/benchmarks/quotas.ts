/**
 * Measures the throughput of clients with a quota of 1 MB/s over ten seconds, and how much they slow down an
 * unthrottled producer.
 *
 * The unthrottled producer runs for short periods (time slices), with and without the throttled clients. Heavy writing
 * slows down whatever runs next, so to keep the comparison fair, the two cases alternate in running first and each
 * follows the same idle time.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { connectTo, createTopics, firstAcknowledgedRecord } from '@tidelog/harness';
import { AlterClientQuotas, ErrorCode, errorName } from '@tidelog/protocol';
import type { LoadJob, LoadResult } from '../programs/load.ts';
import type { Benchmark } from '../support/benchmark.ts';
import { prepareBroker, tidelog } from '../support/broker-process.ts';
import { ChildProgram } from '../support/child-program.ts';
import { resultOf, type BenchmarkResult, type Goal } from '../support/result.ts';
import { fastDeletion } from '../support/time-slices.ts';

const bytesPerSecond = 1_000_000;
const shape = { recordBytes: 1024, requestBytes: 16 << 10, acks: -1 };
/** Use aggressive retention, so that the produced data is deleted before the kernel writes it to disk. */
const settings = {
  ...fastDeletion,
  'log.segment.bytes': 1 << 27,
  'log.retention.bytes': 1 << 27,
  'log.retention.check.interval.ms': 300,
};
/** The length of a time slice. The unthrottled producer needs about a third of this time for its requests. */
const sliceSeconds = 0.4;
const pairsPerRound = 24;
const otherJob = { topic: 'other', shape, kind: 'produce', requests: 3000, inFlight: 16 } as const;
const withinFivePercent: readonly Goal[] = [
  { kind: 'atLeast', value: 0.95, of: 'figure' },
  { kind: 'atMost', value: 1.05, of: 'figure' },
];

export const quotas: Benchmark = {
  name: 'quotas',
  description: 'accuracy of a 1 MB/s quota, and its effect on an unthrottled producer',
  async run({ rounds, note }) {
    await using broker = await prepareBroker(tidelog, settings);
    using throttled = new ChildProgram('load.ts');
    using other = new ChildProgram('load.ts');
    broker.spawn();
    await prepare(broker.port);
    const clients = new Clients(broker.port, { throttled, other });
    const alone: number[] = [];
    const beside: number[] = [];
    const rates = { produce: [] as number[], fetch: [] as number[] };
    for (let round = 0; round < rounds; round++) {
      note(`round ${round + 1}`);
      for (const kind of ['produce', 'fetch'] as const) {
        const [rate] = await Promise.all([clients.throttledRate(kind, 10), clients.otherSeconds(10)]);
        rates[kind].push(rate);
      }
      const throughputs = await clients.otherRates();
      alone.push(throughputs.alone);
      beside.push(throughputs.beside);
    }
    const rateOf = (kind: 'produce' | 'fetch', name: string): BenchmarkResult =>
      resultOf({ part: 'quotas', name, unit: 'of 1 MB/s', values: rates[kind], goals: withinFivePercent });
    return [
      rateOf('produce', 'throughput of a throttled producer'),
      rateOf('fetch', 'throughput of a throttled consumer'),
      resultOf({
        part: 'quotas',
        name: 'unthrottled producer alongside them',
        unit: 'requests/s',
        values: beside,
        against: { name: 'alone', values: alone },
        goals: [{ kind: 'atLeast', value: 0.95, of: 'ratio' }],
      }),
    ];
  },
};

class Clients {
  readonly #port: number;
  readonly #loads: Record<'throttled' | 'other', ChildProgram>;
  #clientIds = 0;

  constructor(port: number, loads: Record<'throttled' | 'other', ChildProgram>) {
    this.#port = port;
    this.#loads = loads;
  }

  /**
   * Transfers as many bytes as the quota allows in `forSeconds`, as fast as possible. Returns the throughput as a
   * fraction of the quota.
   */
  async throttledRate(kind: LoadJob['kind'], forSeconds: number): Promise<number> {
    const requests = Math.ceil((forSeconds * bytesPerSecond) / 16_100);
    // Use a new client ID, because an earlier ID may have accumulated unused quota, which would inflate the result.
    const named = { ...shape, clientId: `throttled-${this.#clientIds++}` };
    const job: LoadJob = { topic: 'throttled', inFlight: 16, requests, kind, port: this.#port, shape: named };
    const { bytes, seconds } = await this.#loads.throttled.run<LoadResult>(job);
    return bytes / seconds / bytesPerSecond;
  }

  /** Runs the unthrottled producer for the given number of time slices. Returns the elapsed seconds. */
  async otherSeconds(slices: number): Promise<number> {
    const job = { ...otherJob, requests: slices * otherJob.requests, port: this.#port, keepsConnection: true };
    return (await this.#loads.other.run<LoadResult>(job)).seconds;
  }

  /** Returns the unthrottled producer's requests per second, alone and alongside a throttled client. */
  async otherRates(): Promise<Record<'alone' | 'beside', number>> {
    const seconds = { alone: 0, beside: 0 };
    const slices: (keyof typeof seconds)[] = ['alone', 'beside'];
    for (let pair = 0; pair < pairsPerRound; pair++) {
      const kind = pair % 4 < 2 ? 'produce' : 'fetch';
      for (const slice of slices) {
        const throttled = slice === 'beside' ? this.throttledRate(kind, sliceSeconds) : undefined;
        const [took] = await Promise.all([this.otherSeconds(1), throttled, sleep(sliceSeconds * 1000)]);
        seconds[slice] += took;
      }
      slices.reverse();
    }
    const requests = pairsPerRound * otherJob.requests;
    return { alone: requests / seconds.alone, beside: requests / seconds.beside };
  }
}

/** Creates the topics and sets a default quota for every client ID except that of the unthrottled producer. */
async function prepare(port: number): Promise<void> {
  const connection = connectTo(port);
  await firstAcknowledgedRecord(connection, 'warm');
  await createTopics(connection, [
    { name: 'throttled', partitions: 1 },
    { name: 'other', partitions: 1 },
  ]);
  const quotaOf = (clientId: string | null, value: number) => ({
    entity: [{ entityType: 'client-id', entityName: clientId }],
    ops: ['producer_byte_rate', 'consumer_byte_rate'].map((key) => ({ key, value, remove: false })),
  });
  const entries = [quotaOf(null, bytesPerSecond), quotaOf('bench', 1e12)];
  const response = await connection.send(AlterClientQuotas, { entries, validateOnly: false });
  const failed = response.entries.find(({ errorCode }) => errorCode !== ErrorCode.NONE);
  if (failed !== undefined) throw new Error(`AlterClientQuotas failed: ${errorName(failed.errorCode)}`);
  connection.close();
}
