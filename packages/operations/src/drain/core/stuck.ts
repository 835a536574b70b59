/** Why moves do not get on, and what to do, in words for the person who waits. */
import type { PartitionState } from './drain-plan.ts';

export interface Disk {
  readonly usableBytes: number;
}

export interface Surroundings {
  /** Brokers that serve, with what is free on their disks. */
  readonly disks: ReadonlyMap<number, Disk | undefined>;
  readonly serving: ReadonlySet<number>;
  /** What is to be copied of a partition, in bytes. */
  readonly sizeOf: (partition: PartitionState) => number;
  /** For how long nothing has moved. */
  readonly silentSeconds: number;
}

const shown = 5;

export function whyStuck(partitions: readonly PartitionState[], surroundings: Surroundings): string[] {
  const reasons = partitions.map((partition) => reasonOf(partition, surroundings));
  const others = reasons.length - shown;
  return [...reasons.slice(0, shown), ...(others > 0 ? [`and ${others} more partitions`] : [])];
}

function reasonOf(partition: PartitionState, { disks, serving, sizeOf, silentSeconds }: Surroundings): string {
  const { topic, leaderId, inSyncReplicas, adding } = partition;
  const name = `${topic}-${partition.partition}`;
  if (leaderId < 0) {
    return `${name} has no leader to copy from: start broker ${inSyncReplicas.join(' or ') || 'that led it'}`;
  }
  const missing = adding.find((id) => !serving.has(id));
  if (missing !== undefined) {
    return `${name} goes to broker ${missing}, which does not serve: start it, or run this again to send it elsewhere`;
  }
  const away = partition.replicas.find((id) => !serving.has(id));
  if (away !== undefined && adding.every((id) => inSyncReplicas.includes(id))) {
    return `${name} would have too few replicas in sync without broker ${away}: start it, or reassign its replica too`;
  }
  const full = adding.find((id) => (disks.get(id)?.usableBytes ?? Infinity) < sizeOf(partition));
  if (full !== undefined) {
    return `${name} needs more space than broker ${full} has: make room there (tidelog log-dirs shows what is full)`;
  }
  const to = adding.length === 0 ? 'the other replicas' : `broker ${adding.join(' and ')}`;
  return `${name}: nothing has come from broker ${leaderId} to ${to} for ${silentSeconds} s: their logs say why`;
}
