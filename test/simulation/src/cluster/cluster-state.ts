/** The part of a simulated cluster that its oracles and its loss budget can read. */
import type { DeletedRecords } from '../oracle/deleted-records.ts';
import type { Scheduler } from '../scheduler.ts';
import type { ClusterSettings } from './settings.ts';
import type { SimNode } from './sim-node.ts';

/** A bit of some replica's files has flipped, and nobody has repaired it yet: readers may come upon it. */
export interface Rot {
  readonly node: SimNode;
  readonly directory: string;
  /** Absent: an operator comes. */
  readonly isMended?: () => boolean;
}

export interface ClusterState {
  readonly scheduler: Scheduler;
  readonly settings: ClusterSettings;
  readonly nodes: readonly SimNode[];
  readonly upNodes: readonly SimNode[];
  readonly deletedRecords: DeletedRecords;
  readonly rot: Rot | undefined;
  /** Reports a violated invariant. The first one ends the run. */
  fail(error: unknown): void;
}
