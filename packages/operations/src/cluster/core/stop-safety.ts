/** Decides whether a node can be stopped or removed without making a partition or the quorum unavailable. */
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
}

export interface SafetyCheck {
  /** The operation is safe if this list is empty. */
  readonly obstacles: readonly string[];
  /** Outages that waiting cannot prevent, because there are too few replicas even if all are in sync. */
  readonly warnings: readonly string[];
}

/** @throws {Error} If the node is not part of the cluster, because a mistyped ID must not pass the check. */
export function checkStop({ quorum, partitions, brokers }: Redundancy, nodeId: number): SafetyCheck {
  const nodes = [...new Set([...quorum.members, ...brokers])].toSorted((a, b) => a - b);
  if (!nodes.includes(nodeId)) throw new Error(`node ${nodeId} does not exist: the nodes are ${nodes.join(', ')}`);
  const obstacles: string[] = [];
  const warnings: string[] = [];
  for (const { name, members, inSync, required } of [quorum, ...partitions]) {
    if (!inSync.includes(nodeId) || inSync.length > required) continue;
    const missing = members.filter((id) => !inSync.includes(id));
    if (missing.length === 0)
      warnings.push(`${name} has no spare replica and rejects writes while the node is stopped`);
    else obstacles.push(`${name} needs ${counted(required, 'replica')} in sync: wait for node ${missing.join(' or ')}`);
  }
  return { obstacles, warnings };
}

export function checkRemoval({ quorum, partitions }: Redundancy, nodeIds: readonly number[]): SafetyCheck {
  const obstacles: string[] = [];
  for (const id of nodeIds) {
    if (quorum.members.includes(id)) obstacles.push(`node ${id} is a voter of ${quorum.name}`);
    const held = partitions.filter(({ members }) => members.includes(id)).length;
    if (held === 0) continue;
    obstacles.push(`broker ${id} holds ${counted(held, 'replica')}: run "tidelog brokers drain ${nodeIds.join(' ')}"`);
  }
  return { obstacles, warnings: [] };
}
