/**
 * Measures the CPU time that tiered storage adds to produce, against SeaweedFS. Each measurement lasts until the
 * segments and the tails are uploaded, so it includes the work that follows the last request.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import {
  connectTo,
  createTopics,
  findObjectStore,
  firstAcknowledgedRecord,
  logEndOffset,
  ObjectStore,
  type NodeProcess,
} from '@tidelog/harness';
import { DeleteTopics } from '@tidelog/protocol';
import type { LoadJob, LoadResult } from '../programs/load.ts';
import type { Benchmark } from '../support/benchmark.ts';
import { prepareBroker, tidelog } from '../support/broker-process.ts';
import { ChildProgram } from '../support/child-program.ts';
import { cpuSeconds } from '../support/process-stats.ts';
import { resultOf, type BenchmarkResult } from '../support/result.ts';
import { scrape } from '../support/scrape.ts';
import { fastDeletion } from '../support/time-slices.ts';

type Workload = Pick<LoadJob, 'requests' | 'inFlight' | 'perSecond'> & {
  readonly name: string;
  readonly requestBytes: number;
};

/** Each workload writes a little more than one segment. */
const workloads: readonly Workload[] = [
  { name: '4 KiB batches at 10 MiB/s', requestBytes: 4400, requests: 33_000, inFlight: 8, perSecond: 2500 },
  { name: '16 KiB batches, unthrottled', requestBytes: 16 << 10, requests: 9000, inFlight: 64 },
  { name: '1 MiB batches, unthrottled', requestBytes: 1 << 20, requests: 135, inFlight: 8 },
];

let topics = 0;

export const tieredProduce: Benchmark = {
  name: 'tiered-produce',
  description: 'the CPU time of produce with tiered storage, compared with produce without it',
  async run(context) {
    const program = findObjectStore('SeaweedFS');
    if (typeof program !== 'string') {
      context.skip(`produce with tiered storage: ${program.missing}`);
      return [];
    }
    await using store = await ObjectStore.start('SeaweedFS');
    await using local = await prepareBroker(tidelog, fastDeletion);
    await using tiered = await prepareBroker(tidelog, { ...fastDeletion, ...store.settings('produce') });
    using load = new ChildProgram('load.ts');
    for (const broker of [local, tiered]) broker.spawn();
    const results: BenchmarkResult[] = [];
    for (const workload of workloads) {
      const [values, baseline]: [number[], number[]] = [[], []];
      for (let round = 0; round < context.rounds; round++) {
        baseline.push(await cpuPerGibibyte(local, load, workload));
        values.push(await cpuPerGibibyte(tiered, load, workload));
      }
      const against = { name: 'without tiering', values: baseline };
      const goals = [{ kind: 'atMost', value: 1.3, of: 'ratio' }] as const;
      results.push(resultOf({ part: 'tiering', name: workload.name, unit: 'CPU ms/GiB', values, against, goals }));
    }
    return results;
  },
};

async function cpuPerGibibyte(broker: NodeProcess, load: ChildProgram, workload: Workload): Promise<number> {
  const topic = `bench-${String(topics++).padStart(4, '0')}`;
  const connection = connectTo(broker.port);
  try {
    await firstAcknowledgedRecord(connection, 'warm');
    await createTopics(connection, [{ name: topic, partitions: 1 }]);
    while ((await logEndOffset(connection, topic)) !== 0) await sleep(2);
    const shape = { recordBytes: 1024, requestBytes: workload.requestBytes };
    const before = cpuSeconds(broker.pid);
    const { bytes } = await load.run<LoadResult>({ ...workload, port: broker.port, topic, shape, kind: 'produce' });
    // The baseline also waits, because it syncs and collects garbage in the background.
    await sleep(2000);
    while ('remote.storage.url' in broker.settings && (await isUploading(broker))) await sleep(2000);
    const cpu = cpuSeconds(broker.pid) - before;
    await connection.send(DeleteTopics, { topicNames: [topic], timeoutMs: 10_000 }, { version: 5 });
    return (cpu * 1000) / (bytes / 2 ** 30);
  } finally {
    connection.close();
  }
}

async function isUploading({ httpPort }: NodeProcess): Promise<boolean> {
  if ((await scrape(httpPort, 'tidelog_remote_recovery_point_age_seconds')) > 0) return true;
  return (await scrape(httpPort, 'kafka_server_brokertopicmetrics_remotecopylagbytes')) > 0;
}
