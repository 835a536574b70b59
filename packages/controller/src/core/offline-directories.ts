/**
 * What a failed log directory means (KIP-858): it leaves the broker's registration, and the replicas in it leave the
 * ISR and the leadership, while the broker goes on with its other directories.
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
      // A full one may be in it. Made anew in another, nobody would know that it is empty.
      const unclean = directory === DirectoryId.FULL && partition.elr.includes(brokerId);
      const isCounted = partition.isr.includes(brokerId) || partition.leader === brokerId;
      if (!unclean && !(isCounted && directory !== undefined && offline.has(directory))) continue;
      const target = { isr: without(partition.isr, [brokerId]) };
      const change = planChange(context, { topic, partitionId, partition, target, leaving: brokerId, unclean });
      if (change !== undefined) records.push(change);
    }
  }
  // Last: a controller that finds a part of this in the log does the rest as long as the directory is registered.
  return [...records, { type: 'brokerRegistrationChange', brokerId, brokerEpoch, logDirs }];
}
