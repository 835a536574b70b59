/**
 * Removes a group's finished ranges before a member that ignores them gets partitions. That member starts at the
 * committed offset, and may stop after a key's older record without a commit. A Tidelog consumer cannot detect this. It
 * would skip the key's newer record as finished, and leave the application with the older one.
 */
import { isFinishedRanges } from '@tidelog/protocol';
import type { GroupHost } from '../group-host.ts';
import type { GroupContext } from '../group-timers.ts';

export function discardFinishedRanges(host: GroupHost, groupId: string, ctx: GroupContext): void {
  for (const [topic, partitions] of host.offsets.ofGroup(groupId) ?? []) {
    for (const [partition, value] of partitions) {
      // A new record would override the offset of an open transaction.
      if (!isFinishedRanges(value.metadata) || host.offsets.isUnstable(groupId, topic, partition)) continue;
      host.write({ type: 'offset', groupId, topic, partition, value: { ...value, metadata: '' } }, ctx);
    }
  }
}
