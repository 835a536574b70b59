/** Compares the log start offsets at the cutover. They can differ, because the mirror never deletes a copied record. */
import { nestPartitions } from '@tidelog/client';
import { must } from '@tidelog/base';
import type { MirroredPartition } from './core/mirrored-partition.ts';
import { reasons, type Problem } from './core/problems.ts';
import { hasCleanupPolicy } from './core/topic-settings.ts';
import type { Inspection } from './inspection.ts';
import type { MirrorOptions } from './options.ts';

/** Returns a warning for each partition that keeps its offsets, but starts at another one on the target. */
export async function compareStartOffsets(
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

  const warnings: Problem[] = [];
  for (const copy of copies) {
    const { topic, partition } = copy.source;
    const sourceStart = must(sourceStarts[topic]?.[partition]);
    const targetStart = must(targetStarts[topic]?.[partition]);
    if (targetStart < sourceStart) {
      const command = `tidelog delete-records ${topic}:${partition} --before ${sourceStart}`;
      const advice = `If no consumer needs them, run "${command}" on the target`;
      warnings.push(copy.problemOf(`the target keeps records that the source has deleted. ${advice}`));
    }
    if (targetStart > sourceStart) warnings.push(copy.problemOf(reasons.expired));
  }
  return warnings;
}
