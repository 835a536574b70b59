/**
 * Gives the target the source's log start offsets at the cutover. A record is deleted only if every group is known not
 * to need it: an unknown subscription includes all topics, and an unknown position is offset 0.
 */
import { nestPartitions, partitionName, type Kafka } from '@tidelog/client';
import { must, type TopicPartition } from '@tidelog/base';
import { partialResults } from './admin-requests.ts';
import type { MirroredPartition } from './core/mirrored-partition.ts';
import { describeProblems, problemOf, reasons, type Problem } from './core/problems.ts';
import { hasCleanupPolicy } from './core/topic-settings.ts';
import { inspectGroups } from './group-status.ts';
import { isCopiedGroup, isShareGroup } from './group-sync.ts';
import type { Inspection } from './inspection.ts';
import type { MirrorOptions } from './options.ts';
import { listsAllGroups } from './permissions.ts';

interface PartitionOffset extends TopicPartition {
  readonly offset: number;
}

/** A consumer group or share group on the target. */
interface Reader {
  readonly groupId: string;
  /** Returns the lowest offset that the group may read next, or Infinity if it does not read the topic. */
  positionIn(partition: TopicPartition): number;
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
  const readers = await listReaders(options, inspection, failures);
  if (failures.length > 0) {
    const cause = `its groups could not be checked (${describeProblems(failures).join('; ')})`;
    return deletions.map((deletion) => keptRecords(deletion, cause));
  }

  const allowed: PartitionOffset[] = [];
  const warnings: Problem[] = [];
  for (const deletion of deletions) {
    const lagging = readers.filter((reader) => reader.positionIn(deletion) < deletion.offset);
    for (const { groupId } of lagging) warnings.push(keptRecords(deletion, `group ${groupId} has yet to read them`));
    const positions = lagging.map((reader) => reader.positionIn(deletion));
    allowed.push({ ...deletion, offset: Math.min(deletion.offset, ...positions) });
  }
  await options.target.admin.deleteRecords(nestPartitions(allowed, ({ offset }) => offset));
  return warnings;
}

function keptRecords(partition: TopicPartition, cause: string): Problem {
  const advice = 'Retention or "tidelog delete-records" removes them later';
  const reason = `the target keeps records that the source has deleted, because ${cause}. ${advice}`;
  return { subject: partitionName(partition), reason };
}

async function listReaders(options: MirrorOptions, inspection: Inspection, failures: Problem[]): Promise<Reader[]> {
  const { target } = options;
  if (!(await listsAllGroups(options, 'target'))) {
    failures.push(problemOf('cluster', 'missing permission on the target: DESCRIBE'));
  }
  // A group that has not moved has already lost these records on the source, and may be abandoned.
  const { groups } = await inspectGroups(options, inspection);
  const unmoved = new Set(groups.filter(({ state }) => state === 'ready').map(({ group }) => group));
  const listed = await partialResults(target.admin.listGroups(), failures, 'target broker');
  const consumerGroups = listed.filter((group) => isCopiedGroup(group) && !unmoved.has(group.groupId));
  const consumerGroupIds = consumerGroups.map(({ groupId }) => groupId);
  const shareGroupIds = listed.filter(isShareGroup).map(({ groupId }) => groupId);
  return [
    ...(await consumerGroupReaders(target, consumerGroupIds, failures)),
    ...(await shareGroupReaders(target, shareGroupIds, failures)),
  ];
}

async function consumerGroupReaders({ admin }: Kafka, groupIds: string[], failures: Problem[]): Promise<Reader[]> {
  const descriptions = await partialResults(admin.describeConsumerGroups(groupIds), failures, 'group');
  const committed = await partialResults(admin.listConsumerGroupOffsets(groupIds), failures, 'group');
  return Object.entries(descriptions).map(([groupId, { state, members }]) => {
    const offsets = committed[groupId] ?? {};
    const assigned = members.flatMap(({ assignment }) => Object.keys(assignment));
    const topics = new Set([...Object.keys(offsets), ...assigned]);
    const isRebalancing = members.length > 0 && state !== 'Stable';
    const positionIn = ({ topic, partition }: TopicPartition): number =>
      isRebalancing || topics.has(topic) ? (offsets[topic]?.[partition]?.offset ?? 0) : Infinity;
    return { groupId, positionIn };
  });
}

async function shareGroupReaders({ admin }: Kafka, groupIds: string[], failures: Problem[]): Promise<Reader[]> {
  const byGroup = await partialResults(admin.listShareGroupOffsets(groupIds), failures, 'group');
  return Object.entries(byGroup).map(([groupId, offsets]) => {
    const positionIn = ({ topic, partition }: TopicPartition): number =>
      Object.hasOwn(offsets, topic) ? (offsets[topic]?.[partition]?.startOffset ?? 0) : Infinity;
    return { groupId, positionIn };
  });
}
