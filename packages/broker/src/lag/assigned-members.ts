/** A member of a group of any type, with its currently assigned partitions. */
import type { MemberSummary } from '@tidelog/coordinator';
import type { TopicPartition } from '@tidelog/base';
import type { MetadataImage } from '@tidelog/metadata';

export interface AssignedMember {
  readonly memberId: string;
  readonly clientId: string;
  readonly clientHost: string;
  /** True if the rebalance in progress cannot complete until this member responds. */
  readonly isAwaited: boolean;
  /** The assigned partitions, by topic name. */
  readonly partitions: ReadonlyMap<string, readonly number[]>;
}

export function assignedMemberOf({ assigned, ...member }: MemberSummary, image: MetadataImage): AssignedMember {
  const partitions = new Map<string, readonly number[]>();
  for (const [topicId, ofTopic] of assigned ?? []) {
    const topic = image.topics.getById(topicId)?.name;
    if (topic !== undefined) partitions.set(topic, [...ofTopic.keys()]);
  }
  return { ...member, partitions };
}

export type AssignedPartition = TopicPartition & { readonly member: AssignedMember };

export function assignedPartitions(members: readonly AssignedMember[]): AssignedPartition[] {
  return members.flatMap((member) =>
    [...member.partitions].flatMap(([topic, indexes]) => indexes.map((partition) => ({ topic, partition, member }))),
  );
}
