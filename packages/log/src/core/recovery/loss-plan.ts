/**
 * Decides how the losses of a log affect its reads, uploads and downloads. See the table in
 * docs/design/storage.md#outcomes-of-recovery. A follower's repair depends only on the kind of loss, and needs no plan.
 */
import { coveringRange, hasLoss, type Loss, type LostRange } from './loss.ts';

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

/** What a replica does in each situation. If its log has several losses, the most cautious outcome applies. */
export interface LossPlan {
  readonly reads: ReadPlan;
  /** An upload must wait if nothing in the bucket would show the loss. */
  readonly uploads: 'continue' | 'pauseTails' | 'pauseAll';
  /**
   * Before it leads, the last in-sync replica may restart its log from the backup, or stop until `topics accept-loss`.
   */
  readonly election: 'lead' | 'restart' | 'stop';
  /** A download that replaces the log keeps the old files if they may have records that the backup lacks. */
  readonly oldFiles: 'delete' | 'keep';
}

type ReadPlan =
  | { readonly kind: 'serve' }
  /** The follower of a tiered log does not serve these offsets, because its leader may have them. */
  | { readonly kind: 'leaderOnly'; readonly ranges: readonly LostRange[] }
  /** No other copy exists, so readers skip the hole, as in Kafka. */
  | { readonly kind: 'skipHole' }
  /** Another replica may have the records. Reads below their end fail, or they would miss records or abort markers. */
  | { readonly kind: 'fail'; readonly hole: LostRange };

/** The plan for a log without losses, unless it is compared with the backup. */
export const intact: LossPlan = { reads: { kind: 'serve' }, uploads: 'continue', election: 'lead', oldFiles: 'delete' };

export function planLoss(losses: readonly Loss[], copies: Copies): LossPlan {
  return {
    reads: planReads(losses, copies),
    uploads: planUploads(losses),
    election: planElection(losses, copies),
    oldFiles: hasLoss(losses, 'hole') || hasLoss(losses, 'successors') ? 'keep' : 'delete',
  };
}

function planReads(losses: readonly Loss[], { isTiered, hasOtherReplica }: Copies): ReadPlan {
  if (isTiered) {
    const ranges = losses.filter(({ kind }) => kind === 'hole' || kind === 'removed');
    return ranges.length > 0 ? { kind: 'leaderOnly', ranges } : { kind: 'serve' };
  }
  const hole = coveringRange(losses, 'hole');
  if (hole === undefined) return { kind: 'serve' };
  return hasOtherReplica ? { kind: 'fail', hole } : { kind: 'skipHole' };
}

function planUploads(losses: readonly Loss[]): LossPlan['uploads'] {
  if (hasLoss(losses, 'hole')) return 'pauseAll';
  return hasLoss(losses, 'removed') ? 'pauseTails' : 'continue';
}

function planElection(losses: readonly Loss[], { isTiered, backup }: Copies): LossPlan['election'] {
  if (backup === undefined) return 'lead';
  const { startOffset, endOffset, logEndOffset, isLogShort, earlierRecords } = backup;
  const emptyEnd = coveringRange(losses, 'all')?.to ?? 0;
  const isLogNewer = !isLogShort && logEndOffset > Math.max(endOffset, emptyEnd);
  const needsBackup = earlierRecords === 'required' || (isTiered && hasLoss(losses, 'hole'));
  if (needsBackup) return isLogNewer ? 'stop' : 'restart';
  if (earlierRecords === 'optional' && !isLogNewer) return 'restart';
  if (hasLoss(losses, 'lastBatch') && logEndOffset <= endOffset) return 'restart';
  // The backup may have the records that the lost ones had superseded.
  if (hasLoss(losses, 'successors') && startOffset < endOffset) return 'restart';
  return 'lead';
}
