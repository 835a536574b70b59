import Table from 'cli-table3';
import { goalText, type BenchmarkResult } from './result.ts';
import { short } from './statistics.ts';

/** Prints the results with their ratios and goals as a table, followed by the remarks. */
export function printTable(results: readonly BenchmarkResult[], remarks: readonly string[]): void {
  const table = new Table({
    head: ['benchmark', 'measurement', 'Tidelog', '±', 'baseline', 'value', '±', 'ratio', 'goal', 'met'],
    style: { head: [], border: [], compact: true },
    colAligns: ['left', 'left', 'right', 'right', 'left', 'right', 'right', 'right', 'left', 'left'],
  });
  const percent = (spread: number): string => `${Math.round(spread * 50)} %`;
  for (const { part, name, unit, value, spread, against, ratio, goals, reached } of results) {
    const theirs = against === undefined ? ['', '', ''] : [against.name, short(against.value), percent(against.spread)];
    const verdict = goals.length === 0 ? '' : reached ? 'yes' : 'NO';
    const must = goals.map(goalText).join(', ');
    table.push([
      part,
      name,
      `${short(value)} ${unit}`,
      percent(spread),
      ...theirs,
      ratio === undefined ? '' : ratio.toFixed(2),
      must,
      verdict,
    ]);
  }
  console.log(table.toString());
  for (const remark of remarks) console.log(remark);
}
