/** Decides whether nodes can be stopped or removed without making a partition or the quorum unavailable. */
import { counted } from '@tidelog/base';

/** The replicas of a partition, or the voters of the metadata quorum. */
export interface ReplicaSet {
  /** For example `orders-3`. */
  readonly name: string;
  readonly members: readonly number[];
  readonly inSync: readonly number[];
  /** The in-sync members that a write needs: min.insync.replicas, or a majority of the voters. */
  readonly required: number;
}

export interface Redundancy {
  readonly quorum: ReplicaSet;
  readonly partitions: readonly ReplicaSet[];
  /** The IDs of the registered brokers, including fenced ones. */
  readonly brokers: readonly number[];
  /** The known racks, by node ID. A node without one has the rack of the brokers on its host. */
  readonly racks: ReadonlyMap<number, string>;
}

export interface SafetyCheck {
  /** The operation is safe if this list is empty. */
  readonly obstacles: readonly string[];
  /** Outages that waiting cannot prevent, because there are too few replicas even if all are in sync. */
  readonly warnings: readonly string[];
}

/** @throws {Error} If a node is not part of the cluster, because a mistyped ID must not pass the check. */
export function checkStop({ quorum, partitions, brokers }: Redundancy, nodeIds: readonly number[]): SafetyCheck {
  const nodes = [...new Set([...quorum.members, ...brokers])].toSorted((a, b) => a - b);
  const unknown = nodeIds.find((id) => !nodes.includes(id));
  if (unknown !== undefined) throw new Error(`node ${unknown} does not exist: the nodes are ${nodes.join(', ')}`);
  const obstacles: string[] = [];
  const warnings: string[] = [];
  for (const { name, members, inSync, required } of [quorum, ...partitions]) {
    const others = members.filter((id) => !nodeIds.includes(id));
    const missing = others.filter((id) => !inSync.includes(id));
    if (!inSync.some((id) => nodeIds.includes(id)) || others.length - missing.length >= required) continue;
    const need = `${name} needs ${counted(required, 'replica')} in sync`;
    const wouldSurviveOneStop = members.length > required || (members.length > 1 && others.length === 0);
    if (wouldSurviveOneStop && others.length < required)
      obstacles.push(`${need}, but only ${others.length} would remain: stop fewer nodes at a time`);
    else if (missing.length > 0) obstacles.push(`${need}: wait for node ${missing.join(' or ')}`);
    else warnings.push(`${name} has no spare replica and rejects writes while the node is stopped`);
  }
  return { obstacles, warnings };
}

/** @throws {Error} If no broker is in the rack. */
export function nodesInRack({ racks }: Redundancy, rack: string): number[] {
  const ids = [...racks].flatMap(([id, name]) => (name === rack ? id : []));
  if (ids.length > 0) return ids;
  const known = [...new Set(racks.values())].toSorted().join(', ');
  throw new Error(
    `rack ${rack} does not exist: ${known === '' ? 'no broker sets broker.rack' : `the racks are ${known}`}`,
  );
}

/**
 * Like `checkStop`, for a whole rack. Its maintenance also stops the dedicated controllers in it. If the rack of a
 * controller is unknown, the quorum must be able to lose any one of them, unless `nodeIds` already has a controller.
 */
export function checkRackStop(redundancy: Redundancy, nodeIds: readonly number[]): SafetyCheck {
  const { quorum, racks } = redundancy;
  const unplaced = quorum.inSync.filter((id) => !racks.has(id) && !nodeIds.includes(id));
  if (unplaced.length === 0) return checkStop(redundancy, nodeIds);
  const assumed = quorum.members.some((id) => nodeIds.includes(id)) ? [] : unplaced.slice(0, 1);
  const { obstacles, warnings } = checkStop(redundancy, [...nodeIds, ...assumed]);
  const unknown = `these controllers have no known rack: ${unplaced.join(', ')}. Pass the IDs of those in this rack`;
  return { obstacles, warnings: [unknown, ...warnings] };
}

export function checkRemoval({ quorum, partitions }: Redundancy, nodeIds: readonly number[]): SafetyCheck {
  const obstacles: string[] = [];
  for (const id of nodeIds) {
    if (quorum.members.includes(id)) obstacles.push(`node ${id} is a voter of ${quorum.name}`);
    const held = partitions.filter(({ members }) => members.includes(id)).length;
    if (held === 0) continue;
    obstacles.push(`broker ${id} holds ${counted(held, 'replica')}: run "tidelog balancer drain ${nodeIds.join(' ')}"`);
  }
  return { obstacles, warnings: [] };
}
