/** Derives the costs in the sizing formula of docs/operate/performance.md, and works through its example. */
import { summarize } from '../support/measurement.ts';
import {
  durabilities,
  exampleMeasurement,
  sizingExample,
  stepsMeasurement,
  type Durability,
} from '../support/sizing.ts';
import { formatNumber } from './format.ts';
import { measurementsNamed, type Results } from './results.ts';

const brokers = 3;

/** The CPU time of all brokers together, in microseconds. */
interface Costs {
  readonly request: number;
  readonly batch: number;
  readonly kibibyte: number;
}

/** Returns the Markdown blocks by name, or none if a benchmark that they need has not been recorded. */
export function sizingBlocks(results: Results): [string, string][] {
  if (!('steps' in results && 'produce' in results)) return [];
  const costs = durabilities.map((durability) => costsOf(results, durability));
  const { producers, partitions, lingerMs, rate } = sizingExample;
  const batches = (producers * partitions * 1000) / lingerMs;
  // @tidelog/client times each partition separately, so a request can have a single batch.
  const load: Costs = { request: batches, batch: batches, kibibyte: rate };
  const terms = [
    ['request', 'Produce request', 'requests/s'],
    ['batch', 'Batch', 'batches/s'],
    ['kibibyte', 'KiB of records', 'KiB/s'],
  ] as const;
  const costRows = terms.map(([term, label]) => [label, ...costs.map((cost) => `${formatNumber(cost[term])} µs`)]);
  const coresOf = (cost: Costs, term: keyof Costs): number => (load[term] * cost[term]) / 1e6;
  const row = (label: string, cores: readonly number[]) => [label, ...cores.map((one) => one.toFixed(2))];
  const exampleRows = [
    ...terms.map(([term, , unit]) =>
      row(
        `${formatNumber(load[term])} ${unit}`,
        costs.map((cost) => coresOf(cost, term)),
      ),
    ),
    row(
      '**Estimate**',
      costs.map((cost) => coresOf(cost, 'request') + coresOf(cost, 'batch') + coresOf(cost, 'kibibyte')),
    ),
    row(
      '**Measured**',
      durabilities.map((durability) => valueOf(results, 'steps', exampleMeasurement(durability))),
    ),
  ];
  return [
    ['sizing costs', tableOf(['CPU time per', 'Without fsync', 'With fsync'], costRows)],
    ['sizing example', tableOf(['Load', 'Cores without fsync', 'Cores with fsync'], exampleRows)],
  ];
}

/** Steps of 12 and of 100 records both send one request to each broker, so they differ only by 88 batches. */
function costsOf(results: Results, durability: Durability): Costs {
  const step = (records: number): number => valueOf(results, 'steps', stepsMeasurement(records, durability));
  const perRecord = (step(100) - step(12)) / (100 - 12);
  // The batches of `produce` are full, so nearly all of its CPU time depends on the amount of data.
  const kibibyte = valueOf(results, 'produce', '1 KiB records: broker CPU');
  return { request: (step(12) - 12 * perRecord) / brokers, batch: perRecord - kibibyte, kibibyte };
}

function valueOf(results: Results, benchmark: string, name: string): number {
  return summarize(measurementsNamed(results, benchmark, name)[0]).value;
}

function tableOf(header: readonly string[], rows: readonly (readonly string[])[]): string {
  return [header, ['---', '--:', '--:'], ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}
