/**
 * Copies the start offsets of the source's share groups. Without one, a group would start at the end of a topic on the
 * target. The acknowledgements above a start offset are not copied, so those records are delivered again.
 */
import { mapConcurrently, type TopicPartition } from '@tidelog/base';
import {
  hasCode,
  KafkaError,
  nestPartitions,
  type AdminOptions,
  type ByPartition,
  type Kafka,
  type SharePartitionOffset,
} from '@tidelog/client';
import { concurrentRequests, partialResults } from './admin-requests.ts';
import type { MirroredPartition } from './core/mirrored-partition.ts';
import { problemOf, type Problem } from './core/problems.ts';
import type { Journal } from './journal.ts';

interface ShareGroupSyncDeps {
  readonly source: Kafka;
  readonly target: Kafka;
  readonly journal: Journal;
  readonly attempts: AdminOptions;
}

/** Only advances a start offset, because the group may have moved already. Returns the problems of failed groups. */
export async function syncShareGroups(
  { source, target, journal, attempts }: ShareGroupSyncDeps,
  groupIds: readonly string[],
  copies: readonly MirroredPartition[],
): Promise<Problem[]> {
  const problems: Problem[] = [];
  const listing = source.admin.listShareGroupOffsets(groupIds, attempts);
  const onSource = await partialResults(listing, problems, 'share group');
  await mapConcurrently(Object.entries(onSource), concurrentRequests, async ([groupId, offsets]) => {
    try {
      const wanted = copies.flatMap((copy) => {
        const startOffset = startOffsetOf(offsets, copy.source);
        return startOffset === undefined ? [] : { ...copy.source, offset: copy.translate(startOffset) };
      });
      if (wanted.length === 0) return;
      const current = (await target.admin.listShareGroupOffsets([groupId], attempts))[groupId];
      const due = wanted.filter((one) => (startOffsetOf(current ?? {}, one) ?? -1) < one.offset);
      if (due.length === 0) return;
      // A process that was replaced must not change the group.
      await journal.touch();
      const changes = nestPartitions(due, ({ offset }) => offset);
      await target.admin.alterShareGroupOffsets(groupId, changes, attempts);
    } catch (error) {
      // The group has members on the target, or the target cannot run a share group at all.
      if (hasCode(error, 'NON_EMPTY_GROUP') || hasCode(error, 'UNSUPPORTED_VERSION')) return;
      problems.push(problemOf(`share group ${groupId}`, error));
    }
  });
  return problems;
}

function startOffsetOf(
  offsets: ByPartition<SharePartitionOffset>,
  { topic, partition }: TopicPartition,
): number | undefined {
  const { startOffset, error } = offsets[topic]?.[partition] ?? {};
  if (error !== undefined) throw new KafkaError(error, `Cannot read the start offset of ${topic}-${partition}`);
  return startOffset;
}
