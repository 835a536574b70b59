/**
 * Measures produce and fetch over loopback. One client process pipelines prebuilt requests, alternately to a broker and
 * to a limit program that does only the unavoidable work.
 */
import { rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { BaselineJob } from '../programs/baseline-server.ts';
import type { LoadJob } from '../programs/load.ts';
import type { Benchmark, BenchmarkContext } from '../support/benchmark.ts';
import { tidelog } from '../support/broker-process.ts';
import { ChildProgram } from '../support/child-program.ts';
import { createTopic, deleteTopic, newTopicName, startBroker, type LiveBroker } from '../support/live-broker.ts';
import { LoadGenerator } from '../support/load-generator.ts';
import { compare, type Compared, type Measurement } from '../support/measurement.ts';
import { flushPageCache } from '../support/quiet-machine.ts';
import { fetchRequest, produceRequest } from '../support/requests.ts';
import { alternate } from '../support/rounds.ts';
import { rateAndCpu, type Work } from '../support/work.ts';

type Workload = Pick<LoadJob, 'kind' | 'shape' | 'requests' | 'inFlight'>;

const small = { requestBytes: 16 << 10, requests: 24_000, inFlight: 64 };
const large = { requestBytes: 1 << 20, requests: 600, inFlight: 8 };
const shapes = [
  { name: '100 B records, 16 KiB batches', recordBytes: 100, ...small },
  { name: '1 KiB records, 16 KiB batches', recordBytes: 1024, ...small },
  { name: '100 B records, 1 MiB batches', recordBytes: 100, ...large },
  { name: '1 KiB records, 1 MiB batches', recordBytes: 1024, ...large },
];

export const produceThroughput: Benchmark = {
  name: 'produce',
  description: 'produce requests on one broker, compared with a limit program',
  run: (context) => measureShapes('produce', context),
};

export const fetchThroughput: Benchmark = {
  name: 'fetch',
  description: 'fetch requests on one broker, compared with a limit program',
  run: (context) => measureShapes('fetch', context),
};

async function measureShapes(kind: LoadJob['kind'], { rounds, scaled }: BenchmarkContext): Promise<Measurement[]> {
  using load = new LoadGenerator();
  using limit = new ChildProgram('baseline-server.ts');
  const { port } = await limit.next<{ port: number }>();
  await using broker = await startBroker(tidelog, { 'log.segment.delete.delay.ms': 1000 });
  const systems = [
    { name: broker.name, run: (workload: Workload) => runOnBroker(broker, load, workload) },
    { name: 'limit program', run: (workload: Workload) => runOnLimit({ limit, port }, load, workload) },
  ];
  const measurements: Measurement[] = [];
  for (const { name, requests, inFlight, ...shape } of shapes) {
    const workload = { kind, shape, requests: scaled(requests), inFlight };
    const compared = await alternate(systems, { rounds, warmUpRounds: 1 }, ({ run }) => run(workload));
    measurements.push(...measurementsOf(name, workload, compared));
  }
  return measurements;
}

function measurementsOf(name: string, { shape, requests }: Workload, compared: Compared<Work>): Measurement[] {
  const isSmall = shape.requestBytes === small.requestBytes;
  const perByte = rateAndCpu(compared, { name, counts: 'bytes' });
  if (!isSmall) return perByte;
  const perRequest = compare(compared, ({ cpuSeconds }) => (1e6 * cpuSeconds) / requests, {
    name: `${name}: broker CPU per request`,
    unit: 'µs',
  });
  return [...perByte, perRequest];
}

async function runOnBroker(broker: LiveBroker, load: LoadGenerator, workload: Workload): Promise<Work> {
  const job = { ...workload, topic: newTopicName() };
  await createTopic(broker.connection, job.topic);
  flushPageCache();
  let work: Work = await load.produce(broker, job);
  if (job.kind === 'fetch') {
    flushPageCache();
    work = await load.run(broker, job);
  }
  await deleteTopic(broker.connection, job.topic);
  return work;
}

async function runOnLimit(
  { limit, port }: { readonly limit: ChildProgram; readonly port: number },
  load: LoadGenerator,
  workload: Workload,
): Promise<Work> {
  const topic = newTopicName();
  const path = join(tmpdir(), 'limit.log');
  const { frame, batchAt, batchBytes } = produceRequest(topic, workload.shape);
  const run = async (kind: LoadJob['kind'], frameBytes: number): Promise<Work> => {
    await limit.run({ kind, path, batchAt, batchBytes, frameBytes } satisfies BaselineJob);
    flushPageCache();
    return await load.run({ pid: limit.pid, port }, { ...workload, topic, kind });
  };
  // The previous file is deleted outside of the measurement, like the broker's logs.
  rmSync(path, { force: true });
  const produced = await run('produce', frame.length);
  if (workload.kind === 'produce') return produced;
  return await run('fetch', fetchRequest(topic, { offset: 0, maxBytes: batchBytes }).length);
}
