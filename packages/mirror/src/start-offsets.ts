/** Compares the log start offsets at the cutover. They can differ, because the mirror never deletes a copied record. */
import { nestPartitions } from '@tidelog/client';
import { must } from '@tidelog/base';
import { describeSettings } from './admin-requests.ts';
import type { MirroredPartition } from './core/mirrored-partition.ts';
import { reasons, type Problem } from './core/problems.ts';
import { hasCleanupPolicy, type Settings } from './core/topic-settings.ts';
import type { MirrorOptions } from './options.ts';

/** Returns a warning for each partition that keeps its offsets, but starts at another one on the target. */
export async function compareStartOffsets(
  options: MirrorOptions,
  partitions: readonly MirroredPartition[],
): Promise<Problem[]> {
  const copies = partitions.filter((copy) => copy.keepsOffsets);
  const names = copies.map((copy) => copy.source);
  const earliest = nestPartitions(names, () => 'earliest' as const);
  const targetStarts = await options.target.admin.listOffsets(earliest);
  const sourceStarts = await options.source.admin.listOffsets(earliest);
  const targetSettingsOf = await describeSettings(options.target, Object.keys(earliest));

  const warnings: Problem[] = [];
  for (const copy of copies) {
    const { topic, partition } = copy.source;
    const sourceStart = must(sourceStarts[topic]?.[partition]);
    const targetStart = must(targetStarts[topic]?.[partition]);
    // A compacted copy keeps its leading gap, which has no records.
    if (Math.max(targetStart, copy.firstOffset) < sourceStart) {
      const command = `tidelog topics delete-records ${topic}:${partition} --before ${sourceStart}`;
      const advice = deletionAdvice(command, targetSettingsOf(topic));
      warnings.push(copy.problemOf(`the target keeps records that the source has deleted. ${advice}`));
    }
    if (targetStart > sourceStart) warnings.push(copy.problemOf(reasons.expired));
  }
  return warnings;
}

function deletionAdvice(command: string, target: Settings): string {
  const advice = `If no consumer needs them, run "${command}" on the target`;
  // DeleteRecords also accepts the empty policy.
  if (hasCleanupPolicy(target, 'delete') || !hasCleanupPolicy(target, 'compact')) return advice;
  const risk = 'which also lets retention.ms and retention.bytes delete records';
  return `${advice}. That command needs cleanup.policy=compact,delete on the copy, ${risk}`;
}
