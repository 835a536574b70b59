/** Test helpers that read a topic with raw Fetch requests, so that producer tests do not depend on the consumer. */
import { batchesOf, Fetch, ListOffsets, recordsOf, type Record } from '@tidelog/protocol';
import { must } from '@tidelog/base';
import { routeTo, type Cluster } from '../index.ts';

/** Returns a partition's records from offset 0 up to the high watermark. */
export async function readPartition(cluster: Cluster, topic: string, partition: number): Promise<Record[]> {
  const { topicId } = await cluster.topicMetadata(topic);
  const leader = routeTo.leader(topic, partition);
  const topics = [{ name: topic, partitions: [{ partitionIndex: partition, timestamp: -1 }] }];
  const ends = await cluster.request(leader, ListOffsets, { replicaId: -1, isolationLevel: 0, topics });
  const end = must(ends.topics[0]?.partitions[0]).offset;
  const records: Record[] = [];
  for (let next = 0; next < end;) {
    const partitions = [{ partition, fetchOffset: next, partitionMaxBytes: 1_048_576 }];
    const response = await cluster.request(leader, Fetch, {
      maxWaitMs: 500,
      minBytes: 1,
      topics: [{ topic, topicId, partitions }],
      forgottenTopicsData: [],
    });
    const chunks = response.responses[0]?.partitions[0]?.records;
    if (chunks === null || chunks === undefined) continue;
    for (const { header, bytes } of batchesOf(chunks)) {
      for (const record of recordsOf(bytes, header)) if (record.offset >= next) records.push(record);
      next = header.nextOffset;
    }
  }
  return records;
}

/** Returns the values of each partition as strings. */
export async function readValues(cluster: Cluster, topic: string): Promise<string[][]> {
  const { partitions } = await cluster.topicMetadata(topic);
  const all = await Promise.all(partitions.map((_, partition) => readPartition(cluster, topic, partition)));
  return all.map((records) => records.map(({ value }) => value?.toString() ?? ''));
}
