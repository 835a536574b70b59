/**
 * Encodes the subscriptions and assignments of the classic consumer protocol, which are opaque to the coordinator. Each
 * is an int16 version followed by the message. Other members may use older or newer versions.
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
/** The partitions that a member owned in a given generation. */
export type Share = Pick<MemberSubscription, 'owned' | 'generationId'>;

/** The user data that Java's StickyAssignor adds to a subscription. */
const StickyUserData = data('StickyUserData', {
  versions: [0, 1],
  fields: {
    previousAssignment: array({ topic: string(), partitions: array(int32()) }),
    generation: int32({ since: 1, default: -1 }),
  },
});

export const noShare: Share = { owned: nothing, generationId: -1 };

/** Encodes a subscription. If `before` is given, it is included as sticky assignor user data. */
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

/** Decodes sticky user data. Version 0 has no generation. Malformed data counts as no previous assignment. */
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

/** Decodes a subscription. A malformed one counts as empty, so that one bad member cannot block the group. */
export function subscriptionIn(bytes: Buffer, remembers = false): Subscription {
  for (const newest of [ConsumerProtocolSubscription.versions.max, 0]) {
    try {
      const said = ConsumerProtocolSubscription.decode(Chunks.of(bytes), versionOf(bytes, newest), versionBytes);
      const { topics, userData, ownedPartitions, generationId, rackId } = said;
      const share = remembers ? shareIn(userData) : { owned: fromWire(ownedPartitions), generationId };
      return { topics, rackId, ...share };
    } catch (error) {
      // Retry as version 0: kafkajs assigners write their own version number before version 0 fields.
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

/** Decodes an assignment. Empty bytes mean no partitions. Returns undefined if the bytes are malformed. */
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

/** Returns the version to decode with, capped at `newest`. This is safe because new versions only append fields. */
function versionOf(bytes: Buffer, newest: number): number {
  if (bytes.length < versionBytes || bytes.readInt16BE(0) < 0) {
    throw new ProtocolError(
      ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
      'consumer protocol message has no valid version prefix',
    );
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
