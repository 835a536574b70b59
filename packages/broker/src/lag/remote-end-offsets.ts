/** Fetches the high watermarks and the epoch end offsets of partitions from their leader, in batched requests. */
import { latest, partitionName, type Millis, type TopicPartition } from '@tidelog/base';
import type { MetadataImage } from '@tidelog/metadata';
import type { PeerConnection } from '@tidelog/net';
import { ErrorCode, IsolationLevel, ListOffsets, OffsetForLeaderEpoch } from '@tidelog/protocol';

/** The timeout is short, so that an unresponsive broker does not stall a metrics scrape. */
const timeoutMs: Millis = 1000;
const partitionsPerRequest = 1000;

/** Offsets by `partitionName`. */
export type EndOffsets = Map<string, number>;

/** Sends one request to a leader, and adds the offsets that it returns without an error to `ends`. */
type EndOffsetQuery<P> = (leader: PeerConnection, byTopic: Map<string, P[]>, ends: EndOffsets) => Promise<void>;

export const leaderOf = ({ topics }: MetadataImage, { topic, partition }: TopicPartition): number =>
  topics.get(topic)?.partitions.get(partition)?.leader ?? -1;

/** Omits the partitions whose leader is not available. */
export async function fetchEndOffsets<Partition extends TopicPartition>(
  image: MetadataImage,
  connect: (leader: number) => PeerConnection,
  partitions: Iterable<Partition>,
  query: EndOffsetQuery<Partition>,
): Promise<EndOffsets> {
  const ends: EndOffsets = new Map();
  const byLeader = Map.groupBy(partitions, (one) => leaderOf(image, one));
  byLeader.delete(-1);
  const requests = Array.from(byLeader, async ([leader, led]) => {
    while (led.length > 0) {
      const byTopic = Map.groupBy(led.splice(0, partitionsPerRequest), ({ topic }) => topic);
      await query(connect(leader), byTopic, ends);
    }
  });
  await Promise.allSettled(requests);
  return ends;
}

export const highWatermarks: EndOffsetQuery<TopicPartition> = async (leader, byTopic, ends) => {
  const topics = Array.from(byTopic, ([name, of]) => ({
    name,
    partitions: of.map(({ partition }) => ({ partitionIndex: partition, timestamp: latest })),
  }));
  const response = await leader.send(
    ListOffsets,
    { replicaId: -1, isolationLevel: IsolationLevel.READ_UNCOMMITTED, topics },
    { timeoutMs },
  );
  for (const { name: topic, partitions } of response.topics) {
    for (const { partitionIndex: partition, errorCode, offset } of partitions) {
      if (errorCode === ErrorCode.NONE && offset >= 0) ends.set(partitionName({ topic, partition }), offset);
    }
  }
};

/** Requests the offset at which each partition's given leader epoch ends in the leader's log. */
export const epochEnds: EndOffsetQuery<TopicPartition & { leaderEpoch: number }> = async (leader, byTopic, ends) => {
  const topics = Array.from(byTopic, ([topic, partitions]) => ({ topic, partitions }));
  const response = await leader.send(OffsetForLeaderEpoch, { replicaId: -1, topics }, { timeoutMs });
  for (const { topic, partitions } of response.topics) {
    for (const { partition, errorCode, endOffset } of partitions) {
      if (errorCode === ErrorCode.NONE && endOffset >= 0) ends.set(partitionName({ topic, partition }), endOffset);
    }
  }
};
