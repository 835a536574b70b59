/**
 * Converts a member's subscription and assignment to and from the embedded consumer protocol, including the user data
 * of the sticky assignor.
 */
import { Chunks } from '@tidelog/base';
import { array, data, embeddedAssignment, embeddedSubscription, int32, ProtocolError, string } from '@tidelog/protocol';
import type { MemberSubscription } from './assignors/assignor.ts';
import { assignmentOf, emptyAssignment, type Assignment } from './assignment.ts';

export type Subscription = Omit<MemberSubscription, 'memberId' | 'instanceId'>;
/** The partitions that a member owned in a given generation. */
export type OwnedPartitions = Pick<MemberSubscription, 'owned' | 'generationId'>;

/** The user data that Java's StickyAssignor adds to a subscription. */
const StickyUserData = data('StickyUserData', {
  versions: [0, 1],
  fields: {
    previousAssignment: array({ topic: string(), partitions: array(int32()) }),
    generation: int32({ since: 1, default: -1 }),
  },
});

export const noOwnedPartitions: OwnedPartitions = { owned: emptyAssignment, generationId: -1 };

/** Encodes a subscription. If `before` is given, it is included as sticky assignor user data. */
export function encodeSubscription(
  { topics, owned, generationId, rackId }: Subscription,
  before?: OwnedPartitions,
): Buffer {
  const ownedPartitions = topicPartitionsOf(owned);
  const message = {
    topics: [...topics].sort(),
    userData: before === undefined ? null : encodeUserData(before),
    ownedPartitions,
    generationId,
    rackId,
  };
  return embeddedSubscription.encode(message);
}

function encodeUserData({ owned, generationId: generation }: OwnedPartitions): Buffer {
  return StickyUserData.encode({ previousAssignment: topicPartitionsOf(owned), generation }, 1).toBuffer();
}

/** Decodes sticky user data. Version 0 has no generation. Malformed data counts as no previous assignment. */
function decodeUserData(userData: Buffer | null): OwnedPartitions {
  if (userData === null) return noOwnedPartitions;
  for (const version of [1, 0]) {
    try {
      const { previousAssignment, generation } = StickyUserData.decode(Chunks.of(userData), version);
      return { owned: fromWire(previousAssignment), generationId: generation };
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
    }
  }
  return noOwnedPartitions;
}

/** Decodes a subscription. A malformed one counts as empty, so that one bad member cannot block the group. */
export function decodeSubscription(bytes: Buffer, usesStickyUserData = false): Subscription {
  // Retry as version 0, because kafkajs assigners put their own version number in front of a version 0 message.
  const message = embeddedSubscription.decode(bytes) ?? embeddedSubscription.decode(bytes, { newest: 0 });
  if (message === undefined) return { topics: [], rackId: null, ...noOwnedPartitions };
  const { topics, userData, ownedPartitions, generationId, rackId } = message;
  const share = usesStickyUserData ? decodeUserData(userData) : { owned: fromWire(ownedPartitions), generationId };
  return { topics, rackId, ...share };
}

export function encodeAssignment(assignment: Assignment): Buffer {
  return embeddedAssignment.encode({ assignedPartitions: topicPartitionsOf(assignment), userData: null });
}

/** Decodes an assignment. Empty bytes mean no partitions. Returns undefined if the bytes are malformed. */
export function decodeAssignment(bytes: Buffer): Assignment | undefined {
  if (bytes.length === 0) return emptyAssignment;
  const message = embeddedAssignment.decode(bytes);
  return message && fromWire(message.assignedPartitions);
}

function topicPartitionsOf(assignment: Assignment): { topic: string; partitions: number[] }[] {
  return Array.from(assignment, ([topic, partitions]) => ({ topic, partitions: [...partitions] }));
}

function fromWire(topics: readonly { readonly topic: string; readonly partitions: readonly number[] }[]): Assignment {
  return assignmentOf(
    topics.flatMap(({ topic, partitions }) => partitions.map((partition) => [topic, partition] as const)),
  );
}
