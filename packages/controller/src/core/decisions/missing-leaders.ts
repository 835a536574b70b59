/**
 * Retries elections for partitions without a leader. A retry can succeed if unclean election has been enabled since the
 * leader was lost, or if a previous controller unfenced a broker but failed before it had written all resulting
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
