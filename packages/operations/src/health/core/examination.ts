/** Everything that an observer knows about a cluster: the result of probing each address, and the nodes' reports. */
import type { BalancerView } from '../../views/balancer.ts';
import type { NodeReport, PartitionSummary } from './node-report.ts';
import type { Address, ProbeResult } from './probe.ts';

export interface BootstrapServer {
  readonly address: Address;
  readonly probe: ProbeResult;
}

export interface ExaminedBroker {
  readonly id: number;
  /** The broker's advertised address. */
  readonly address: Address;
  readonly rack: string | null;
  readonly isFenced: boolean;
  readonly probe: ProbeResult;
  /** Why a broker that responds returned no report: it denied the request, or its version has no reports. */
  readonly noReport?: 'denied' | 'unsupported' | undefined;
}

export interface Examination {
  readonly bootstrap: readonly BootstrapServer[];
  readonly clusterId?: string | undefined;
  /** The brokers that the observer probed. Empty if the observer is a node that diagnoses only its own report. */
  readonly brokers: readonly ExaminedBroker[];
  readonly reports: readonly NodeReport[];
  /** The nodes whose reports still held in a later query, when they had reached the newest metadata of `reports`. */
  readonly confirmedNodes?: readonly number[] | undefined;
  /** The partition states from a Metadata response, which are used if there is no report. */
  readonly partitions?: PartitionSummary | undefined;
  /** Absent if the active controller has not returned it, and for a node that diagnoses only its own report. */
  readonly balancer?: BalancerView | undefined;
}

/** Returns true if the observer has queried the brokers, and false if it is a node that has only its own report. */
export function isClusterWide({ bootstrap, brokers }: Examination): boolean {
  return bootstrap.length + brokers.length > 0;
}

/** Returns true if the node is in contact with a quorum leader, or is a leader that can reach a majority. */
export function hasQuorum({ nodeId, leaderId, voters }: Pick<NodeReport, 'nodeId' | 'leaderId' | 'voters'>): boolean {
  const reachable = voters.filter(({ probe }) => probe === undefined || probe.kind === 'ok');
  if (leaderId === nodeId) return reachable.length > voters.length / 2;
  return leaderId >= 0 && voters.every((voter) => voter.id !== leaderId || reachable.includes(voter));
}

/** Returns true if the node has just lost its leader, and can reach enough voters for the election of another. */
export function isElecting(report: NodeReport): boolean {
  const { nodeId, leaderlessMs = Infinity, healingTimeoutMs } = report;
  return !hasQuorum(report) && leaderlessMs < healingTimeoutMs && hasQuorum({ ...report, leaderId: nodeId });
}

/** Returns the report with the most recent view of the cluster metadata. */
export function newestReport({ reports }: Examination): NodeReport | undefined {
  return reports.toSorted(
    (a, b) => Number(hasQuorum(b)) - Number(hasQuorum(a)) || b.metadata.offset - a.metadata.offset,
  )[0];
}
