/**
 * Converts the embedded subscriptions and assignments of classic members, which name their topics, to and from the
 * state of a consumer group, which uses topic IDs.
 */
import type { MetadataImage } from '@tidelog/metadata';
import { checkNameLength, embeddedAssignment, embeddedSubscription } from '@tidelog/protocol';
import type { ClassicProtocol } from '../classic/classic-group.ts';
import { embeddedLimits } from '../classic/classic-records.ts';
import {
  assignmentOf,
  partitionsOf,
  type AssignedPartitions,
  type Assignment,
  type TopicPartitions,
} from '../modern/assignment.ts';

export interface EmbeddedSubscription {
  readonly topics: readonly string[];
  readonly rackId: string | null;
  readonly owned: readonly TopicPartitions[];
}

/**
 * The limit on the combined metadata of all of a member's protocols. It applies to the total because the metadata of
 * every protocol is parsed.
 */
const maxMetadataBytes = 1024 * 1024;

/**
 * Returns the subscription of a member's preferred protocol. Returns undefined if any of its protocols has invalid
 * consumer metadata, or if a topic name or the rack ID is too long to store.
 */
export function subscriptionIn(
  protocols: readonly ClassicProtocol[],
  image: MetadataImage,
): EmbeddedSubscription | undefined {
  if (protocols.reduce((bytes, { metadata }) => bytes + metadata.length, 0) > maxMetadataBytes) return undefined;
  const subscriptions = protocols.map(({ metadata }) =>
    embeddedSubscription.decode(metadata, { limits: embeddedLimits }),
  );
  const [first] = subscriptions;
  if (first === undefined || subscriptions.includes(undefined)) return undefined;
  const tooLong = checkNameLength('rack ID', first.rackId) ?? checkNameLength('subscribed topic name', first.topics);
  if (tooLong !== undefined) return undefined;
  return {
    topics: [...new Set(first.topics)].sort(),
    rackId: first.rackId,
    owned: withIds(first.ownedPartitions, image),
  };
}

/** Encodes an assignment for a classic member in the given consumer protocol version. */
export function assignmentBytes(assigned: AssignedPartitions, version: number, image: MetadataImage): Buffer {
  const assignedPartitions = partitionsOf(assigned).flatMap(({ topicId, partitions }) => {
    const topic = image.topics.getById(topicId)?.name;
    return topic === undefined ? [] : [{ topic, partitions: [...partitions] }];
  });
  return embeddedAssignment.encode({ assignedPartitions, userData: null }, version);
}

export interface EmbeddedAssignment {
  readonly assignment: Assignment;
  /** True if the client-side assignor passed data of its own to the member. */
  readonly hasUserData: boolean;
}

/** Decodes a classic member's assignment, or returns undefined if it is malformed. Empty bytes mean no partitions. */
export function assignmentIn(bytes: Buffer, image: MetadataImage): EmbeddedAssignment | undefined {
  if (bytes.length < 2) return { assignment: assignmentOf([]), hasUserData: false };
  const message = embeddedAssignment.decode(bytes, { limits: embeddedLimits });
  if (message === undefined) return undefined;
  const { assignedPartitions, userData } = message;
  return { assignment: assignmentOf(withIds(assignedPartitions, image)), hasUserData: (userData?.length ?? 0) > 0 };
}

function withIds(
  topics: readonly { readonly topic: string; readonly partitions: readonly number[] }[],
  image: MetadataImage,
): TopicPartitions[] {
  return topics.flatMap(({ topic, partitions }) => {
    const known = image.topics.get(topic);
    return known === undefined ? [] : [{ topicId: known.id, partitions }];
  });
}
