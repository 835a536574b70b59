/**
 * Runs one workload against several brokers, switching between them more than once per second. Each such period is a
 * time slice.
 *
 * Short slices expose all brokers to the same conditions. A machine's speed varies by 20% from one second to the next,
 * and in a VM the first access to a memory page is several times slower than later accesses. With slices of several
 * seconds, the throughput ratio between the same two brokers varied from 0.4 to 0.9.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { createTopics, logEndOffset, type NodeProcess } from '@tidelog/harness';
import type { Connection } from '@tidelog/net';
import { DeleteTopics } from '@tidelog/protocol';
import type { LoadJob, LoadResult } from '../programs/load.ts';
import type { ChildProgram } from './child-program.ts';
import { flushPageCache } from './flush-page-cache.ts';
import { cpuSeconds } from './process-stats.ts';
import { produceRequest, type Shape } from './requests.ts';

export interface Contender {
  readonly broker: NodeProcess;
  readonly connection: Connection;
  /** True if the broker's listener uses TLS. */
  readonly usesTls: boolean;
}

export interface Round {
  /** A child process running load.ts. */
  readonly load: ChildProgram;
  /** The workload. `requests` is the total over all time slices. */
  readonly shape: Shape & Pick<LoadJob, 'requests' | 'inFlight'>;
  readonly slices: number;
  /** True to also fetch the produced data. */
  readonly fetches: boolean;
}

export interface Sample {
  readonly mebibytesPerSecond: number;
  readonly cpuPerGibibyte: number;
}

/** The produce and fetch samples of one round, in the order of the contenders. */
export type RoundSamples = Record<LoadJob['kind'], readonly Sample[]>;

/** Broker settings that delete one round's segment files before the next round starts. */
export const fastDeletion = { 'log.segment.delete.delay.ms': 50 };

let topics = 0;

/** Runs one round on a new topic whose name starts with `bench-`. */
export async function runRound(contenders: readonly Contender[], round: Round): Promise<RoundSamples> {
  const topic = `bench-${String(topics++).padStart(4, '0')}`;
  for (const { connection } of contenders) {
    await createTopics(connection, [{ name: topic, partitions: 1 }]);
    while ((await logEndOffset(connection, topic)) !== 0) await sleep(2);
  }
  const produce = await alternate(contenders, round, { topic, kind: 'produce' });
  const fetch = round.fetches ? await alternate(contenders, round, { topic, kind: 'fetch' }) : [];
  const expected = round.shape.requests * produceRequest(topic, round.shape).records;
  for (const { broker, connection } of contenders) {
    const end = await logEndOffset(connection, topic);
    if (end !== expected)
      throw new Error(`${broker.runtime.name} rejected requests: ${topic} ends at offset ${end}, expected ${expected}`);
    await connection.send(DeleteTopics, { topicNames: [topic], timeoutMs: 10_000 }, { version: 5 });
  }
  await sleep(500);
  return { produce, fetch };
}

async function alternate(
  contenders: readonly Contender[],
  { load, shape, slices }: Round,
  what: Pick<LoadJob, 'topic' | 'kind'>,
): Promise<Sample[]> {
  const sums = contenders.map(({ broker, usesTls }) => ({ broker, usesTls, mebibytes: 0, seconds: 0, cpu: 0 }));
  const requests = shape.requests / slices;
  const each = { ...what, shape, requests, inFlight: shape.inFlight, keepsConnection: true };
  flushPageCache();
  for (let slice = 0; slice < slices; slice++) {
    for (const sum of orderOf(sums, slice + topics)) {
      const { port, pid } = sum.broker;
      const order: LoadJob = { ...each, port, usesTls: sum.usesTls, firstBatch: slice * requests };
      const cpuBefore = cpuSeconds(pid);
      const { bytes, seconds } = await load.run<LoadResult>(order);
      sum.cpu += cpuSeconds(pid) - cpuBefore;
      sum.mebibytes += bytes / (1 << 20);
      sum.seconds += seconds;
    }
  }
  return sums.map(({ mebibytes, seconds, cpu }) => {
    return { mebibytesPerSecond: mebibytes / seconds, cpuPerGibibyte: (cpu * 1000) / (mebibytes / 1024) };
  });
}

/**
 * Returns the brokers in the order in which they run in one time slice. A broker may leave background work or warm
 * caches that affect the next one, so the order is rotated and reversed from slice to slice.
 */
function orderOf<T>(all: readonly T[], slice: number): T[] {
  const first = slice % all.length;
  const order = [...all.slice(first), ...all.slice(0, first)];
  return Math.floor(slice / all.length) % 2 === 0 ? order : order.toReversed();
}
