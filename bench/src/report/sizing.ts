/** Derives the costs in the sizing formula of docs/operate/performance.md, and works through its example. */
import { summarize } from '../support/measurement.ts';
import { exampleMeasurement, sizingExample, stepsMeasurement } from '../support/sizing.ts';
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
  const costs = costsOf(results);
  const { producers, partitions, lingerMs, rate } = sizingExample;
  const lingersPerSecond = (producers * 1000) / lingerMs;
  const load: Costs = { request: lingersPerSecond * brokers, batch: lingersPerSecond * partitions, kibibyte: rate };
  const terms = [
    ['request', 'Produce request', 'requests/s'],
    ['batch', 'Batch', 'batches/s'],
    ['kibibyte', 'KiB of records', 'KiB/s'],
  ] as const;
  const costRows = terms.map(([term, label]) => [label, `${formatNumber(costs[term])} µs`]);
  const coresOf = (term: keyof Costs): number => (load[term] * costs[term]) / 1e6;
  const exampleRows = [
    ...terms.map(([term, , unit]) => [`${formatNumber(load[term])} ${unit}`, coresOf(term).toFixed(2)]),
    ['**Estimate**', (coresOf('request') + coresOf('batch') + coresOf('kibibyte')).toFixed(2)],
    ['**Measured**', valueOf(results, 'steps', exampleMeasurement).toFixed(2)],
  ];
  return [
    ['sizing costs', tableOf(['Unit', 'CPU time'], costRows)],
    ['sizing example', tableOf(['Load', 'Cores'], exampleRows)],
  ];
}

/** Steps of 12 and of 100 records both send one request to each broker, so they differ only by 88 batches. */
function costsOf(results: Results): Costs {
  const step = (records: number): number => valueOf(results, 'steps', stepsMeasurement(records, 'default'));
  const perRecord = (step(100) - step(12)) / (100 - 12);
  // The batches of `produce` are full, so nearly all of its CPU time depends on the amount of data.
  const kibibyte = valueOf(results, 'produce', '1 KiB records: broker CPU');
  return { request: (step(12) - 12 * perRecord) / brokers, batch: perRecord - kibibyte, kibibyte };
}

function valueOf(results: Results, benchmark: string, name: string): number {
  return summarize(measurementsNamed(results, benchmark, name)[0]).value;
}

function tableOf(header: readonly string[], rows: readonly (readonly string[])[]): string {
  return [header, ['---', '--:'], ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}
