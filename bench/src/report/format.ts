/** Formats measurements for the terminal, the documentation and the charts. */
import { summarize, type Measurement } from '../support/measurement.ts';

/** Formats a number with three significant digits and thousands separators. */
export function formatNumber(value: number): string {
  return value.toLocaleString('en-US', { maximumSignificantDigits: 3 });
}

/** The cells of a measurement's table row. A cell that does not apply is empty. */
export type Cells = Record<
  'name' | 'value' | 'baselineName' | 'baselineValue' | 'ratio' | 'jitShare' | 'idleShare',
  string
>;

export function cellsOf(measurement: Measurement): Cells {
  const { name, unit, baseline, jitShare, idleShare } = measurement;
  const { value, baselineValue, ratio } = summarize(measurement);
  const withUnit = (amount: number): string => `${formatNumber(amount)} ${unit}`;
  return {
    name,
    value: withUnit(value),
    baselineName: baseline?.name ?? '',
    baselineValue: baselineValue === undefined ? '' : withUnit(baselineValue),
    ratio: ratio === undefined ? '' : `${formatNumber(ratio)}×`,
    jitShare: jitShare === undefined ? '' : `${(100 * jitShare).toFixed(1)}%`,
    idleShare: idleShare === undefined ? '' : `${Math.floor(100 * idleShare)}%`,
  };
}
