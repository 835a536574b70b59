/**
 * Moves leadership back to preferred leaders that are active and in the ISR (auto.leader.rebalance.enable). The number
 * of elections per round is limited, because each one briefly interrupts the partition's clients.
 */
import type { MetadataRecord } from '@tidelog/metadata';
import type { DecisionContext } from '../decision.ts';
import { planChange, topicsOf } from '../partition-changes.ts';

const maxElections = 1000;

export interface Balance {
  readonly records: readonly MetadataRecord[];
  /** True if the round stopped at its limit and more partitions may need an election. */
  readonly unfinished: boolean;
}

export function decideBalancePreferredLeaders(context: DecisionContext): Balance {
  const records: MetadataRecord[] = [];
  for (const topic of topicsOf(context, context.index.imbalanced.topics())) {
    for (const [partitionId, partition] of topic.partitions) {
      if (partition.leader === partition.replicas[0]) continue;
      if (records.length >= maxElections) return { records, unfinished: true };
      const change = planChange(context, { topic, partitionId, partition, election: 'preferred' });
      if (change?.leader !== undefined) records.push(change);
    }
  }
  return { records, unfinished: false };
}
