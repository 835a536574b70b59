/** Offsets: where partitions begin and end, and how far groups are. */
import type { TopicPartition } from '@tidelog/core';
import {
  DeleteRecords,
  ErrorCode,
  ListOffsets,
  OffsetCommit,
  OffsetDelete,
  OffsetFetch,
  type ResponseOf,
} from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo } from '../cluster/target.ts';
import { throwIfError, KafkaError } from '../kafka-error.ts';
import { eachAlone, resultsOf, type AdminOptions } from './items.ts';
import { nameOf, nested } from './partitions.ts';

/** The first record, the end, or the first record of a time (the end where none is as late). */
export type OffsetAt = 'earliest' | 'latest' | Date;

/** Offsets by partition. */
export type PartitionOffsets = Readonly<Record<number, number>>;

const end = -1;

export async function listOffsets(
  cluster: Cluster,
  topics: Readonly<Record<string, OffsetAt>>,
  options: AdminOptions,
): Promise<Record<string, PartitionOffsets>> {
  const places = Object.entries(topics).map(async ([topic, at]) => {
    const { partitions } = await cluster.topicMetadata(topic, options);
    return partitions.map(({ partition }) => ({ topic, partition, at }));
  });
  return await eachPartition((await Promise.all(places)).flat(), (place) => offsetAt(cluster, place, options));
}

/** Deletes records before these offsets; `Infinity` is the end. Returns where the partitions begin now. */
export async function deleteRecords(
  cluster: Cluster,
  topics: Readonly<Record<string, PartitionOffsets>>,
  options: AdminOptions,
): Promise<Record<string, PartitionOffsets>> {
  return await eachPartition(placesOf(topics), async ({ topic, partition, offset: before }) => {
    // To a broker -1 is the end; to a caller it is what a group has that has committed nothing.
    if (!(before >= 0)) {
      const text = `Cannot delete records of ${topic}-${partition} before ${before}: say an offset, or Infinity`;
      throw new KafkaError('INVALID_ARGUMENT', text);
    }
    const offset = before === Infinity ? end : before;
    const request = {
      topics: [{ name: topic, partitions: [{ partitionIndex: partition, offset }] }],
      timeoutMs: 30_000,
    };
    const answer = await cluster.request(routeTo.leader(topic, partition), DeleteRecords, request, options);
    const one = answer.topics[0]?.partitions[0];
    throwIfError(`Cannot delete records of ${topic}-${partition}`, one?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR);
    return one?.lowWatermark ?? -1;
  });
}

/** What a group has committed, by topic and partition. */
export async function committedOffsets(
  cluster: Cluster,
  groupId: string,
  options: AdminOptions,
): Promise<Record<string, PartitionOffsets>> {
  const answer = await cluster.request(
    routeTo.groupCoordinator(groupId),
    OffsetFetch,
    (version) => (version >= 8 ? { groups: [{ groupId, topics: null }] } : { groupId, topics: null }),
    options,
  );
  const group = answer.groups[0] ?? answer;
  throwIfError(`Cannot read the offsets of group ${groupId}`, group.errorCode);
  // From version 10 on topics are named by their id.
  await cluster.metadata.refreshAll();
  const topics = new Map<string, PartitionOffsets>();
  for (const topic of group.topics as readonly NamedTopic[]) {
    const name = topic.name === '' ? cluster.metadata.image.nameOf(topic.topicId ?? '') : topic.name;
    const committed = topic.partitions.filter((one) => one.errorCode === ErrorCode.NONE && one.committedOffset >= 0);
    // Offsets of a topic that was deleted mean nothing.
    if (name === undefined || committed.length === 0) continue;
    topics.set(name, Object.fromEntries(committed.map((one) => [one.partitionIndex, one.committedOffset])));
  }
  return Object.fromEntries(topics);
}

/** Moves the offsets of a group that has no members. Returns where they are now. */
export async function resetOffsets(
  cluster: Cluster,
  { groupId, topics }: { groupId: string; topics: Readonly<Record<string, OffsetAt | PartitionOffsets>> },
  options: AdminOptions,
): Promise<Record<string, PartitionOffsets>> {
  const isPlace = (where: OffsetAt | PartitionOffsets): where is OffsetAt => {
    return typeof where === 'string' || where instanceof Date;
  };
  const places = Object.entries(topics).filter((entry): entry is [string, OffsetAt] => isPlace(entry[1]));
  const found = await listOffsets(cluster, Object.fromEntries(places), options);
  const wanted = Object.entries(topics).map(([name, where]): [string, PartitionOffsets] => {
    return [name, isPlace(where) ? (found[name] ?? {}) : where];
  });
  const request = wanted.map(async ([name, offsets]) => ({
    name,
    topicId: (await cluster.topicMetadata(name, options)).topicId,
    partitions: Object.entries(offsets).map(([partition, committedOffset]) => {
      return { partitionIndex: Number(partition), committedOffset, committedMetadata: '' };
    }),
  }));
  const body = { groupId, memberId: '', topics: await Promise.all(request) };
  const answer = await cluster.request(routeTo.groupCoordinator(groupId), OffsetCommit, body, options);
  checkEach(`Cannot move, in group ${groupId}, the offset of`, cluster, answer.topics);
  return Object.fromEntries(wanted);
}

/** Forgets what a group has committed for partitions that it does not read. */
export async function deleteOffsets(
  cluster: Cluster,
  { groupId, topics }: { groupId: string; topics: Readonly<Record<string, readonly number[]>> },
  options: AdminOptions,
): Promise<void> {
  const wanted = Object.entries(topics).map(([name, partitions]) => {
    return { name, partitions: partitions.map((partitionIndex) => ({ partitionIndex })) };
  });
  const answer = await cluster.request(
    routeTo.groupCoordinator(groupId),
    OffsetDelete,
    { groupId, topics: wanted },
    options,
  );
  throwIfError(`Cannot delete offsets of group ${groupId}`, answer.errorCode);
  checkEach(`Cannot delete, in group ${groupId}, the offset of`, cluster, answer.topics);
}

interface NamedTopic {
  readonly name: string;
  readonly topicId?: string;
  readonly partitions: ResponseOf<typeof OffsetFetch>['groups'][number]['topics'][number]['partitions'];
}

interface PartitionErrors {
  readonly name: string;
  /** Instead of the name in newer answers. */
  readonly topicId?: string;
  readonly partitions: readonly { readonly partitionIndex: number; readonly errorCode: number }[];
}

function checkEach(what: string, { metadata }: Cluster, topics: readonly PartitionErrors[]): void {
  const answers = topics.flatMap(({ name, topicId = '', partitions }) => {
    const topic = name === '' ? (metadata.image.nameOf(topicId) ?? topicId) : name;
    return partitions.map(({ partitionIndex: partition, errorCode }) => {
      // So a coordinator calls somebody who commits from outside while there are members.
      const code = errorCode === ErrorCode.UNKNOWN_MEMBER_ID ? ErrorCode.NON_EMPTY_GROUP : errorCode;
      return { name: nameOf({ topic, partition }), errorCode: code, result: undefined };
    });
  });
  resultsOf(what, answers);
}

function placesOf(
  topics: Readonly<Record<string, PartitionOffsets>>,
): (TopicPartition & { readonly offset: number })[] {
  return Object.entries(topics).flatMap(([topic, offsets]) =>
    Object.entries(offsets).map(([partition, offset]) => ({ topic, partition: Number(partition), offset })),
  );
}

/** Each at its leader; failures have names such as `orders-0`. */
async function eachPartition<P extends TopicPartition>(
  places: readonly P[],
  ask: (place: P) => Promise<number>,
): Promise<Record<string, PartitionOffsets>> {
  const found = await eachAlone(places, nameOf, async (place) => ({ ...place, value: await ask(place) }));
  return nested(Object.values(found));
}

async function offsetAt(
  cluster: Cluster,
  { topic, partition, at }: TopicPartition & { readonly at: OffsetAt },
  options: AdminOptions,
): Promise<number> {
  const ask = async (timestamp: number): Promise<number> => {
    const topics = [{ name: topic, partitions: [{ partitionIndex: partition, timestamp }] }];
    const request = { replicaId: -1, isolationLevel: 0, topics };
    const answer = await cluster.request(routeTo.leader(topic, partition), ListOffsets, request, options);
    const one = answer.topics[0]?.partitions[0];
    throwIfError(`Cannot find an offset in ${topic}-${partition}`, one?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR);
    return one?.offset ?? -1;
  };
  if (at === 'earliest') return await ask(-2);
  // The end first: asked for after a search that found nothing, it may lie behind a record of that time.
  const endOffset = await ask(end);
  if (at === 'latest') return endOffset;
  // Times below 0 mean other things to a broker.
  const found = await ask(Math.max(0, at.getTime()));
  return found >= 0 ? found : endOffset;
}
