/** Looks up and reads offset ranges of a queue's topics, without joining a group. */
import type { TopicPartition, Uuid } from '@tidelog/core';
import type { Admin } from '../admin/admin.ts';
import type { AdminOptions } from '../admin/items.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { within } from '../cluster/retry-deadline.ts';
import { Consumer } from '../consumer/consumer.ts';
import type { Message } from '../consumer/message.ts';
import type { ConsumerOptions } from '../consumer/options.ts';
import { hasCode } from '../kafka-error.ts';
import type { OffsetRange } from './core/offset-ranges.ts';

export interface TopicExtent {
  readonly topicId: Uuid;
  /** The log start offset and high watermark, by partition number. */
  readonly partitions: readonly OffsetRange[];
}

/** Returns undefined if the topic does not exist. */
export async function extentOf(admin: Admin, topic: string, options: AdminOptions): Promise<TopicExtent | undefined> {
  try {
    const { [topic]: found } = await admin.describeTopics([topic], options);
    const { [topic]: starts } = await admin.listOffsets({ [topic]: 'earliest' }, options);
    const { [topic]: ends } = await admin.listOffsets({ [topic]: 'latest' }, options);
    const rangeOf = (partition: number): OffsetRange => [starts?.[partition] ?? 0, ends?.[partition] ?? 0];
    return found && { topicId: found.topicId, partitions: found.partitions.map(({ partition }) => rangeOf(partition)) };
  } catch (error) {
    if (hasCode(error, 'UNKNOWN_TOPIC_OR_PARTITION')) return undefined;
    throw error;
  }
}

/** Yields the committed records of a partition that lie in the given ascending ranges. */
export async function* readRanges(
  cluster: Cluster,
  { topic, partition, maxDecompressedBytes }: TopicPartition & Pick<ConsumerOptions, 'maxDecompressedBytes'>,
  ranges: readonly OffsetRange[],
  { signal, timeoutMs }: AdminOptions,
): AsyncGenerator<Message, void, undefined> {
  const [first] = ranges;
  if (first === undefined || first[0] >= first[1]) return;
  const onAssigned = (): void => consumer.seek(topic, partition, first[0]);
  const options = {
    topics: [topic],
    partitions: [partition],
    stopAtEnd: true,
    maxBufferedBytes: 1024 * 1024,
    maxDecompressedBytes,
    onAssigned,
  };
  const consumer: Consumer = new Consumer(cluster, options, () => undefined);
  const batches = consumer.batches();
  try {
    let index = 0;
    for (;;) {
      // A consumer retries indefinitely, but the caller expects the client's time limit.
      const deadline = cluster.retryDeadline({ timeoutMs, signal });
      const next = await deadline.until(within(cluster.world, deadline.remainingMs, batches.next()));
      if (next.done === true) return;
      for (const message of next.value.messages) {
        while ((ranges[index]?.[1] ?? Infinity) <= message.offset) index++;
        const range = ranges[index];
        if (range === undefined) return;
        if (message.offset >= range[0]) yield message;
      }
    }
  } finally {
    await Promise.all([batches.return(), consumer.close()]);
  }
}
