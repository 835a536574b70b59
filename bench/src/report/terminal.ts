import Table from 'cli-table3';
import { spreadOf } from '../support/statistics.ts';
import { cellsOf } from './format.ts';
import type { Run } from './results.ts';

/** Prints a run as a table. The ± columns show half the range of the rounds, relative to their median. */
export function printRun(benchmark: string, { seconds, skipped, measurements }: Run): void {
  const table = new Table({
    head: [`${benchmark} (${seconds} s)`, 'Tidelog', '±', 'baseline', '', '±', 'ratio', 'JIT', 'idle'],
    style: { head: [], border: [], compact: true },
    colAligns: ['left', 'right', 'right', 'left', 'right', 'right', 'right', 'right', 'right'],
  });
  const spread = (values: readonly number[] = []) =>
    values.length > 1 ? `${Math.round(100 * spreadOf(values))}%` : '';
  for (const measurement of measurements) {
    const { name, value, baselineName, baselineValue, ratio, jitShare, idleShare } = cellsOf(measurement);
    const baseline = [baselineName, baselineValue, spread(measurement.baseline?.values)];
    table.push([name, value, spread(measurement.values), ...baseline, ratio, jitShare, idleShare]);
  }
  console.log(table.toString());
  for (const what of skipped) console.log(`skipped ${what}`);
}
