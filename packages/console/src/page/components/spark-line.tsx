/** A small inline chart of recent values. */
import type { JSX } from 'preact';

const width = 72;
const height = 16;

export function SparkLine({ values }: { values: readonly number[] }): JSX.Element | null {
  const most = Math.max(...values);
  if (values.length < 2 || most === 0) return null;
  const step = width / (values.length - 1);
  const points = values.map(
    (value, at) => `${(at * step).toFixed(1)},${(height - 1 - (value / most) * (height - 2)).toFixed(1)}`,
  );
  return (
    <svg class="spark" width={width} height={height} aria-hidden="true">
      <polyline points={points.join(' ')} />
    </svg>
  );
}
