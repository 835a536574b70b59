/** Explains why reassignments are stalled and what the operator can do about it. */
import type { PartitionState } from './reassignment-plan.ts';

interface Disk {
  readonly usableBytes: number;
}

export interface StallContext {
  /** The free disk space of each broker that responded, by broker ID. */
  readonly disks: ReadonlyMap<number, Disk | undefined>;
  readonly serving: ReadonlySet<number>;
  /** Returns a partition's log size in bytes. */
  readonly sizeOf: (partition: PartitionState) => number;
  /** The time since the last progress, in seconds. */
  readonly stalledSeconds: number;
}

const shown = 5;

export function stallReasons(partitions: readonly PartitionState[], context: StallContext): string[] {
  const reasons = partitions.map((partition) => reasonOf(partition, context));
  const others = reasons.length - shown;
  return [...reasons.slice(0, shown), ...(others > 0 ? [`and ${others} more partitions`] : [])];
}

function reasonOf(partition: PartitionState, { disks, serving, sizeOf, stalledSeconds }: StallContext): string {
  const { topic, leaderId, inSyncReplicas, adding } = partition;
  const name = `${topic}-${partition.partition}`;
  if (leaderId < 0) {
    const candidates = inSyncReplicas.length > 0 ? `broker ${inSyncReplicas.join(' or ')}` : 'its last leader';
    return `${name} has no leader to replicate from: start ${candidates}`;
  }
  const missing = adding.find((id) => !serving.has(id));
  if (missing !== undefined) {
    return (
      `${name} is being moved to broker ${missing}, which is down: start it, or run ` +
      `"tidelog brokers drain ${missing}" to choose another broker`
    );
  }
  const down = partition.replicas.find((id) => !serving.has(id));
  if (down !== undefined && adding.every((id) => inSyncReplicas.includes(id))) {
    return (
      `${name} would have too few in-sync replicas while broker ${down} is down: start it, or reassign its ` +
      'replica too'
    );
  }
  const full = adding.find((id) => (disks.get(id)?.usableBytes ?? Infinity) < sizeOf(partition));
  if (full !== undefined) {
    return `${name} does not fit on broker ${full}: free disk space there (see "tidelog log-dirs")`;
  }
  const to = adding.length === 0 ? 'the other replicas' : `broker ${adding.join(' and ')}`;
  return (
    `${name}: no data replicated from broker ${leaderId} to ${to} for ${stalledSeconds} s: check the logs of these ` +
    'brokers, or raise the throttle'
  );
}
