/**
 * Measures tiered storage against SeaweedFS on the same machine: the CPU cost of producing, the rate of cold reads, and
 * the time to the first fetch after a restore. TIDELOG_BENCH_MEBIBYTES sets the data per round.
 */
import { execFile } from 'node:child_process';
import { rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Chunks, createNodeWorld, must, type Bucket } from '@tidelog/core';
import {
  connectTo,
  createTopics,
  findObjectStore,
  logEndOffset,
  ObjectStore,
  type NodeProcess,
} from '@tidelog/harness';
import type { Connection } from '@tidelog/net';
import { batchesOf, Fetch, ListOffsets } from '@tidelog/protocol';
import { listAll, openBucket, topicsPrefix } from '@tidelog/remote';
import type { LoadJob, LoadResult } from '../programs/load.ts';
import type { Benchmark } from '../support/benchmark.ts';
import { prepareBroker, tidelog } from '../support/broker-process.ts';
import { ChildProgram } from '../support/child-program.ts';
import { cpuSeconds } from '../support/process-stats.ts';
import { atMost, resultOf, type BenchmarkResult } from '../support/result.ts';
import { scrape } from '../support/scrape.ts';

const mebibyte = 1 << 20;
const mebibytes = Number(process.env['TIDELOG_BENCH_MEBIBYTES'] ?? 384);
const shape = { recordBytes: 1024, requestBytes: 16 << 10 };
/** The load is paced at about 64 MiB/s, so that a round lasts longer than remote.tail.interval.ms. */
const load = { kind: 'produce', shape, requests: mebibytes * 64, perSecond: 64 * 64, inFlight: 64 } as const;
/** A topic is uploaded completely and deleted from disk one second after its last append. */
const tieredSettings = { 'log.local.retention.ms': 1000, 'log.retention.check.interval.ms': 500 };

interface Sample {
  readonly plainCpu: number;
  readonly tieredCpu: number;
  readonly fetchRate: number;
  readonly downloadRate: number;
}

export const tieredStorage: Benchmark = {
  name: 'tiered-storage',
  description: 'produce CPU, cold reads and restore time with tiered storage on SeaweedFS',
  async run({ rounds, skip, note }) {
    const program = findObjectStore('SeaweedFS');
    if (typeof program !== 'string') return (skip(`tiered storage: ${program.missing}`), []);
    await using store = await ObjectStore.start('SeaweedFS');
    await using plain = await prepareBroker(tidelog);
    await using tiered = await prepareBroker(tidelog, { ...store.settings('bench'), ...tieredSettings });
    using cleanup = new DisposableStack();
    const bucket = cleanup.adopt(await openBucket(createNodeWorld(), store.location('bench')), (one) => one.close());
    const connection = cleanup.adopt(connectTo(tiered.port), (one) => one.close());
    for (const broker of [plain, tiered]) broker.spawn();
    await Promise.all([plain.ready(), tiered.ready()]);
    const samples: Sample[] = [];
    const downloaded = new Set<string>();
    // The first round warms up the brokers.
    for (let round = 0; round <= rounds; round++) {
      const topic = `tiered-${round}`;
      const [plainCpu, tieredCpu] = await Promise.all([produceCpu(plain, topic), produceCpu(tiered, topic)]);
      const downloadRate = await download(bucket, downloaded);
      const fetchRate = await consume(connection, topic, await logEndOffset(connection, topic));
      if (round > 0) samples.push({ plainCpu, tieredCpu, fetchRate, downloadRate });
      note(`round ${round} of ${rounds}`);
    }
    return resultsOf(samples, await restore(tiered, connection));
  },
};

/** Returns the broker's CPU time in ms per GiB. With tiering, it includes all uploads of the records. */
async function produceCpu(broker: NodeProcess, topic: string): Promise<number> {
  using producer = new ChildProgram('load.ts');
  using cleanup = new DisposableStack();
  const connection = cleanup.adopt(connectTo(broker.port), (one) => one.close());
  await createTopics(connection, [{ name: topic, partitions: 1 }]);
  while ((await logEndOffset(connection, topic)) !== 0) await sleep(10);
  const before = cpuSeconds(broker.pid);
  const { bytes, records } = await producer.run<LoadResult>({ ...load, port: broker.port, topic } satisfies LoadJob);
  if ((await logEndOffset(connection, topic)) !== records) throw new Error(`the broker rejected records of ${topic}`);
  if (broker.settings['remote.storage.url'] !== undefined) {
    while ((await localStart(connection, topic)) < records) await sleep(250);
  }
  return ((cpuSeconds(broker.pid) - before) * 1000) / (bytes / 2 ** 30);
}

async function localStart(connection: Connection, name: string): Promise<number> {
  const topics = [{ name, partitions: [{ partitionIndex: 0, timestamp: -4 }] }];
  const response = await connection.send(ListOffsets, { replicaId: -1, isolationLevel: 0, topics }, { version: 8 });
  return must(response.topics[0]?.partitions[0]).offset;
}

/** Downloads the segment objects that are not in `seen`, one range of 4 MiB at a time. Returns MiB/s. */
async function download(bucket: Bucket, seen: Set<string>): Promise<number> {
  const length = 4 * mebibyte;
  let [bytes, elapsedMs] = [0, 0];
  for await (const { key, size } of listAll(bucket, topicsPrefix)) {
    if (!key.endsWith('.segment') || seen.has(key)) continue;
    seen.add(key);
    const startedAt = performance.now();
    for (let position = 0; position < size; position += length) await bucket.get(key, { range: { position, length } });
    elapsedMs += performance.now() - startedAt;
    bytes += size;
  }
  return bytes / mebibyte / (elapsedMs / 1000);
}

/** Fetches up to `endOffset` with a consumer's default limits. Returns MiB/s. */
async function consume(connection: Connection, topic: string, endOffset: number): Promise<number> {
  const startedAt = performance.now();
  let bytes = 0;
  for (let fetchOffset = 0; fetchOffset < endOffset;) {
    const topics = [{ topic, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: mebibyte }] }];
    const response = await connection.send(Fetch, { maxWaitMs: 500, minBytes: 1, topics }, { version: 12 });
    const { errorCode, records } = must(response.responses[0]?.partitions[0]);
    if (errorCode !== 0) throw new Error(`the fetch of ${topic} failed with error code ${errorCode}`);
    for (const { header } of batchesOf(records ?? Chunks.empty)) fetchOffset = header.nextOffset;
    bytes += records?.byteLength ?? 0;
  }
  return bytes / mebibyte / ((performance.now() - startedAt) / 1000);
}

/** Deletes the broker's disk. Returns the seconds for `tidelog restore`, and from the start until the first records. */
async function restore(broker: NodeProcess, connection: Connection): Promise<readonly [number, number]> {
  // The backup must have caught up with the last segments, or the restore would download them as tails.
  while ((await scrape(broker.httpPort, 'tidelog_remote_recovery_point_age_seconds')) > 0) await sleep(250);
  await broker.signal('SIGTERM');
  rmSync(broker.dataDirectory, { recursive: true });
  const [program = '', ...args] = broker.runtime.storage.slice(0, -1);
  const restoreAt = performance.now();
  await promisify(execFile)(program, [...args, 'restore', '--force', '-c', broker.propertiesFile]);
  const startAt = performance.now();
  broker.spawn();
  while (!(await consume(connection, 'tiered-0', 1).then(Boolean, () => false))) {
    if (!broker.isRunning) throw new Error(`the restored broker exited:\n${broker.output().slice(-4000)}`);
    await sleep(20);
  }
  return [(startAt - restoreAt) / 1000, (performance.now() - startAt) / 1000];
}

function resultsOf(
  samples: readonly Sample[],
  [restoreSeconds, fetchSeconds]: readonly [number, number],
): BenchmarkResult[] {
  const part = 'tiered-storage';
  const valuesOf = (field: keyof Sample): number[] => samples.map((sample) => sample[field]);
  return [
    resultOf({
      part,
      name: 'produce 64 MiB/s, 1 KiB records, 16 KiB batches',
      unit: 'CPU ms/GiB',
      values: valuesOf('tieredCpu'),
      against: { name: 'without tiering', values: valuesOf('plainCpu') },
      goals: [{ kind: 'atMost', value: 1.3, of: 'ratio' }],
    }),
    resultOf({
      part,
      name: 'cold read',
      unit: 'MiB/s',
      values: valuesOf('fetchRate'),
      against: { name: 'ranged download', values: valuesOf('downloadRate') },
      goals: [{ kind: 'atLeast', value: 0.7, of: 'ratio' }],
    }),
    resultOf({ part, name: 'tidelog restore --force', unit: 's', values: [restoreSeconds] }),
    resultOf({ part, name: 'first fetch after a restore', unit: 's', values: [fetchSeconds], goals: atMost(5) }),
  ];
}
