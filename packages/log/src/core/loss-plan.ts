/**
 * Decides what a replica does about the losses of its log. This is the table in
 * docs/design/storage.md#outcomes-of-recovery. Fetches, followers, uploads and downloads act on the result.
 */
import { unreachable } from '@tidelog/base';
import { coveringRange, type Loss, type LostRange } from './loss.ts';

/** The places that may have the lost records. */
export interface Copies {
  readonly isTiered: boolean;
  /** True if the partition has another replica. One that is being added has no lost records, and does not count. */
  readonly hasOtherReplica?: boolean;
  /** Only an elected replica compares itself with the backup. */
  readonly backup?: BackupComparison;
}

export interface BackupComparison {
  readonly startOffset: number;
  readonly endOffset: number;
  readonly logEndOffset: number;
  /** True if the log must download its end in any case. */
  readonly isLogShort: boolean;
  /** Set if the backup has records that the log lacks at its start. The log cannot lead without `required` ones. */
  readonly earlierRecords?: 'required' | 'optional' | undefined;
}

/** The actions of a replica. An intact log has none. */
export interface LossPlan {
  /** The replica hands over its leadership, and replaces its log once a leader has these offsets. */
  readonly replace?: LostRange | undefined;
  /** The log is not a copy of the partition. The replica reports that, and starts with a new log. */
  readonly recreates?: boolean;
  /** A follower does not acknowledge the records from this offset on, and fetches them again. */
  readonly refetchFrom?: number;
  /** A follower replicates the log again, unless its leader has promised the missing records. */
  readonly startsOver?: boolean;
  /** The last in-sync replica leads, although state that is derived from its log is incomplete. */
  readonly leadsIncomplete?: boolean;
  /** Reads below the end of these offsets fail, because they would skip records or miss an abort marker. */
  readonly failReads?: LostRange | undefined;
  /** A follower does not serve these offsets, because its leader may have them. */
  readonly leaderOnly?: readonly LostRange[];
  /** A leader continues without these offsets, and does not search the bucket for them. */
  readonly skip?: LostRange;
  /** The uploads that must wait, because nothing in the bucket would show the loss. */
  readonly pausedUploads?: 'tails' | 'all';
  /** Before it leads, the last in-sync replica replaces its log with the backup, or stops until `accept-loss`. */
  readonly download?: 'restart' | 'stop' | undefined;
  /** A download keeps the old files, which may have records that the backup lacks. */
  readonly keepsFiles?: boolean;
}

const intact: LossPlan = {};

/** Combines the actions for all losses of a log. If they differ, the more cautious one applies. */
export function planLoss(losses: readonly Loss[], { isTiered, hasOtherReplica, backup }: Copies): LossPlan {
  if (losses.length === 0 && backup === undefined) return intact;
  const plan: { -readonly [Action in keyof LossPlan]: LossPlan[Action] } = {};
  const emptyEnd = coveringRange(losses, 'all')?.to ?? 0;
  const isNewer = backup?.isLogShort === false && backup.logEndOffset > Math.max(backup.endOffset, emptyEnd);
  const download = isNewer ? 'stop' : 'restart';
  if (backup?.earlierRecords === 'required' || (backup?.earlierRecords && !isNewer)) plan.download = download;
  for (const { kind, ...range } of losses) {
    switch (kind) {
      case 'hole':
        plan.replace = coveringRange(losses, kind);
        plan.pausedUploads = 'all';
        plan.keepsFiles = true;
        if (isTiered) plan.leaderOnly = [...(plan.leaderOnly ?? []), range];
        else plan.leadsIncomplete = true;
        if (isTiered && backup) plan.download = download;
        if (!isTiered && hasOtherReplica) plan.failReads = plan.replace;
        break;
      case 'removed':
        plan.skip = range;
        plan.pausedUploads ??= 'tails';
        if (isTiered) plan.leaderOnly = [...(plan.leaderOnly ?? []), range];
        break;
      case 'all':
        plan.recreates = true;
        break;
      case 'lastBatch':
        plan.refetchFrom = range.from;
        if (backup && backup.logEndOffset <= backup.endOffset) plan.download ??= 'restart';
        break;
      case 'successors':
        plan.startsOver = true;
        plan.keepsFiles = true;
        // The backup may have the records that the lost ones had superseded.
        if (backup && backup.startOffset < backup.endOffset) plan.download ??= 'restart';
        break;
      default:
        unreachable(kind);
    }
  }
  return plan;
}
