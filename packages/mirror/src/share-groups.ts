/** Checks the share groups at the cutover. They are not copied, and a new one starts at the end of a topic. */
import { shellArgument } from '@tidelog/base/shell-word';
import { partialResults } from './admin-requests.ts';
import type { MirroredPartition } from './core/mirrored-partition.ts';
import { problemOf, type Problem } from './core/problems.ts';
import { isShareGroup } from './group-sync.ts';
import type { MirrorOptions } from './options.ts';

/** Returns a problem for each share group that has unfinished records on the source, and no position on the target. */
export async function checkShareGroups(
  { source, target }: MirrorOptions,
  partitions: readonly MirroredPartition[],
): Promise<Problem[]> {
  const problems: Problem[] = [];
  const offsetsOn = async ({ admin }: typeof source) => {
    const listed = await partialResults(admin.listGroups(), problems, 'groups of broker');
    const groupIds = listed.filter(isShareGroup).map(({ groupId }) => groupId);
    const offsets =
      groupIds.length === 0 ? {} : await partialResults(admin.listShareGroupOffsets(groupIds), problems, 'group');
    return new Map(Object.entries(offsets));
  };
  const onSource = await offsetsOn(source);
  if (onSource.size === 0) return problems;
  const onTarget = await offsetsOn(target);
  for (const [group, offsets] of onSource) {
    const skipped = partitions.filter(({ source: { topic, partition } }) => {
      const { lag = 0, error } = offsets[topic]?.[partition] ?? {};
      const hasPosition = onTarget.get(group)?.[topic]?.[partition]?.startOffset !== undefined;
      return (lag > 0 || error !== undefined) && !hasPosition;
    });
    for (const topic of new Set(skipped.map((partition) => partition.source.topic))) {
      const names = `${shellArgument(group, '--group')} --topic ${topic}`;
      const command = `tidelog groups reset-offsets --type share ${names} --to-earliest --execute`;
      const reason =
        `its unfinished records of ${topic} would be skipped on the target. Let it finish them on the source, or ` +
        `give it a position on the target, for example with "${command}"`;
      problems.push(problemOf(`share group ${group}`, reason));
    }
  }
  return problems;
}
