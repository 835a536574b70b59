/** Best-effort offset lookups for monitoring, which must not wait for a leader election. */
import { flattenPartitions, nestPartitions, partitionName, settle, type Admin, type OffsetSpec } from '@tidelog/client';
import type { TopicPartition } from '@tidelog/base';

const maxDateMs = 8.64e15;

/**
 * Converts a timestamp from an API request to a `Date`. The timestamp is rounded up and clamped to the range from 0 to
 * the largest valid `Date`.
 */
export const dateOf = (timestamp: number): Date => new Date(Math.min(maxDateMs, Math.max(0, Math.ceil(timestamp))));

/** Returns offsets by partition name. It makes a single attempt and omits the partitions that fail. */
export async function readOffsets(
  admin: Admin,
  partitions: Iterable<TopicPartition>,
  spec: OffsetSpec,
  isolation?: 'read_committed',
): Promise<Map<string, number>> {
  const specs = nestPartitions(partitions, () => spec);
  const { results } = await settle(admin.listOffsets(specs, { retry: false, isolation }));
  return new Map(flattenPartitions(results).map((one) => [partitionName(one), one.value]));
}
