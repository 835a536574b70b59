/**
 * What classic consumers say to each other through the coordinator, which passes it on unread: an int16 version, then
 * the message in that version. Others may be older or newer than we are.
 */
import { Chunks } from '@tidelog/core';
import {
  array,
  ConsumerProtocolAssignment,
  ConsumerProtocolSubscription,
  data,
  ErrorCode,
  int32,
  ProtocolError,
  string,
} from '@tidelog/protocol';
import type { MemberSubscription } from './assignors/assignor.ts';
import { assignmentOf, nothing, type Assignment } from './assignment.ts';

const version = 3;
const versionBytes = 2;

export type Subscription = Omit<MemberSubscription, 'memberId' | 'instanceId'>;
/** What a member had in a generation. */
export type Share = Pick<MemberSubscription, 'owned' | 'generationId'>;

/** What Java's StickyAssignor adds to the subscriptions of its members. */
const StickyUserData = data('StickyUserData', {
  versions: [0, 1],
  fields: {
    previousAssignment: array({ topic: string(), partitions: array(int32()) }),
    generation: int32({ since: 1, default: -1 }),
  },
});

export const noShare: Share = { owned: nothing, generationId: -1 };

/** `before` is for assignors that remember. */
export function subscriptionBytes({ topics, owned, generationId, rackId }: Subscription, before?: Share): Buffer {
  const ownedPartitions = topicPartitionsOf(owned);
  const said = {
    topics: [...topics].sort(),
    userData: before === undefined ? null : shareBytes(before),
    ownedPartitions,
    generationId,
    rackId,
  };
  return versioned(ConsumerProtocolSubscription.encode(said, version));
}

function shareBytes({ owned, generationId: generation }: Share): Buffer {
  return StickyUserData.encode({ previousAssignment: topicPartitionsOf(owned), generation }, 1).toBuffer();
}

/** Older members do not say the generation. What cannot be read is nothing: the member gets its share all the same. */
function shareIn(userData: Buffer | null): Share {
  if (userData === null) return noShare;
  for (const version of [1, 0]) {
    try {
      const { previousAssignment, generation } = StickyUserData.decode(Chunks.of(userData), version);
      return { owned: fromWire(previousAssignment), generationId: generation };
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
    }
  }
  return noShare;
}

/** Whoever says what cannot be read wants nothing, and gets nothing: it must not keep the others from reading. */
export function subscriptionIn(bytes: Buffer, remembers = false): Subscription {
  for (const newest of [ConsumerProtocolSubscription.versions.max, 0]) {
    try {
      const said = ConsumerProtocolSubscription.decode(Chunks.of(bytes), versionOf(bytes, newest), versionBytes);
      const { topics, userData, ownedPartitions, generationId, rackId } = said;
      const share = remembers ? shareIn(userData) : { owned: fromWire(ownedPartitions), generationId };
      return { topics, rackId, ...share };
    } catch (error) {
      // Assigners written for kafkajs put a version of their own before what has the fields of the first.
      if (!(error instanceof ProtocolError)) throw error;
    }
  }
  return { topics: [], rackId: null, ...noShare };
}

export function assignmentBytes(assignment: Assignment): Buffer {
  return versioned(
    ConsumerProtocolAssignment.encode({ assignedPartitions: topicPartitionsOf(assignment), userData: null }, version),
  );
}

/** Empty bytes, which a leader may leave for a member, are no partitions. Undefined when they cannot be read. */
export function assignmentIn(bytes: Buffer): Assignment | undefined {
  if (bytes.length === 0) return nothing;
  try {
    const known = versionOf(bytes, ConsumerProtocolAssignment.versions.max);
    return fromWire(ConsumerProtocolAssignment.decode(Chunks.of(bytes), known, versionBytes).assignedPartitions);
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}

/** What a newer client wrote is read as the newest version that we know: fields are only ever added at the end. */
function versionOf(bytes: Buffer, newest: number): number {
  if (bytes.length < versionBytes || bytes.readInt16BE(0) < 0) {
    throw new ProtocolError(ErrorCode.INCONSISTENT_GROUP_PROTOCOL, 'a message between consumers without a version');
  }
  return Math.min(bytes.readInt16BE(0), newest);
}

function versioned(body: Chunks): Buffer {
  return Buffer.concat([Buffer.from([0, version]), body.toBuffer()]);
}

function topicPartitionsOf(assignment: Assignment): { topic: string; partitions: number[] }[] {
  return Array.from(assignment, ([topic, partitions]) => ({ topic, partitions: [...partitions] }));
}

function fromWire(topics: readonly { readonly topic: string; readonly partitions: readonly number[] }[]): Assignment {
  return assignmentOf(
    topics.flatMap(({ topic, partitions }) => partitions.map((partition) => [topic, partition] as const)),
  );
}
