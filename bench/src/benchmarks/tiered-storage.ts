/**
 * Measures tiered storage against SeaweedFS on the same machine: the CPU cost of producing, the rate of cold reads, and
 * the time to the first fetch after a restore.
 */
import { execFile } from 'node:child_process';
import { rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Chunks, createNodeWorld, must, type Bucket } from '@tidelog/base';
import { findTool, logEndOffset, ObjectStore } from '@tidelog/harness';
import type { Connection } from '@tidelog/net';
import { batchesOf, Fetch, ListOffsets } from '@tidelog/protocol';
import { listAll, openBucket, topicsPrefix } from '@tidelog/remote';
import type { LoadJob } from '../programs/load.ts';
import type { Benchmark } from '../support/benchmark.ts';
import { tidelog, withoutFsync } from '../support/broker-process.ts';
import { createTopic, newTopicName, startBroker, type LiveBroker } from '../support/live-broker.ts';
import { LoadGenerator } from '../support/load-generator.ts';
import type { Measurement } from '../support/measurement.ts';
import { scrape } from '../support/scrape.ts';
import { rateAndCpu, startWork, totalWork, type Work } from '../support/work.ts';

type Workload = Omit<LoadJob, 'port' | 'topic'>;

const mebibyte = 1 << 20;
/** The load is paced, so that a round lasts longer than remote.tail.interval.ms. */
const pacedLoad = {
  shape: { recordBytes: 1024, requestBytes: 16 << 10 },
  requests: 24_576,
  perSecond: 4096,
  inFlight: 64,
};
/** A topic is uploaded completely and deleted from disk one second after its last append. */
const tieredSettings = { 'log.local.retention.ms': 1000, 'log.retention.check.interval.ms': 500 };

type Sample = Record<'plain' | 'tiered' | 'downloaded' | 'fetched', Work>;

export const tieredStorage: Benchmark = {
  name: 'tiered-storage',
  description: 'produce CPU, cold reads and restore time with tiered storage on SeaweedFS',
  rounds: 1,
  async run({ rounds, scaled, skip }) {
    const program = findTool('seaweedfs');
    if (typeof program !== 'string') {
      skip(`all measurements: ${program.missing}`);
      return [];
    }
    await using store = await ObjectStore.start('seaweedfs');
    await using plain = await startBroker(tidelog, withoutFsync);
    await using tiered = await startBroker(tidelog, { ...withoutFsync, ...store.settings('bench'), ...tieredSettings });
    using cleanup = new DisposableStack();
    const bucket = cleanup.adopt(await openBucket(createNodeWorld(), store.location('bench')), (one) => one.close());
    const downloadedKeys = new Set<string>();
    const runRound = async (topic: string, workload: Workload): Promise<Sample> => {
      const produced = await Promise.all([produce(plain, topic, workload), produce(tiered, topic, workload)]);
      const downloaded = await download(bucket, downloadedKeys);
      const fetched = await consume(tiered, topic, await logEndOffset(tiered.connection, topic));
      return { plain: produced[0], tiered: produced[1], downloaded, fetched };
    };
    const workload = { ...pacedLoad, requests: scaled(pacedLoad.requests) };
    await runRound('warm-up', workload);
    const samples: Sample[] = [];
    while (samples.length < rounds) samples.push(await runRound(newTopicName(), workload));
    return [...measurementsOf(samples), ...(await restore(tiered, 'warm-up'))];
  },
};

function measurementsOf(samples: readonly Sample[]): Measurement[] {
  const series = (field: keyof Sample, label = 'Tidelog') => ({
    name: label,
    samples: samples.map((one) => one[field]),
  });
  const produced = [series('tiered'), series('plain', 'no tiering')];
  const read = [series('fetched'), series('downloaded', 'ranged download')];
  return [
    ...rateAndCpu(produced, { name: 'Produce', counts: 'bytes' }),
    ...rateAndCpu(read, { name: 'Read from the bucket', counts: 'bytes' }),
  ];
}

/** Produces to a new topic. With tiering, the CPU time includes all uploads of the records. */
async function produce(broker: LiveBroker, topic: string, workload: Workload): Promise<Work> {
  using load = new LoadGenerator();
  await createTopic(broker.connection, topic);
  const endWork = startWork([broker.pid]);
  const { count, seconds, records } = await load.produce(broker, { ...workload, topic });
  if ('remote.storage.url' in broker.process.settings) {
    while ((await localStart(broker.connection, topic)) < records) await sleep(250);
  }
  return endWork(count, seconds);
}

async function localStart(connection: Connection, name: string): Promise<number> {
  const topics = [{ name, partitions: [{ partitionIndex: 0, timestamp: -4 }] }];
  const response = await connection.send(ListOffsets, { replicaId: -1, isolationLevel: 0, topics }, { version: 8 });
  return must(response.topics[0]?.partitions[0]).offset;
}

/** Downloads the segment objects that are not in `seen`, one range of 4 MiB at a time. */
async function download(bucket: Bucket, seen: Set<string>): Promise<Work> {
  const length = 4 * mebibyte;
  const downloads: Work[] = [];
  for await (const { key, size } of listAll(bucket, topicsPrefix)) {
    if (!key.endsWith('.segment') || seen.has(key)) continue;
    seen.add(key);
    const endWork = startWork([process.pid]);
    for (let position = 0; position < size; position += length) await bucket.get(key, { range: { position, length } });
    downloads.push(endWork(size));
  }
  return totalWork(downloads);
}

/** Fetches up to `endOffset` with a consumer's default limits. */
async function consume(
  { connection, pid }: Pick<LiveBroker, 'connection' | 'pid'>,
  topic: string,
  endOffset: number,
): Promise<Work> {
  const endWork = startWork([pid]);
  let bytes = 0;
  for (let fetchOffset = 0; fetchOffset < endOffset;) {
    const topics = [{ topic, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: mebibyte }] }];
    const response = await connection.send(Fetch, { maxWaitMs: 500, minBytes: 1, topics }, { version: 12 });
    const { errorCode, records } = must(response.responses[0]?.partitions[0]);
    if (errorCode !== 0) throw new Error(`the fetch of ${topic} failed with error code ${errorCode}`);
    for (const { header } of batchesOf(records ?? Chunks.empty)) fetchOffset = header.nextOffset;
    bytes += records?.byteLength ?? 0;
  }
  return endWork(bytes);
}

/** Deletes the broker's disk. Measures `tidelog backup restore`, and the time from the start to the first records. */
async function restore({ process: broker, connection }: LiveBroker, topic: string): Promise<Measurement[]> {
  // The backup must have caught up with the last segments, or the restore would download them as tails.
  const idleSince = performance.now();
  const ageSeconds = (): Promise<number> => scrape(broker.httpPort, 'tidelog_remote_checkpoint_age_seconds');
  while (1000 * (await ageSeconds()) > performance.now() - idleSince) await sleep(250);
  await broker.signal('SIGTERM');
  rmSync(broker.dataDirectory, { recursive: true });
  const [program = '', ...args] = broker.runtime.storage.slice(0, -1);
  const restoreAt = performance.now();
  await promisify(execFile)(program, [...args, 'backup', 'restore', '--force', '-c', broker.propertiesFile]);
  const startAt = performance.now();
  broker.spawn();
  while (!(await consume({ connection, pid: broker.pid }, topic, 1).then(Boolean, () => false))) {
    if (!broker.isRunning) throw new Error(`the restored broker exited:\n${broker.output().slice(-4000)}`);
    await sleep(20);
  }
  const fetchSeconds = (performance.now() - startAt) / 1000;
  return [
    { name: 'Duration of tidelog backup restore', unit: 's', values: [(startAt - restoreAt) / 1000] },
    {
      name: 'Time from broker start after the restore to the first fetch',
      unit: 's',
      values: [fetchSeconds],
    },
  ];
}
