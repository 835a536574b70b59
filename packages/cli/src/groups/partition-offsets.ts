/** Offsets of single partitions as they are now: nobody waits for a partition that has no leader. */
import { KafkaError, routeTo } from '@tidelog/client';
import { ErrorCode, ListOffsets } from '@tidelog/protocol';
import type { TopicPartition } from '../../../core/src/topic-partition.ts';
import type { Admin } from '../support/admin.ts';

export const nameOf = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`;

/** In place of a time. */
export const latest = -1;
export const earliest = -2;
export const maxTimestamp = -3;

/** By name the offset of each partition at a time; undefined: nobody can tell. */
export async function offsetsAt(
  admin: Pick<Admin, 'cluster'>,
  partitions: readonly TopicPartition[],
  timestamp: number,
): Promise<Map<string, number | undefined>> {
  const asked = partitions.map(async (one): Promise<[string, number | undefined]> => {
    return [nameOf(one), await offsetAt(admin, one, timestamp)];
  });
  return new Map(await Promise.all(asked));
}

/** What a group has committed. */
export async function committedBy(
  { kafka }: Admin,
  groupId: string,
): Promise<(TopicPartition & { readonly offset: number })[]> {
  const topics = Object.entries(await kafka.admin.committedOffsets(groupId));
  return topics.flatMap(([topic, offsets]) =>
    Object.entries(offsets).map(([partition, offset]) => ({ topic, partition: Number(partition), offset })),
  );
}

async function offsetAt(
  { cluster }: Pick<Admin, 'cluster'>,
  { topic, partition }: TopicPartition,
  timestamp: number,
): Promise<number | undefined> {
  const topics = [{ name: topic, partitions: [{ partitionIndex: partition, timestamp }] }];
  try {
    const request = { replicaId: -1, isolationLevel: 0, topics };
    const answer = await cluster.requestOnce(routeTo.leader(topic, partition), ListOffsets, request);
    const found = answer.topics[0]?.partitions[0];
    return found?.errorCode === ErrorCode.NONE ? found.offset : undefined;
  } catch (error) {
    // It has no leader now, or one that does not answer.
    if (error instanceof KafkaError && error.retriable) return undefined;
    throw error;
  }
}
