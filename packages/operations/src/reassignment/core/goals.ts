/** The goals of `brokers rebalance` and `topics alter --replication-factor`. */
import type { TopicPartition } from '@tidelog/base';
import { balancedAssignment, resizedAssignment, unavailableBrokers } from './balanced-assignment.ts';
import type { Assignment, ClusterState, PartitionState, ReassignmentGoal } from './reassignment-plan.ts';

/** @throws {Error} If a broker that has replicas is down. */
export function rebalanceGoal({ partitions, brokers }: ClusterState): ReassignmentGoal {
  checkAvailable({ partitions, brokers });
  return { ...goalOf(balancedAssignment(partitions, brokers)), mayResize: false, electsAllLeaders: true };
}

/** @throws {Error} If a topic does not exist, or too few brokers or in-sync replicas are available. */
export function replicationFactorGoal(
  { partitions, brokers }: ClusterState,
  topics: ReadonlySet<string>,
  replicationFactor: number,
): ReassignmentGoal {
  const existing = new Set(partitions.map(({ topic }) => topic));
  const unknown = [...topics].find((topic) => !existing.has(topic));
  if (unknown !== undefined)
    throw new Error(`topic ${unknown} does not exist; run "tidelog topics list" to see all topics`);
  const growing = partitions.filter(({ topic, replicas }) => topics.has(topic) && replicas.length < replicationFactor);
  checkAvailable({ partitions: growing, brokers });
  const targets = resizedAssignment(partitions, brokers, { topics, replicationFactor });
  return { ...goalOf(targets), mayResize: true, electsAllLeaders: false };
}

/** Metadata responses omit the rack of a broker that is down, and only the operator knows whether it will return. */
function checkAvailable({ partitions, brokers }: ClusterState): void {
  const [down] = unavailableBrokers(partitions, brokers);
  if (down === undefined) return;
  throw new Error(`broker ${down} has replicas but is down: start it, or run "tidelog brokers drain ${down}" first`);
}

const nameOf = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`;

/**
 * The targets stay fixed during a run, so that stale metadata or a restarting broker causes no extra moves. A partition
 * that has reached its target is not touched again, so that the run does not undo another operator's later change.
 */
function goalOf(targets: readonly Assignment[]): Pick<ReassignmentGoal, 'plan' | 'ownsThrottle'> {
  const pending = new Map(targets.map((target) => [nameOf(target), target.replicas]));
  const topics = new Set(targets.map(({ topic }) => topic));
  const remainingOf = (partitions: readonly PartitionState[]) => {
    const moves: PartitionState[] = [];
    const inProgress: PartitionState[] = [];
    for (const one of partitions) {
      const replicas = pending.get(nameOf(one));
      if (replicas === undefined) continue;
      const adding = replicas.filter((id) => !one.replicas.includes(id));
      const leaving = one.replicas.filter((id) => !replicas.includes(id));
      if (isMoving(one)) inProgress.push(one);
      else if (replicas.join() === one.replicas.join()) pending.delete(nameOf(one));
      else moves.push({ ...one, replicas, adding, leaving });
    }
    return { moves, inProgress, leaderTransfers: moves.filter((move) => !isMoving(move)), unplaceable: [] };
  };
  return { plan: ({ partitions }) => remainingOf(partitions), ownsThrottle: (topic) => topics.has(topic) };
}

const isMoving = ({ adding, leaving }: PartitionState): boolean => adding.length + leaving.length > 0;
