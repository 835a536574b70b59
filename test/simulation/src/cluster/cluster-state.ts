/**
 * The view of a simulated cluster that is available to the invariant checks (oracle/) and to the rules that limit data
 * loss faults (faults/loss-budget.ts).
 */
import type { DeletedRecords } from '../oracle/deleted-records.ts';
import type { Exempt } from '../oracle/exemptions.ts';
import type { Scheduler } from '../scheduler.ts';
import type { ClusterSettings } from './settings.ts';
import type { SimNode } from './sim-node.ts';

/** An unrepaired bit flip in a replica's files. A fetch may read the corrupt data. */
export interface Corruption {
  readonly node: SimNode;
  readonly directory: string;
  /**
   * Returns true once the broker has repaired the replica by itself. The function is omitted if the simulated operator
   * has to repair the replica.
   */
  readonly isRepaired?: () => boolean;
}

export interface ClusterState {
  readonly scheduler: Scheduler;
  readonly settings: ClusterSettings;
  readonly nodes: readonly SimNode[];
  readonly allNodes: readonly SimNode[];
  readonly upNodes: readonly SimNode[];
  readonly deletedRecords: DeletedRecords;
  readonly corruption: Corruption | undefined;
  readonly exempt: Exempt;
  /** Reports an invariant violation. The first violation ends the run. */
  fail(error: unknown): void;
}
