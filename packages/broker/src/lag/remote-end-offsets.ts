/** Fetches the high watermarks and the epoch end offsets of partitions from their leader, in batched requests. */
import type { Millis, TopicPartition } from '@tidelog/core';
import type { PeerConnection } from '@tidelog/net';
import { ErrorCode, ListOffsets, OffsetForLeaderEpoch } from '@tidelog/protocol';

/** The timeout is short, so that an unresponsive broker does not stall a metrics scrape. */
const requestTimeoutMs: Millis = 1000;
const partitionsPerRequest = 1000;
const latest = -1;

/** Calls `onEnd` for each partition that the leader returns without an error. Rejects if a request fails. */
export async function fetchEndOffsets(
  leader: PeerConnection,
  partitions: readonly TopicPartition[],
  onEnd: (partition: TopicPartition, end: number) => void,
): Promise<void> {
  const options = { timeoutMs: requestTimeoutMs };
  for (let from = 0; from < partitions.length; from += partitionsPerRequest) {
    const topics = Array.from(
      Map.groupBy(partitions.slice(from, from + partitionsPerRequest), ({ topic }) => topic),
      ([name, of]) => ({
        name,
        partitions: of.map(({ partition }) => ({ partitionIndex: partition, timestamp: latest })),
      }),
    );
    const response = await leader.send(ListOffsets, { replicaId: -1, isolationLevel: 0, topics }, options);
    for (const { name, partitions: results } of response.topics) {
      for (const { partitionIndex, errorCode, offset } of results) {
        if (errorCode === ErrorCode.NONE && offset >= 0) onEnd({ topic: name, partition: partitionIndex }, offset);
      }
    }
  }
}

/** Like `fetchEndOffsets`, for the offset at which each partition's given leader epoch ends in the leader's log. */
export async function fetchEpochEndOffsets(
  leader: PeerConnection,
  partitions: readonly (TopicPartition & { readonly leaderEpoch: number })[],
  onEnd: (partition: TopicPartition, end: number) => void,
): Promise<void> {
  const options = { timeoutMs: requestTimeoutMs };
  for (let from = 0; from < partitions.length; from += partitionsPerRequest) {
    const byTopic = Map.groupBy(partitions.slice(from, from + partitionsPerRequest), ({ topic }) => topic);
    const topics = Array.from(byTopic, ([topic, of]) => ({ topic, partitions: of }));
    const response = await leader.send(OffsetForLeaderEpoch, { replicaId: -1, topics }, options);
    for (const { topic, partitions: results } of response.topics) {
      for (const { partition, errorCode, endOffset } of results) {
        if (errorCode === ErrorCode.NONE && endOffset >= 0) onEnd({ topic, partition }, endOffset);
      }
    }
  }
}
