import type { LogLosses } from '../partition/recovery/log-losses.ts';
import type { PartitionLog } from '../partition/partition-log.ts';

/** Records the offsets in [from, to) as lost, as the loader does when a segment file is missing. */
export function addHole(log: PartitionLog, range: { readonly from: number; readonly to: number }): void {
  (log.losses as LogLosses).addHole(range);
}
