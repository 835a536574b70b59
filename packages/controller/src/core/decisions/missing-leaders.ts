/**
 * Retries elections for partitions without a leader. Unclean election may have been enabled since the leader was lost,
 * or a previous controller may have failed before it wrote all batches for an unfenced broker.
 */
import type { MetadataRecord } from '@tidelog/metadata';
import type { DecisionContext } from '../decision.ts';
import { noLeader } from '../partition-change.ts';
import { planChange, topicsOf } from '../partition-changes.ts';

export function decideMissingLeaders(context: DecisionContext): readonly MetadataRecord[] {
  const records: MetadataRecord[] = [];
  for (const topic of topicsOf(context, context.index.leaderless.topics())) {
    for (const [partitionId, partition] of topic.partitions) {
      if (partition.leader !== noLeader) continue;
      const change = planChange(context, { topic, partitionId, partition });
      if (change !== undefined) records.push(change);
    }
  }
  return records;
}
