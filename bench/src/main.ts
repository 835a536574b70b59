/**
 * Entry point of `npm run bench`. Runs the selected benchmarks and prints each result's median, spread and goal. Where
 * possible, it also prints the ratio to a baseline, such as a minimal program or another product, that was measured in
 * the same run. `--help` lists the benchmarks.
 */
import { readFlags } from '@tidelog/harness';
import { authorization } from './benchmarks/acls.ts';
import { append } from './benchmarks/append.ts';
import { attackResilience } from './benchmarks/attacks.ts';
import { authentication } from './benchmarks/authentication.ts';
import { clientComparison } from './benchmarks/clients.ts';
import { clusterScale } from './benchmarks/cluster-scale.ts';
import { clusterStart } from './benchmarks/cluster-start.ts';
import { codec } from './benchmarks/codec.ts';
import { coldStart } from './benchmarks/cold-start.ts';
import { commits } from './benchmarks/commits.ts';
import { compaction } from './benchmarks/compaction.ts';
import { consolePage } from './benchmarks/console.ts';
import { failover } from './benchmarks/failover.ts';
import { groups } from './benchmarks/groups.ts';
import { idleMemory } from './benchmarks/idle-memory.ts';
import { kafkaClients } from './benchmarks/kafka-clients.ts';
import { kafkaJs } from './benchmarks/kafkajs.ts';
import { manyPartitions } from './benchmarks/many-partitions.ts';
import { offsetsReload } from './benchmarks/offsets-reload.ts';
import { queues } from './benchmarks/queues.ts';
import { quotas } from './benchmarks/quotas.ts';
import { replication } from './benchmarks/replication.ts';
import { scrapes } from './benchmarks/scrapes.ts';
import { simulate } from './benchmarks/simulate.ts';
import { tail } from './benchmarks/tail.ts';
import { takeover } from './benchmarks/takeover.ts';
import { fetchThroughput, produceThroughput } from './benchmarks/throughput.ts';
import { tieredProduce } from './benchmarks/tiered-produce.ts';
import { tieredStorage } from './benchmarks/tiered-storage.ts';
import { tls } from './benchmarks/tls.ts';
import { transactionalIds } from './benchmarks/transactional-ids.ts';
import { transactions } from './benchmarks/transactions.ts';
import type { Benchmark } from './support/benchmark.ts';
import { ensureBuilt } from './support/ensure-built.ts';
import type { BenchmarkResult } from './support/result.ts';
import { printTable } from './support/table.ts';

const benchmarks: readonly Benchmark[] = [
  codec,
  append,
  produceThroughput,
  fetchThroughput,
  tls,
  tieredProduce,
  authentication,
  authorization,
  tail,
  attackResilience,
  quotas,
  coldStart,
  idleMemory,
  manyPartitions,
  clientComparison,
  kafkaJs,
  kafkaClients,
  clusterStart,
  clusterScale,
  replication,
  failover,
  takeover,
  groups,
  queues,
  compaction,
  tieredStorage,
  offsetsReload,
  scrapes,
  consolePage,
  transactions,
  commits,
  transactionalIds,
  simulate,
];

const flags = readFlags(help(), {
  only: { type: 'string' },
  rounds: { type: 'string', default: '5' },
  json: { type: 'boolean', default: false },
  'no-build': { type: 'boolean', default: false },
  list: { type: 'boolean', default: false },
});

if (flags.list) console.log(benchmarks.map(({ name }) => name).join('\n'));
else await main();

async function main(): Promise<void> {
  const chosen = selectBenchmarks(flags.only);
  if (!flags['no-build']) ensureBuilt();
  const results: BenchmarkResult[] = [];
  const skipped: string[] = [];
  const failed: string[] = [];
  const startedAt = performance.now();
  for (const benchmark of chosen) {
    const note = (what: string): void => {
      const seconds = Math.round((performance.now() - startedAt) / 1000);
      console.error(`${String(seconds).padStart(5)} s  ${benchmark.name}: ${what}`);
    };
    note('...');
    const context = { rounds: Number(flags.rounds), skip: (what: string) => void skipped.push(what), note };
    try {
      results.push(...(await benchmark.run(context)));
    } catch (error) {
      // Continue with the remaining benchmarks.
      console.error(error);
      failed.push(`${benchmark.name}: ${String(error)}`);
    }
  }
  if (flags.json) console.log(JSON.stringify({ figures: results, skipped, failed }, null, 2));
  else printTable(results, [...skipped.map((what) => `skipped: ${what}`), ...failed.map((what) => `FAILED: ${what}`)]);
  process.exitCode = failed.length === 0 && results.every(({ reached }) => reached) ? 0 : 1;
}

function selectBenchmarks(only: string | undefined): readonly Benchmark[] {
  const wanted = only?.split(',');
  const unknown = wanted?.filter((name) => !benchmarks.some((benchmark) => benchmark.name === name)) ?? [];
  if (unknown.length === 0) return benchmarks.filter(({ name }) => wanted === undefined || wanted.includes(name));
  throw new Error(
    `unknown benchmark ${unknown.join(', ')}; expected one of ${benchmarks.map(({ name }) => name).join(', ')}`,
  );
}

function help(): string {
  const width = Math.max(...benchmarks.map(({ name }) => name.length));
  return [
    'npm run bench                               run all benchmarks (about an hour, including Apache Kafka)',
    'npm run bench -- --only produce,fetch       run only the listed benchmarks',
    'npm run bench -- --rounds 1                 set the number of rounds per measurement (default: 5)',
    'npm run bench -- --no-build                 use the existing dist/ instead of rebuilding it',
    'npm run bench -- --json                     print JSON instead of a table',
    'npm run bench -- --list                     list the benchmark names',
    '',
    'Results go to standard output and progress to standard error. The exit code is 1 if a result misses its goal.',
    'Apache Kafka is measured for comparison if Java and its jars are available (they are installed on demand).',
    "In the table, '±' is half the range between the best and the worst round, relative to the median.",
    '',
    ...benchmarks.map(({ name, description }) => `  ${name.padEnd(width)}  ${description}`),
    '',
    'Microbenchmarks without goals run separately, with node --conditions=source bench/src/programs/<name>.ts:',
    '  group-core, metadata-image, net-echo, records',
  ].join('\n');
}
