/** Decides whether the copy of a partition may start, and where. */
import { murmur2 } from '@tidelog/client';
import type { TopicIdPartition } from './checkpoint.ts';
import type { MirroredPartition } from './mirrored-partition.ts';
import { remedies } from './problems.ts';

/** Another mirror's copy between the same two partitions. */
export interface OtherCopy {
  readonly mirrorName: string;
  readonly isReverse: boolean;
  readonly partition: MirroredPartition;
}

/** Returns the finished migration that a new copy reverses, if any. Throws if the copy would duplicate records. */
export function findReversed(others: readonly OtherCopy[], { merge = false }): MirroredPartition | undefined {
  const [latest] = others.toSorted((a, b) => b.partition.checkpoint.generation - a.partition.checkpoint.generation);
  if (latest === undefined) return undefined;
  const { mirrorName, isReverse, partition } = latest;
  if (!isReverse) throw new Error(`mirror "${mirrorName}" copies this topic. Use --name ${mirrorName}`);
  if (partition.isCutOver && !merge) return partition;
  const advice = merge ? 'Leave it out with --topic' : 'Exchange --from and --to to check that mirror or cut it over';
  throw new Error(`mirror "${mirrorName}" copies this topic in the opposite direction. ${advice}`);
}

/** Throws unless the target partition of a rollback ends where it did at the cutover. */
export function checkUnchanged(targetEnd: number, { source, checkpoint }: MirroredPartition): void {
  if (targetEnd === checkpoint.nextOffset) return;
  const actual = `partition ${source.partition} of the target ends at offset ${targetEnd}`;
  throw new Error(`${actual} instead of ${checkpoint.nextOffset}, where it ended at the cutover. ${remedies.rollback}`);
}

/** Throws unless the target partition of a new migration has never had a record. */
export function checkEmpty(targetEnd: number, { isSourceRecreated = false, isTargetInUse = false }): void {
  if (targetEnd === 0) return;
  if (isTargetInUse) throw new Error(`the topic was not copied, and the target has its own. ${remedies.cutOver}`);
  if (isSourceRecreated) throw new Error(`the source topic was recreated. ${remedies.migration}`);
  const advice = "Use --merge, or leave it out with --topic. A rollback needs Read on the first mirror's journal";
  throw new Error(`the target topic has other records. ${advice}. ${remedies.unusedTarget}`);
}

/** Returns the target partition of a merge. If the partition counts differ, the topic IDs spread the sites evenly. */
export function mergedPartition(source: TopicIdPartition, sourceCount: number, targetCount: number): number {
  if (sourceCount === targetCount) return source.partition;
  const hash = murmur2(Buffer.from(source.topicId)) >>> 0;
  return (hash + source.partition) % targetCount;
}
