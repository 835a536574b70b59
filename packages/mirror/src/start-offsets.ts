/** Gives the target the source's log start offsets at the cutover, unless its groups still need the records. */
import { flattenPartitions, nestPartitions, partitionName, type Kafka } from '@tidelog/client';
import { must, type TopicPartition } from '@tidelog/base';
import { partialResults } from './admin-requests.ts';
import type { MirroredPartition } from './core/mirrored-partition.ts';
import { describeProblems, reasons, type Problem } from './core/problems.ts';
import { hasCleanupPolicy } from './core/topic-settings.ts';
import { assignedTopics, inspectGroups } from './group-status.ts';
import { isCopiedGroup, isShareGroup } from './group-sync.ts';
import type { Inspection } from './inspection.ts';
import type { MirrorOptions } from './options.ts';

interface PartitionOffset extends TopicPartition {
  readonly offset: number;
}

/** The next offset that a group reads on the target. */
interface GroupPosition extends PartitionOffset {
  readonly groupId: string;
}

/** Deletes the copies of the records that the source has deleted. Returns a warning where the starts still differ. */
export async function alignStartOffsets(
  options: MirrorOptions,
  partitions: readonly MirroredPartition[],
  inspection: Inspection,
): Promise<Problem[]> {
  const copies = partitions.filter(
    (copy) => copy.keepsOffsets && hasCleanupPolicy(inspection.settingsOf(copy.source.topic), 'delete'),
  );
  const names = copies.map((copy) => copy.source);
  const earliest = nestPartitions(names, () => 'earliest' as const);
  const targetStarts = await options.target.admin.listOffsets(earliest);
  const sourceStarts = await options.source.admin.listOffsets(earliest);

  const deletions: PartitionOffset[] = [];
  const warnings: Problem[] = [];
  for (const copy of copies) {
    const { topic, partition } = copy.source;
    const sourceStart = must(sourceStarts[topic]?.[partition]);
    const targetStart = must(targetStarts[topic]?.[partition]);
    if (targetStart < sourceStart) deletions.push({ topic, partition, offset: sourceStart });
    if (targetStart > sourceStart) warnings.push(copy.problemOf(reasons.expired));
  }
  if (deletions.length === 0) return warnings;
  const kept = await deleteConsumed(options, inspection, deletions);
  return [...warnings, ...kept];
}

/** Ends each deletion at the position of the slowest group, and returns a warning if that leaves records. */
async function deleteConsumed(options: MirrorOptions, inspection: Inspection, deletions: readonly PartitionOffset[]) {
  const failures: Problem[] = [];
  const positions = await listPositions(options, inspection, deletions, failures);
  if (failures.length > 0) {
    const cause = `its groups could not be checked (${describeProblems(failures).join('; ')})`;
    return deletions.map((deletion) => keptRecords(deletion, cause));
  }

  const byPartition = Map.groupBy(positions, (position) => partitionName(position));
  const allowed: PartitionOffset[] = [];
  const warnings: Problem[] = [];
  for (const deletion of deletions) {
    const readers = byPartition.get(partitionName(deletion)) ?? [];
    const lagging = readers.filter(({ offset }) => offset < deletion.offset);
    for (const { groupId } of lagging) warnings.push(keptRecords(deletion, `group ${groupId} has yet to read them`));
    allowed.push({ ...deletion, offset: Math.min(deletion.offset, ...lagging.map(({ offset }) => offset)) });
  }
  await options.target.admin.deleteRecords(nestPartitions(allowed, ({ offset }) => offset));
  return warnings;
}

function keptRecords(partition: TopicPartition, cause: string): Problem {
  const advice = 'Retention or "tidelog delete-records" removes them later';
  const reason = `the target keeps records that the source has deleted, because ${cause}. ${advice}`;
  return { subject: partitionName(partition), reason };
}

async function listPositions(
  options: MirrorOptions,
  inspection: Inspection,
  partitions: readonly TopicPartition[],
  failures: Problem[],
): Promise<GroupPosition[]> {
  const { target } = options;
  // A group that has not moved has already lost these records on the source, and may be abandoned.
  const { groups } = await inspectGroups(options, inspection);
  const unmoved = new Set(groups.filter(({ state }) => state === 'ready').map(({ group }) => group));
  const listed = await partialResults(target.admin.listGroups(), failures, 'target broker');
  const consumers = listed.filter((group) => isCopiedGroup(group) && !unmoved.has(group.groupId));
  const groupIds = consumers.map(({ groupId }) => groupId);
  const committed = await partialResults(target.admin.listConsumerGroupOffsets(groupIds), failures, 'group');
  const assigned = await assignedTopics(target, consumers, failures);

  const shareGroupIds = listed.filter(isShareGroup).map(({ groupId }) => groupId);
  const positions = await listSharePositions(target, shareGroupIds, failures);
  for (const [groupId, offsets] of Object.entries(committed)) {
    const topics = new Set(assigned.get(groupId));
    for (const { topic, partition } of partitions) {
      const offset = offsets[topic]?.[partition]?.offset;
      // A member that has not committed yet may be at any offset.
      if (offset !== undefined || topics.has(topic)) positions.push({ groupId, topic, partition, offset: offset ?? 0 });
    }
  }
  return positions;
}

async function listSharePositions({ admin }: Kafka, groupIds: string[], failures: Problem[]): Promise<GroupPosition[]> {
  const byGroup = await partialResults(admin.listShareGroupOffsets(groupIds), failures, 'group');
  const positions: GroupPosition[] = [];
  for (const [groupId, offsets] of Object.entries(byGroup)) {
    for (const { topic, partition, value } of flattenPartitions(offsets)) {
      positions.push({ groupId, topic, partition, offset: value.startOffset ?? 0 });
    }
  }
  return positions;
}
