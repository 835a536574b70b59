/** Formats measurements for the terminal, the documentation and the charts. */
import { summarize, type Measurement } from '../support/measurement.ts';

/** Formats a number with three significant digits and thousands separators. */
function formatNumber(value: number): string {
  return value.toLocaleString('en-US', { maximumSignificantDigits: 3 });
}

/** The cells of a measurement's table row. A cell that does not apply is empty. */
export type Cells = Record<
  'name' | 'value' | 'baselineName' | 'baselineValue' | 'ratio' | 'jitShare' | 'goal' | 'verdict',
  string
>;

export function cellsOf(measurement: Measurement): Cells {
  const { name, unit, baseline, goal, jitShare } = measurement;
  const { value, baselineValue, ratio, missesGoal } = summarize(measurement);
  const withUnit = (amount: number): string => `${formatNumber(amount)} ${unit}`;
  const cells = {
    name,
    value: withUnit(value),
    baselineName: baseline?.name ?? '',
    baselineValue: baselineValue === undefined ? '' : withUnit(baselineValue),
    ratio: ratio === undefined ? '' : `${formatNumber(ratio)}×`,
    jitShare: jitShare === undefined ? '' : `${(100 * jitShare).toFixed(1)}%`,
  };
  if (goal === undefined || (goal.of === 'ratio' && ratio === undefined)) return { ...cells, goal: '', verdict: '' };
  const bound = goal.of === 'ratio' ? `${goal.value}×` : `${goal.value.toLocaleString('en-US')} ${unit}`;
  return { ...cells, goal: `${goal.kind === 'atLeast' ? '≥' : '≤'} ${bound}`, verdict: missesGoal ? 'missed' : 'met' };
}
