/**
 * The group members that run in this process. kafkajs's `sendOffsets` names only a group, so the producer looks up the
 * member here. The coordinator can then reject the offsets of a member that it has already removed (KIP-447).
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { Consumer, ConsumerGroupMetadata, Kafka, TopicPartition } from '@tidelog/client';

interface Member {
  readonly groupId: string;
  readonly kafka: Kafka;
  readonly consumer: Consumer;
}

interface HandlerCall {
  readonly member: Member;
  /** The member's identity when it received the batch. */
  readonly identity: ConsumerGroupMetadata | undefined;
  /** A timer that the handler has started keeps its async context after the call. */
  isRunning: boolean;
}

const members = new Set<Member>();
const currentCall = new AsyncLocalStorage<HandlerCall>();

/** @internal Returns the function that removes the member again. */
export function registerMember(member: Member): () => void {
  members.add(member);
  return () => void members.delete(member);
}

/** @internal Runs a handler, whose offsets then belong to this member even if another one takes over the partition. */
export async function handleAs(member: Member, handle: () => Promise<void>): Promise<void> {
  const call = { member, identity: member.consumer.groupMetadata, isRunning: true };
  try {
    await currentCall.run(call, handle);
  } finally {
    call.isRunning = false;
  }
}

/**
 * @internal Returns the identity of the member whose handler is calling. For another caller, returns that of the member
 * that owns all these partitions, if there is exactly one.
 */
export function ownerOf(
  { cluster }: Kafka,
  groupId: string,
  partitions: readonly TopicPartition[],
): ConsumerGroupMetadata | undefined {
  const { clusterId } = cluster.metadata.image;
  const isInGroup = (member: Member): boolean =>
    member.groupId === groupId && member.kafka.cluster.metadata.image.clusterId === clusterId;
  const isOwner = ({ consumer: { assignment } }: Member): boolean =>
    partitions.every(({ topic, partition }) => assignment.get(topic)?.includes(partition) === true);

  const call = currentCall.getStore();
  if (call?.isRunning === true && isInGroup(call.member)) {
    // A member that keeps its partitions can get a new epoch during the call.
    const current = call.member.consumer.groupMetadata;
    return current?.memberId === call.identity?.memberId && isOwner(call.member) ? current : call.identity;
  }
  const owners = [...members].filter((member) => isInGroup(member) && isOwner(member));
  return owners.length === 1 ? owners[0]?.consumer.groupMetadata : undefined;
}
