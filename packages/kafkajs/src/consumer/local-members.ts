/**
 * The group members that run in this process. kafkajs's `sendOffsets` names only a group, so the producer looks up the
 * member here. The coordinator can then reject the offsets of a member that it has already removed (KIP-447).
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import {
  KafkaError,
  type Consumer,
  type ConsumerGroupMetadata,
  type Kafka,
  type TopicPartition,
} from '@tidelog/client';

type Assignment = Consumer['assignment'];

interface Member {
  readonly groupId: string;
  readonly kafka: Kafka;
  readonly consumer: Consumer;
}

interface HandlerCall {
  readonly member: Member;
  readonly batch: TopicPartition;
  /** The member's identity when it received the batch. */
  readonly identity: ConsumerGroupMetadata | undefined;
  hasLostPartition: boolean;
}

/** The default of both `rebalanceTimeout` and `transactionTimeout`. */
const rejoinTimeoutMs = 60_000;
const staleMemberErrors: ReadonlySet<string> = new Set([
  'ILLEGAL_GENERATION',
  'STALE_MEMBER_EPOCH',
  'UNKNOWN_MEMBER_ID',
  'REBALANCE_IN_PROGRESS',
]);

const members = new Set<Member>();
/** The async context alone is not enough, because a timer that a handler has started keeps it after the call. */
const runningCalls = new Set<HandlerCall>();
const currentCall = new AsyncLocalStorage<HandlerCall>();

/** @internal Returns the function that removes the member again. */
export function registerMember(member: Member): () => void {
  members.add(member);
  return () => void members.delete(member);
}

/** @internal Runs a handler, whose offsets then belong to this member even if another one takes over the partition. */
export async function handleAs(member: Member, batch: TopicPartition, handle: () => Promise<void>): Promise<void> {
  const call = { member, batch, identity: member.consumer.groupMetadata, hasLostPartition: false };
  runningCalls.add(call);
  try {
    await currentCall.run(call, handle);
  } finally {
    runningCalls.delete(call);
  }
}

/** @internal Fences the consumer's running handlers for these partitions. */
export function onPartitionsLost(consumer: Consumer | undefined, lost: Assignment): void {
  for (const call of runningCalls) {
    if (call.member.consumer === consumer && includes(lost, call.batch)) call.hasLostPartition = true;
  }
}

/**
 * @internal Calls `commit` with the identity of the member whose handler is calling. For another caller, uses that of
 * the member that owns all these partitions, if there is exactly one. The transaction must abort if this rejects.
 */
export async function commitAsOwner(
  { cluster }: Kafka,
  { groupId, partitions }: { readonly groupId: string; readonly partitions: readonly TopicPartition[] },
  commit: (identity: ConsumerGroupMetadata | undefined) => Promise<void>,
): Promise<void> {
  const { clusterId } = cluster.metadata.image;
  const isInGroup = (member: Member): boolean =>
    member.groupId === groupId && member.kafka.cluster.metadata.image.clusterId === clusterId;
  const isOwner = ({ consumer: { assignment } }: Member): boolean =>
    partitions.every((one) => includes(assignment, one));

  const call = currentCall.getStore();
  if (call === undefined || !runningCalls.has(call) || !isInGroup(call.member)) {
    const owners = [...members].filter((member) => isInGroup(member) && isOwner(member));
    return await commit(owners.length === 1 ? owners[0]?.consumer.groupMetadata : undefined);
  }
  // A member that keeps its partitions can get a new epoch during the call, and the coordinator knows it first. Retry
  // until the member has that epoch, or knows that it has lost the partition.
  const deadline = cluster.retryDeadline({ timeoutMs: rejoinTimeoutMs });
  for (;;) {
    const current = call.member.consumer.groupMetadata;
    try {
      await commit(current?.memberId === call.identity?.memberId && isOwner(call.member) ? current : call.identity);
      break;
    } catch (error) {
      deadline.recordFailure(error);
      const isStale = error instanceof KafkaError && staleMemberErrors.has(error.code);
      if (!isStale || call.hasLostPartition || !runningCalls.has(call) || !(await deadline.backOff())) throw error;
    }
  }
  // The coordinator accepts a member that has lost the partition and regained it, and that member reads the batch
  // again. A later loss is harmless: the offsets are now pending, so the next owner waits for the transaction.
  if (call.hasLostPartition) {
    const { topic, partition } = call.batch;
    throw new KafkaError('STALE_MEMBER_EPOCH', `The consumer lost ${topic}-${partition} while its handler was running`);
  }
}

function includes(assignment: Assignment, { topic, partition }: TopicPartition): boolean {
  return assignment.get(topic)?.includes(partition) === true;
}
