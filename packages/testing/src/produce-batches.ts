import { routeTo, throwIfError, type Kafka } from '@tidelog/client';
import { Chunks, must } from '@tidelog/base';
import { Produce } from '@tidelog/protocol';

/** Appends encoded batches with acks=all. The topic must have a leader. */
export async function produceBatches(
  kafka: Kafka,
  topic: string,
  batches: readonly Buffer[],
  partition = 0,
): Promise<void> {
  const { admin, cluster } = kafka;
  // This waits until the leader serves the partition.
  await admin.listOffsets({ [topic]: { [partition]: 'latest' } });
  const { topicId } = await cluster.topicMetadata(topic);
  const leader = routeTo.broker(must(cluster.metadata.image.leaderOf(topic, partition)).nodeId);
  for (const batch of batches) {
    const topicData = [{ name: topic, topicId, partitionData: [{ index: partition, records: Chunks.of(batch) }] }];
    const { responses } = await cluster.requestOnce(leader, Produce, { acks: -1, timeoutMs: 60_000, topicData });
    const { errorCode, errorMessage } = must(responses[0]?.partitionResponses[0]);
    throwIfError(`Cannot produce to ${topic}`, errorCode, errorMessage);
  }
}
