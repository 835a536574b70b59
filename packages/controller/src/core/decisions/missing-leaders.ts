/**
 * Retries elections for partitions without a leader. A retry can succeed in two cases: unclean election was enabled
 * after the leader was lost, or a previous controller unfenced a broker and failed before writing all the resulting
 * elections.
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
