/** Entry point of `npm run bench`. See bench/README.md. */
import { spawnSync } from 'node:child_process';
import { readFlags, repositoryRoot } from '@tidelog/harness';
import { balancer } from './benchmarks/balancer.ts';
import { batchWork } from './benchmarks/batch-work.ts';
import { byKey } from './benchmarks/by-key.ts';
import { callers } from './benchmarks/callers.ts';
import { clients } from './benchmarks/clients.ts';
import { clusterScale } from './benchmarks/cluster-scale.ts';
import { clusterSize } from './benchmarks/cluster-size.ts';
import { failover } from './benchmarks/failover.ts';
import { growth } from './benchmarks/growth.ts';
import { keyed, light, memory, warmUpNewClusters } from './benchmarks/latency.ts';
import { network } from './benchmarks/network.ts';
import { queues } from './benchmarks/queues.ts';
import { soak } from './benchmarks/soak.ts';
import { startup } from './benchmarks/startup.ts';
import { steps } from './benchmarks/steps.ts';
import { testKit } from './benchmarks/test-kit.ts';
import { consume, produce } from './benchmarks/throughput.ts';
import { tieredStorage } from './benchmarks/tiered-storage.ts';
import { width } from './benchmarks/width.ts';
import { parseOptions, type Options } from './options.ts';
import { currentEnvironment } from './report/environment.ts';
import { recordRun, resultsFile, type Run } from './report/results.ts';
import { printRun } from './report/terminal.ts';
import type { Benchmark, BenchmarkContext } from './support/benchmark.ts';
import { deleteQuickly, nodeFlags, products } from './support/broker-process.ts';
import { cleanUpOnExit } from './support/clean-up.ts';
import { LiveCluster } from './support/live-cluster.ts';

/** These share two clusters. `keyed` runs late, because Kafka's latency under load depends most on its warm-up. */
const comparisons = [light, produce, steps, keyed, consume];
const standalone = [
  batchWork,
  startup,
  memory,
  network,
  callers,
  testKit,
  clients,
  byKey,
  queues,
  failover,
  clusterScale,
  clusterSize,
  balancer,
  tieredStorage,
  growth,
  width,
  soak,
];
const benchmarks = [...comparisons, ...standalone];

const help = `Usage: npm run bench -- [options]

  --only keyed,produce  run only the listed benchmarks
  --rounds 3            repeat each measurement this many times
  --scale 0.05          shrink the workloads, to check quickly that a benchmark works
  --minutes 120         the duration of the soak test
  --snapshots DIR       write heap snapshots in the middle and at the end of the soak test
  --record              store the results in bench/results.json, for "npm run generate"
  --no-build            use the existing bundle instead of rebuilding it

${benchmarks.map(({ name, description }) => `  ${name.padEnd(20)}  ${description}`).join('\n')}`;

const flags = readFlags(help, {
  only: { type: 'string' },
  rounds: { type: 'string', default: '3' },
  scale: { type: 'string', default: '1' },
  minutes: { type: 'string', default: '120' },
  snapshots: { type: 'string' },
  record: { type: 'boolean', default: false },
  'no-build': { type: 'boolean', default: false },
});
const options = readOptions();
if (!flags['no-build']) buildBundle();
cleanUpOnExit();
const environment = currentEnvironment();

const isSelected = ({ name }: { readonly name: string }): boolean => options.names.includes(name);
if (comparisons.some(isSelected)) await runComparisons().catch((error: unknown) => fail('warm-up', error));
for (const benchmark of standalone.filter(isSelected)) await runBenchmark(benchmark);
// A failed benchmark may have left a process or a connection open.
process.exit();

async function runComparisons(): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const { context, skipped } = startRun('warm-up', options.rounds);
  const clusters: LiveCluster[] = [];
  // Joining a group is not measured, so its default delay would only lengthen the run.
  const settings = { ...deleteQuickly, 'group.initial.rebalance.delay.ms': 0 };
  for (const product of products(context)) clusters.push(stack.use(await LiveCluster.start(product, settings)));
  await warmUpNewClusters({ ...context, clusters });
  for (const benchmark of comparisons.filter(isSelected)) {
    await runBenchmark({ ...benchmark, run: (own) => benchmark.run({ ...own, clusters }) }, skipped);
  }
}

/** Prints and records the results at once, so that a later failure cannot lose them. */
async function runBenchmark(benchmark: Benchmark, alreadySkipped: readonly string[] = []): Promise<void> {
  const { name, rounds = options.rounds } = benchmark;
  const { context, skipped, elapsedSeconds } = startRun(name, rounds);
  skipped.push(...alreadySkipped);
  try {
    const measurements = await benchmark.run(context);
    const run: Run = { ...environment, rounds, seconds: elapsedSeconds(), skipped, measurements };
    printRun(name, run);
    if (flags.record && measurements.length > 0) recordRun(resultsFile, name, run);
  } catch (error) {
    fail(name, error);
  }
}

function startRun(name: string, rounds: number) {
  const startedAt = performance.now();
  const elapsedSeconds = (): number => Math.round((performance.now() - startedAt) / 1000);
  const skipped: string[] = [];
  const context: BenchmarkContext = {
    rounds,
    scaled: (count) => Math.ceil(count * options.scale),
    soak: options.soak,
    skip: (what) => void skipped.push(what),
    note: (what) => console.error(`${name}, ${elapsedSeconds()} s: ${what}`),
    fail: (reason) => fail(name, reason),
  };
  context.note('started');
  return { context, skipped, elapsedSeconds };
}

function fail(name: string, reason: unknown): void {
  console.error(`${name} FAILED:`, reason);
  process.exitCode = 1;
}

function readOptions(): Options {
  try {
    const known = benchmarks.map(({ name }) => name);
    return parseOptions(flags, known, nodeFlags);
  } catch (error) {
    console.error((error as Error).message);
    return process.exit(2);
  }
}

/** Builds the bundle from the current source, so that the benchmarks measure what users would install. */
function buildBundle(): void {
  const args = ['--conditions=source', 'scripts/build.ts', '--bundle'];
  const { status } = spawnSync(process.execPath, args, { cwd: repositoryRoot, stdio: ['ignore', 2, 2] });
  if (status !== 0) throw new Error('npm run build failed');
}
