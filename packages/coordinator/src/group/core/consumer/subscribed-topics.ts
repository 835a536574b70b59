/** Builds the assignor input from the metadata of a group's subscribed topics. */
import type { Uuid } from '@tidelog/base';
import type { MetadataImage, TopicImage } from '@tidelog/metadata';
import type { AssignorInput, AssignorMember, AssignorTopic } from './assignor-types.ts';
import type { ConsumerGroup } from './consumer-group.ts';

/** Builds the assignor input from the group's members and the topic metadata. */
export function assignorInput(group: ConsumerGroup, image: MetadataImage): AssignorInput {
  const topics = new Map<Uuid, AssignorTopic>();
  const idsByNames = new Map<string, ReadonlySet<Uuid>>();
  const members = Array.from(group.members.values(), (member): AssignorMember => {
    const names = group.topicsOf(member);
    const key = [...names].sort().join(' ');
    let ids = idsByNames.get(key);
    if (ids === undefined) {
      const known = [...names].flatMap((name) => image.topics.get(name) ?? []);
      for (const topic of known) if (!topics.has(topic.id)) topics.set(topic.id, assignorTopic(topic, image));
      idsByNames.set(key, (ids = new Set(known.map(({ id }) => id))));
    }
    const { memberId, instanceId, rackId } = member;
    return { memberId, instanceId, rackId, topics: ids, previous: group.targetOf(memberId) };
  });
  return { members, topics };
}

function assignorTopic(topic: TopicImage, image: MetadataImage): AssignorTopic {
  return {
    topicId: topic.id,
    partitionCount: topic.partitions.size,
    racksOf: (partition) => {
      const replicas = topic.partitions.get(partition)?.replicas ?? [];
      return new Set(replicas.flatMap((id) => image.cluster.broker(id)?.rack ?? []));
    },
  };
}
