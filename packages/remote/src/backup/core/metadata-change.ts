/** Classifies the difference between two metadata images by how much of it a restore could lose. */
import {
  initialRemotePointer,
  samePartition,
  type MetadataImage,
  type PartitionImage,
  type TopicsImage,
} from '@tidelog/metadata';

/**
 * `pointers` means that only remote pointers changed. Losing such a change loses no records, because each tail entry
 * also contains its partition's pointer.
 */
export type MetadataChangeKind = 'none' | 'pointers' | 'content';

export function metadataChangeOf(before: MetadataImage, after: MetadataImage): MetadataChangeKind {
  const { offset: _offset, epoch: _epoch, topics, ...parts } = after;
  const names = Object.keys(parts) as (keyof typeof parts)[];
  if (names.some((name) => before[name] !== after[name])) return 'content';
  if (before.topics === topics) return 'none';
  return differOnlyInPointers(before.topics, topics) ? 'pointers' : 'content';
}

function differOnlyInPointers(before: TopicsImage, after: TopicsImage): boolean {
  if (before.size !== after.size) return false;
  for (const topic of after) {
    const former = before.getById(topic.id);
    if (former === topic) continue;
    if (former?.partitions.size !== topic.partitions.size) return false;
    for (const [index, partition] of topic.partitions) {
      const old = former.partitions.get(index);
      if (old === partition) continue;
      if (old === undefined || !samePartition(withoutPointer(old), withoutPointer(partition))) return false;
    }
  }
  return true;
}

function withoutPointer(partition: PartitionImage): PartitionImage {
  return { ...partition, remote: initialRemotePointer };
}
