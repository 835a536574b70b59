/**
 * Updates partitions after min.insync.replicas changes. If an ISR now meets the minimum, the leader can commit records
 * that the eligible leader replicas lack, so the ELR is cleared (KIP-966). A reassignment that was waiting for a larger
 * ISR may also complete.
 */
import type { MetadataRecord } from '@tidelog/metadata';
import type { DecisionContext } from './decision.ts';
import { planChange, topicsOf } from './partition-changes.ts';
import { minInSyncReplicas, minInSyncReplicasKey } from './topic-settings.ts';

export interface MinInSyncReplicasChange {
  /** The new topic-level values by topic name. Null means that the override is deleted. */
  readonly topics: ReadonlyMap<string, string | null>;
  readonly clusterDefault?: { readonly value: string | null };
}

export function planMinInSyncReplicas(context: DecisionContext, change: MinInSyncReplicasChange): MetadataRecord[] {
  const records: MetadataRecord[] = [];
  const { eligible, reassigning } = context.index;
  for (const topic of topicsOf(context, new Set([...eligible.topics(), ...reassigning.topics()]))) {
    const value = valueAfter(context, change, topic.name);
    if (value === minInSyncReplicas(context, topic.name)) continue;
    for (const [partitionId, partition] of topic.partitions) {
      if (partition.elr.length === 0 && partition.removingReplicas.length === 0) continue;
      const record = planChange(context, { topic, partitionId, partition, minInSyncReplicas: value });
      if (record !== undefined) records.push(record);
    }
  }
  return records;
}

function valueAfter({ image, settings }: DecisionContext, change: MinInSyncReplicasChange, topic: string): number {
  const { topics, clusterDefault } = change;
  const { configs } = image;
  const own = topics.has(topic) ? topics.get(topic) : configs.topic(topic).get(minInSyncReplicasKey);
  const cluster =
    clusterDefault === undefined ? configs.clusterDefault().get(minInSyncReplicasKey) : clusterDefault.value;
  return Number(own ?? cluster ?? settings.staticValues[minInSyncReplicasKey]);
}
