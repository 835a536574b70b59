/** Entry point of `npm run bench`. See bench/README.md. */
import { spawnSync } from 'node:child_process';
import { readFlags, repositoryRoot } from '@tidelog/harness';
import { attackResilience } from './benchmarks/attacks.ts';
import { clients } from './benchmarks/clients.ts';
import { clusterScale } from './benchmarks/cluster-scale.ts';
import { failover } from './benchmarks/failover.ts';
import { peak } from './benchmarks/peak.ts';
import { queues } from './benchmarks/queues.ts';
import { replication } from './benchmarks/replication.ts';
import { soak } from './benchmarks/soak.ts';
import { startup } from './benchmarks/startup.ts';
import { table } from './benchmarks/table.ts';
import { fetchThroughput, produceThroughput } from './benchmarks/throughput.ts';
import { tieredStorage } from './benchmarks/tiered-storage.ts';
import { tls } from './benchmarks/tls.ts';
import { transactions } from './benchmarks/transactions.ts';
import { workloads } from './benchmarks/workloads.ts';
import { parseOptions, type Options } from './options.ts';
import { currentEnvironment } from './report/environment.ts';
import { recordRun, resultsDirectory, type Run } from './report/results.ts';
import { printRun } from './report/terminal.ts';
import type { Benchmark } from './support/benchmark.ts';
import { nodeFlags } from './support/broker-process.ts';
import { cleanUpOnExit } from './support/clean-up.ts';
import { summarize } from './support/measurement.ts';

const benchmarks: readonly Benchmark[] = [
  workloads,
  replication,
  peak,
  produceThroughput,
  fetchThroughput,
  failover,
  startup,
  transactions,
  queues,
  tieredStorage,
  tls,
  attackResilience,
  clusterScale,
  clients,
  table,
  soak,
];

const help = `Usage: npm run bench -- [options]

  --only produce,fetch  run only the listed benchmarks
  --rounds 3            repeat each measurement this many times
  --scale 0.05          shrink the workloads, to check quickly that a benchmark works
  --minutes 120         the duration of the soak test
  --snapshots DIR       write heap snapshots in the middle and at the end of the soak test
  --record              store the results in bench/results, for "npm run generate"
  --no-build            use the existing bundle instead of rebuilding it

The exit code is 1 if a benchmark fails, or if it misses a goal without --scale.
A limit program is a minimal server that does only the unavoidable work of a request.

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

for (const benchmark of benchmarks.filter(({ name }) => options.names.includes(name))) {
  try {
    const run = await runBenchmark(benchmark, options);
    printRun(benchmark.name, run);
    if (flags.record && run.measurements.length > 0) recordRun(resultsDirectory, benchmark.name, run);
    const missesGoal = run.measurements.some((measurement) => summarize(measurement).missesGoal);
    if (missesGoal && options.enforcesGoals) process.exitCode = 1;
  } catch (error) {
    console.error(`${benchmark.name} FAILED:`, error);
    process.exitCode = 1;
  }
}
// A failed benchmark may have left a process or a connection open.
process.exit();

async function runBenchmark(benchmark: Benchmark, { rounds, scale, soak }: Options): Promise<Run> {
  const startedAt = performance.now();
  const elapsedSeconds = (): number => Math.round((performance.now() - startedAt) / 1000);
  const note = (what: string): void => console.error(`${benchmark.name}, ${elapsedSeconds()} s: ${what}`);
  const skipped: string[] = [];
  note('started');
  const measurements = await benchmark.run({
    rounds,
    scaled: (count) => Math.ceil(count * scale),
    soak,
    skip: (what) => void skipped.push(what),
    note,
  });
  return { ...environment, rounds, seconds: elapsedSeconds(), skipped, measurements };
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
