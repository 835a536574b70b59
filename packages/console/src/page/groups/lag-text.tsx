import { countOf, durationText } from '@tidelog/base/format';
import type { JSX } from 'preact';

/**
 * Shows lag as a duration when one is known. A record count alone says little, because ten thousand records can be a
 * second or a week of traffic.
 */
export function LagText({ lag, lagMs }: { lag: number | undefined; lagMs: number | undefined }): JSX.Element {
  if (lag === undefined) return <span class="quiet">unknown</span>;
  if (lag === 0) return <span class="quiet">no lag</span>;
  const records = countOf(lag, 'record');
  return <span title={records}>{lagMs === undefined ? records : durationText(lagMs)}</span>;
}
