/**
 * Removes a group's finished ranges before a member that ignores them gets partitions. That member starts at the
 * committed offset, and may stop after a key's older record without a commit. A Tidelog consumer cannot detect this. It
 * would skip the key's newer record as finished, and leave the application with the older one.
 */
import { isFinishedRanges } from '@tidelog/protocol';
import type { GroupHost } from '../group-host.ts';
import type { OffsetRecord } from '../group-records.ts';
import type { GroupContext } from '../group-timers.ts';

type OffsetKey = Pick<OffsetRecord, 'groupId' | 'topic' | 'partition'>;

export function discardFinishedRanges(host: GroupHost, groupId: string, ctx: GroupContext): void {
  for (const [topic, partitions] of host.offsets.ofGroup(groupId) ?? []) {
    for (const partition of partitions.keys()) discardRangesOf(host, { groupId, topic, partition }, ctx);
  }
}

/**
 * Returns true if it has removed the partition's ranges. That is impossible while a transaction has a pending offset,
 * which a new record would override. A transactional commit therefore calls this first.
 */
export function discardRangesOf(host: GroupHost, { groupId, topic, partition }: OffsetKey, ctx: GroupContext): boolean {
  const value = host.offsets.get(groupId, topic, partition);
  if (!isFinishedRanges(value?.metadata) || host.offsets.isUnstable(groupId, topic, partition)) return false;
  host.write({ type: 'offset', groupId, topic, partition, value: { ...value, metadata: '' } }, ctx);
  return true;
}
