/** Turns benchmark results into the Markdown blocks and the charts of README.md and docs/performance.md. */
import { kafkaLabel, maxJitShare, summarize, type Measurement } from '../support/measurement.ts';
import { chartOf } from './chart.ts';
import { cellsOf, type Cells } from './format.ts';
import type { Results, Run } from './results.ts';

/** The rows of the summary: the benchmark, the name of its measurement, and the label in the summary. */
const headlines = [
  ['replication', 'Produce 1 KiB: throughput', 'Produce throughput, 1 KiB records'],
  ['replication', 'Produce 1 KiB: broker CPU', 'Broker CPU time for produce, 1 KiB records'],
  ['replication', 'Consume 1 KiB: throughput', 'Consume throughput, 1 KiB records'],
  ['replication', 'End-to-end latency, p99', 'End-to-end latency, p99, idle cluster'],
  ['workloads', 'Keyed: latency, p50', 'End-to-end latency, p50, 5,000 keyed records/s'],
  ['workloads', 'Keyed: latency, p99', 'End-to-end latency, p99, 5,000 keyed records/s'],
  ['workloads', 'Keyed: highest rate with p99 below 50 ms', 'Highest keyed rate with p99 below 50 ms'],
  ['peak', '@tidelog/client, uncompressed: throughput', 'Highest produce rate, 100 B records, tuned @tidelog/client'],
  ['startup', 'Time from start to the first acknowledged record'],
  ['startup', 'Memory of an idle broker with 100 partitions'],
  ['workloads', 'Keyed: memory of the largest broker', 'Memory of a broker at 5,000 keyed records/s'],
] as const;

/** The measurements that each benchmark's chart shows. */
const charted: Readonly<Record<string, RegExp>> = {
  workloads: /latency, p99$/,
  replication: /throughput$/,
  failover: /producer stall/,
  fetch: /^1 KiB.*broker CPU$/,
};

/** These benchmarks measure processes that have just started, so they have no warm-up. */
const withoutWarmUp = new Set(['startup', 'failover']);

export interface Report {
  /** Markdown by block name. */
  readonly blocks: ReadonlyMap<string, string>;
  /** SVG images by their path relative to docs/. */
  readonly charts: ReadonlyMap<string, string>;
}

export function reportOf(results: Results): Report {
  const charts = new Map<string, string>();
  const chart = (name: string, measurements: readonly Measurement[]): string => {
    const compared = measurements.filter(({ baseline }) => baseline !== undefined);
    if (compared.length === 0) return '';
    const path = `images/performance-${name}.svg`;
    charts.set(path, chartOf(compared));
    return `![A bar chart that compares Tidelog and ${compared[0]?.baseline?.name} in the table below](${path})`;
  };
  const summary = summaryOf(results);
  const shortfalls = shortfallsOf(results);
  const blocks = new Map([
    ['environment', environmentsOf(results)],
    ['warm-up', warmUpOf(results)],
    ['summary', tableOf(summary.map(withoutDetails))],
    ['summary chart', chart('summary', summary)],
    ['kafka wins', shortfalls.kafkaWins],
    ['missed goals', shortfalls.missedGoals],
  ]);
  for (const [name, run] of Object.entries(results)) {
    const shown = run.measurements.filter((measurement) => charted[name]?.test(measurement.name));
    blocks.set(name, [chart(name, shown), tableOf(run.measurements), captionOf(run)].join('\n\n').trim());
  }
  return { blocks, charts };
}

/** Removes the columns that the README does not show. */
function withoutDetails(measurement: Measurement): Measurement {
  return { ...measurement, goal: undefined, jitShare: undefined };
}

function summaryOf(results: Results): Measurement[] {
  return headlines.flatMap(([benchmark, name, label = name]) => {
    const run = results[benchmark];
    if (run === undefined) return [];
    const found = run.measurements.find((measurement) => measurement.name === name);
    if (found === undefined) throw new Error(`the summary needs "${name}" in the results of ${benchmark}`);
    return [{ ...found, name: label }];
  });
}

function shortfallsOf(results: Results): Record<'kafkaWins' | 'missedGoals', string> {
  const all = Object.entries(results).flatMap(([benchmark, { measurements }]) =>
    measurements.map((measurement) => ({ ...measurement, name: `\`${benchmark}\`: ${measurement.name}` })),
  );
  const withKafka = all.filter(({ baseline }) => baseline?.name === kafkaLabel);
  const wins = withKafka.filter((measurement) => summarize(measurement).isBaselineBetter);
  const missed = all.filter((measurement) => summarize(measurement).missesGoal);
  const winCount = `Kafka is better in ${wins.length} of ${withKafka.length} direct comparisons.`;
  return {
    kafkaWins: `${winCount}\n\n${tableOf(wins.map(withoutDetails))}`.trim(),
    missedGoals: tableOf(missed) || 'Tidelog meets every goal that has been measured.',
  };
}

/** Names the results that come from a Kafka that was not shown to be warmed up. */
function warmUpOf(results: Results): string {
  const cold = Object.entries(results).flatMap(([benchmark, { measurements }]) => {
    const compared = measurements.filter(({ baseline }) => baseline?.name === kafkaLabel);
    const affected = withoutWarmUp.has(benchmark) ? [] : compared.filter(({ jitShare = 1 }) => jitShare >= maxJitShare);
    if (affected.length > 0 && affected.length === compared.length) return `\`${benchmark}\``;
    return [...new Set(affected.map(({ name }) => `"${name.split(':')[0]}" in \`${benchmark}\``))];
  });
  const criterion = `JIT compilation took less than ${100 * maxJitShare}% of its CPU time`;
  const method = `Before each throughput, CPU and latency comparison, Kafka ran until ${criterion}`;
  if (cold.length === 0) return `${method}.`;
  const exceptions = new Intl.ListFormat('en-US').format(cold.toSorted());
  return `${method},\nwith exceptions that may favor Tidelog: ${exceptions}.`;
}

function environmentsOf(results: Results): string {
  const byEnvironment = Map.groupBy(Object.values(results), ({ machine, node, kafka: version }) => {
    const software = `Node.js ${node} and ${kafkaLabel} ${version}`;
    return `with ${software}.\nThe brokers and the clients shared one machine: ${machine}.`;
  });
  return Array.from(byEnvironment, ([environment, runs]) => {
    const dates = [...new Set(runs.map(({ date }) => date))].toSorted().join(' and ');
    return `Measured on ${dates} ${environment}`;
  }).join('\n\n');
}

function captionOf({ date, commit, rounds, skipped }: Run): string {
  const recorded = `Recorded on ${date} at commit ${commit}, with ${rounds} ${rounds === 1 ? 'round' : 'rounds'}.`;
  return [recorded, ...skipped.map((what) => `Skipped ${what}.`)].join(' ');
}

/** Formats a Markdown table and omits its empty columns. A baseline that all rows share becomes a column header. */
function tableOf(measurements: readonly Measurement[]): string {
  if (measurements.length === 0) return '';
  const rows = measurements.map(cellsOf);
  const [baseline = '', ...otherBaselines] = new Set(rows.map((row) => row.baselineName).filter(Boolean));
  const isShared = otherBaselines.length === 0;
  const column = (header: string, align: string, cell: (row: Cells) => string) => [header, align, ...rows.map(cell)];
  const columns = [
    column('Measurement', '---', (row) => row.name),
    column('Tidelog', '--:', (row) => row.value),
    column('Baseline', '---', (row) => (isShared ? '' : row.baselineName)),
    column(isShared ? capitalized(baseline) : 'Baseline result', '--:', (row) => row.baselineValue),
    column('Ratio', '--:', (row) => row.ratio),
    column("Kafka's JIT share", '--:', (row) => row.jitShare),
    column('Goal', '---', ({ goal, verdict }) => (verdict === 'missed' ? `${goal}, **missed**` : goal)),
  ].filter((cells) => cells.slice(2).some(Boolean));
  return Array.from({ length: rows.length + 2 }, (_, i) => `| ${columns.map((cells) => cells[i]).join(' | ')} |`).join(
    '\n',
  );
}

function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
