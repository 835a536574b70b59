/** Counts the unfinished jobs of a topic from the lag of its share group. */
import type { AdminOptions } from '../admin/items.ts';
import { KafkaError } from '../kafka-error.ts';
import type { QueueSpec } from './queue-setup.ts';
import { extentOf, readRanges } from './topic-ranges.ts';

/** The longest backlog that is read to exclude transaction markers and uncommitted records from the count. */
const maxReadOffsets = 1000;

/** Counts the records that the share group with the topic's name has not finished. A missing topic has none. */
export async function countBacklog(
  { cluster, admin }: QueueSpec,
  topic: string,
  options: AdminOptions,
): Promise<number> {
  const offsets = (await admin.listShareGroupOffsets([topic], options))[topic]?.[topic] ?? {};
  const extent = await extentOf(admin, topic, options);
  const counts = (extent?.partitions ?? []).map(async ([logStart, end], partition) => {
    const { startOffset = logStart, lag = end - startOffset, error } = offsets[partition] ?? {};
    if (error !== undefined)
      throw new KafkaError(error, `Cannot read the lag of partition ${topic}-${partition}: ${error}`);
    const start = Math.max(startOffset, logStart);
    // Reading the records shows which offsets hold jobs, but not which jobs are finished. It therefore gives an exact
    // count only if no offset in the range is finished.
    if (lag < end - start || end - start > maxReadOffsets) return Math.min(lag, end - start);
    let count = 0;
    for await (const _ of readRanges(cluster, { topic, partition }, [[start, end]], options)) count++;
    return count;
  });
  return (await Promise.all(counts)).reduce((sum, count) => sum + count, 0);
}
