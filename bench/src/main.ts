/**
 * Entry point of `npm run bench`. Runs the selected benchmarks and prints each result's median, spread and goal. Where
 * possible, a result is also given as a ratio to a baseline (a minimal program or another product) that is measured
 * alternately in the same run. `--help` lists the benchmarks.
 */
import { readFlags } from '@tidelog/harness';
import { authorization } from './parts/acls.ts';
import { append } from './parts/append.ts';
import { attacked } from './parts/attacked.ts';
import { clientFigures } from './parts/clients.ts';
import { clusterScale } from './parts/cluster-scale.ts';
import { clusterStart } from './parts/cluster-start.ts';
import { codec } from './parts/codec.ts';
import { coldStart } from './parts/cold-start.ts';
import { commits } from './parts/commits.ts';
import { compaction } from './parts/compaction.ts';
import { consolePage } from './parts/console.ts';
import { failover } from './parts/failover.ts';
import { groups } from './parts/groups.ts';
import { idleMemory } from './parts/idle-memory.ts';
import { kafkaClients } from './parts/kafka-clients.ts';
import { kafkaJs } from './parts/kafkajs.ts';
import { logins } from './parts/logins.ts';
import { manyPartitions } from './parts/many-partitions.ts';
import { offsetsReload } from './parts/offsets-reload.ts';
import { quotas } from './parts/quotas.ts';
import { replication } from './parts/replication.ts';
import { scrapes } from './parts/scrapes.ts';
import { simulate } from './parts/simulate.ts';
import { tail } from './parts/tail.ts';
import { takeover } from './parts/takeover.ts';
import { fetchThroughput, produceThroughput } from './parts/throughput.ts';
import { tls } from './parts/tls.ts';
import { transactionalIds } from './parts/transactional-ids.ts';
import { transactions } from './parts/transactions.ts';
import { ensureBuilt } from './support/ensure-built.ts';
import type { Figure } from './support/figure.ts';
import type { Part } from './support/part.ts';
import { printTable } from './support/table.ts';

const parts: readonly Part[] = [
  codec,
  append,
  produceThroughput,
  fetchThroughput,
  tls,
  logins,
  authorization,
  tail,
  attacked,
  quotas,
  coldStart,
  idleMemory,
  manyPartitions,
  clientFigures,
  kafkaJs,
  kafkaClients,
  clusterStart,
  clusterScale,
  replication,
  failover,
  takeover,
  groups,
  compaction,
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

if (flags.list) console.log(parts.map(({ name }) => name).join('\n'));
else await main();

async function main(): Promise<void> {
  const chosen = chosenParts(flags.only);
  if (!flags['no-build']) ensureBuilt();
  const figures: Figure[] = [];
  const skipped: string[] = [];
  const failed: string[] = [];
  const startedAt = performance.now();
  for (const part of chosen) {
    const note = (what: string): void => {
      const seconds = Math.round((performance.now() - startedAt) / 1000);
      console.error(`${String(seconds).padStart(5)} s  ${part.name}: ${what}`);
    };
    note('...');
    const context = { rounds: Number(flags.rounds), skip: (what: string) => void skipped.push(what), note };
    try {
      figures.push(...(await part.run(context)));
    } catch (error) {
      // Continue with the remaining benchmarks.
      console.error(error);
      failed.push(`${part.name}: ${String(error)}`);
    }
  }
  if (flags.json) console.log(JSON.stringify({ figures, skipped, failed }, null, 2));
  else printTable(figures, [...skipped.map((what) => `skipped: ${what}`), ...failed.map((what) => `FAILED: ${what}`)]);
  process.exitCode = failed.length === 0 && figures.every(({ reached }) => reached) ? 0 : 1;
}

function chosenParts(only: string | undefined): readonly Part[] {
  const wanted = only?.split(',');
  const unknown = wanted?.filter((name) => !parts.some((part) => part.name === name)) ?? [];
  if (unknown.length === 0) return parts.filter(({ name }) => wanted === undefined || wanted.includes(name));
  throw new Error(
    `unknown benchmark ${unknown.join(', ')}; expected one of ${parts.map(({ name }) => name).join(', ')}`,
  );
}

function help(): string {
  const width = Math.max(...parts.map(({ name }) => name.length));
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
    ...parts.map(({ name, about }) => `  ${name.padEnd(width)}  ${about}`),
    '',
    'Microbenchmarks without goals run separately, with node --conditions=source bench/src/programs/<name>.ts:',
    '  group-core, metadata-image, net-echo, records',
  ].join('\n');
}
