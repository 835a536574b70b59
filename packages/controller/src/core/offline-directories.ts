/**
 * Returns the records for failed log directories (KIP-858). The directories are removed from the broker's registration,
 * and their replicas leave the ISR and lose leadership. The broker keeps serving from its other directories.
 */
import { DirectoryId, type BrokerImage, type MetadataRecord } from '@tidelog/metadata';
import type { Uuid } from '@tidelog/core';
import type { DecisionContext } from './decision.ts';
import { without } from './lists.ts';
import { planChange, topicsOf } from './partition-changes.ts';

export function planDirectoriesOffline(
  context: DecisionContext,
  broker: BrokerImage,
  reported: readonly Uuid[],
): MetadataRecord[] {
  const offline = new Set(reported.filter((id) => broker.logDirs.includes(id)));
  if (offline.size === 0) return [];
  const { id: brokerId, epoch: brokerEpoch } = broker;
  const logDirs = broker.logDirs.filter((id) => !offline.has(id));
  const records: MetadataRecord[] = [];
  for (const topic of topicsOf(context, context.index.topicsOn(brokerId))) {
    for (const [partitionId, partition] of topic.partitions) {
      const directory = partition.directories[partition.replicas.indexOf(brokerId)];
      // Remove a replica that is marked as FULL from the ELR. The mark hides its real directory, so it may have been in
      // the failed directory and could be recreated empty.
      const unclean = directory === DirectoryId.FULL && partition.elr.includes(brokerId);
      const isCounted = partition.isr.includes(brokerId) || partition.leader === brokerId;
      if (!unclean && !(isCounted && directory !== undefined && offline.has(directory))) continue;
      const target = { isr: without(partition.isr, [brokerId]) };
      const change = planChange(context, { topic, partitionId, partition, target, leaving: brokerId, unclean });
      if (change !== undefined) records.push(change);
    }
  }
  // Remove the directory from the registration last. If only some records commit, the next controller still sees the
  // directory and handles its remaining replicas.
  return [...records, { type: 'brokerRegistrationChange', brokerId, brokerEpoch, logDirs }];
}
