/** Detects reassignments that an operator has canceled, so that a run does not start them again. */
import type { TopicPartition } from '@tidelog/base';
import type { ClusterState, PartitionState, ReassignmentPlan } from './reassignment-plan.ts';

export class Cancellations {
  /** The replicas that each partition had before its reassignment, by partition name. */
  readonly #originals = new Map<string, string>();

  /** Records a reassignment, given the partition's state before or during it. */
  onStarted(partition: PartitionState): void {
    this.#originals.set(nameOf(partition), originalOf(partition));
  }

  /**
   * Returns the name of a partition that the plan would move again because it is back on its original replicas. Stale
   * metadata has the same effect for a short time.
   */
  find({ moves }: ReassignmentPlan, { partitions }: ClusterState): string | undefined {
    const due = new Set(moves.filter(changesReplicas).map(nameOf));
    const canceled = partitions.find(
      (one) => due.has(nameOf(one)) && !changesReplicas(one) && this.#originals.get(nameOf(one)) === originalOf(one),
    );
    return canceled && nameOf(canceled);
  }
}

const nameOf = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`;
const changesReplicas = ({ adding, leaving }: PartitionState): boolean => adding.length + leaving.length > 0;
const originalOf = ({ replicas, adding, leaving }: PartitionState): string =>
  [...replicas.filter((id) => !adding.includes(id)), ...leaving].toSorted((a, b) => a - b).join();
