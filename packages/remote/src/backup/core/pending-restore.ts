/** Reads the progress of a restore from the metadata. A partition is restored once it has had a leader. */
import type { MetadataImage, RemoteRestoreRecord, TopicImage } from '@tidelog/metadata';

export interface PendingPartition {
  readonly topic: TopicImage;
  readonly partition: number;
  /** The broker that downloads the log and becomes the first leader. The other replicas then fetch from it. */
  readonly brokerId: number;
  readonly startOffset: number;
  readonly endOffset: number;
}

export const restoreFinishedRecord: RemoteRestoreRecord = {
  type: 'remoteRestore',
  leaderEpoch: -1,
  topics: [],
  tails: [],
  committedProducerIds: [],
  skipsCorrupt: false,
};

export function* pendingPartitions({ topics, remoteRestore }: MetadataImage): Generator<PendingPartition> {
  for (const { topicId, startOffsets, endOffsets } of remoteRestore?.topics ?? []) {
    const topic = topics.getById(topicId);
    if (topic === undefined) continue;
    for (const [partition, endOffset] of endOffsets.entries()) {
      const image = topic.partitions.get(partition);
      if (image === undefined || image.leaderEpoch !== remoteRestore?.leaderEpoch) continue;
      const brokerId = image.lastKnownElr[0] ?? image.isr[0] ?? -1;
      yield { topic, partition, brokerId, startOffset: startOffsets[partition] ?? 0, endOffset };
    }
  }
}

/** Returns true if the metadata describes a restore that no partition waits for. */
export function isRestoreFinished(image: MetadataImage): boolean {
  return image.remoteRestore !== undefined && pendingPartitions(image).next().done === true;
}
