/** Where partitions begin and end, asked of all their leaders at once: one request to each of them. */
import { routeTo, type Cluster } from '@tidelog/client';
import { ErrorCode, ListOffsets } from '@tidelog/protocol';
import type { TopicPartition } from '../../../core/src/topic-partition.ts';

export const earliest = -2;
export const latest = -1;

/** A time as brokers take it: whole, and not below 0, where numbers mean other things. */
export const timestampOf = (time: number): number => Math.min(Number.MAX_SAFE_INTEGER, Math.max(0, Math.ceil(time)));

export const nameOf = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`;

/** By `nameOf`; partitions that nobody leads now are not in it. The metadata has to know their topics. */
export async function offsetsAt(
  cluster: Cluster,
  partitions: readonly TopicPartition[],
  timestamp: number,
): Promise<Map<string, number>> {
  const answers = await answersAt(cluster, partitions, timestamp);
  return new Map(Array.from(answers).filter(([, offset]) => offset >= 0));
}

/** The same, with -1 where the leader has answered that no record is so late. */
export async function answersAt(
  cluster: Cluster,
  partitions: readonly TopicPartition[],
  timestamp: number,
): Promise<Map<string, number>> {
  const { image } = cluster.metadata;
  const found = new Map<string, number>();
  const byLeader = Map.groupBy(partitions, ({ topic, partition }) => image.leaderOf(topic, partition)?.nodeId);
  const asked = Array.from(byLeader, async ([leaderId, of]) => {
    if (leaderId === undefined) return;
    const topics = Array.from(
      Map.groupBy(of, ({ topic }) => topic),
      ([name, these]) => ({
        name,
        partitions: these.map(({ partition }) => ({ partitionIndex: partition, timestamp })),
      }),
    );
    // A leader that has just changed is found by the next question; this one is not worth waiting for it.
    const answer = await cluster.requestOnce(routeTo.broker(leaderId), ListOffsets, {
      replicaId: -1,
      isolationLevel: 0,
      topics,
    });
    for (const { name, partitions: answered } of answer.topics) {
      for (const { partitionIndex: partition, errorCode, offset } of answered) {
        if (errorCode === ErrorCode.NONE) found.set(nameOf({ topic: name, partition }), offset);
      }
    }
  });
  await Promise.allSettled(asked);
  return found;
}
