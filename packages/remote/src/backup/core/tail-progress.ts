/** Tracks the uploaded offset of each partition that a broker leads, and the age of the records not yet uploaded. */
import type { Millis } from '@tidelog/core';
import type { RemotePartition } from '../../format/keys.ts';
import type { TailRange } from '../../format/tail.ts';
import { partitionId } from './partitions.ts';

/** The state of a leader replica at one instant. */
export interface LeaderView extends Pick<
  TailRange,
  'topicId' | 'partition' | 'leaderEpoch' | 'epochStartOffset' | 'logStartOffset' | 'pointer'
> {
  readonly highWatermark: number;
}

/** A partition that needs an entry in the next tail, for the offsets from `from` up to its high watermark. */
export interface PendingRange<View extends LeaderView> {
  readonly view: View;
  readonly from: number;
}

interface Progress {
  readonly leaderEpoch: number;
  readonly incarnation: number;
  /** The bucket has all records below this offset. Undefined until the earlier tails have been searched. */
  offset: number | undefined;
  /** The log start offset in this leader's latest entry, or undefined if it has written none. */
  logStartOffset: number | undefined;
  /** Everything that was committed at this monotonic time is in the bucket. */
  coveredAt: Millis;
  /**
   * An earlier high watermark and the time at which it was read. It lets `coveredAt` advance even if the uploads never
   * reach the current high watermark.
   */
  mark: { readonly offset: number; readonly at: Millis } | undefined;
}

export class TailProgress {
  #partitions = new Map<string, Progress>();

  /**
   * Tracks the partitions in `views`, which this broker leads, and drops the state of all others. `unknownAt` is the
   * time up to which a new leader's partition is assumed to be in the bucket.
   */
  observe(views: readonly LeaderView[], now: Millis, unknownAt: Millis): void {
    const partitions = new Map<string, Progress>();
    for (const view of views) {
      const progress = this.#progressOf(view) ?? {
        leaderEpoch: view.leaderEpoch,
        incarnation: view.pointer.incarnation,
        offset: undefined,
        logStartOffset: undefined,
        coveredAt: Math.min(unknownAt, this.#partitions.get(partitionId(view))?.coveredAt ?? Infinity),
        mark: undefined,
      };
      partitions.set(partitionId(view), progress);
      if (lacksRecords(view, progress)) progress.mark ??= { offset: view.highWatermark, at: now };
      else Object.assign(progress, { coveredAt: now, mark: undefined });
    }
    this.#partitions = partitions;
  }

  /** Forgets what has been uploaded, because the tails may have been lost or overridden since. */
  reset(): void {
    for (const progress of this.#partitions.values()) {
      progress.offset = undefined;
      progress.logStartOffset = undefined;
    }
  }

  /** Returns true if a new leader should search the earlier tails before it uploads from the remote end. */
  needsSearch(view: LeaderView): boolean {
    return this.#progressOf(view)?.offset === undefined && view.epochStartOffset > floorOf(view);
  }

  /** Records that earlier tails cover the partition up to `offset`. */
  resume(view: LeaderView, offset: number): void {
    const progress = this.#progressOf(view);
    if (progress !== undefined) progress.offset = offset;
  }

  /** Returns the partitions that need an entry. Small backlogs come first, so that a large one cannot delay them. */
  pending<View extends LeaderView>(views: readonly View[]): PendingRange<View>[] {
    const ranges: PendingRange<View>[] = [];
    for (const view of views) {
      const progress = this.#progressOf(view);
      if (progress?.logStartOffset === view.logStartOffset && !lacksRecords(view, progress)) continue;
      ranges.push({ view, from: Math.max(progress?.offset ?? 0, floorOf(view)) });
    }
    return ranges.sort((a, b) => a.view.highWatermark - a.from - (b.view.highWatermark - b.from));
  }

  /** Records that the bucket has stored an entry for a view that was taken at `capturedAt`. */
  onWritten(view: LeaderView, nextOffset: number, capturedAt: Millis): void {
    const progress = this.#progressOf(view);
    if (progress === undefined) return;
    progress.offset = nextOffset;
    progress.logStartOffset = view.logStartOffset;
    const reached = nextOffset >= view.highWatermark ? { offset: nextOffset, at: capturedAt } : progress.mark;
    if (reached === undefined || nextOffset < reached.offset) return;
    progress.coveredAt = reached.at;
    progress.mark = undefined;
  }

  /** Returns the offset up to which the bucket is known to have the log of the given leader epoch. */
  endOffsetOf(partition: RemotePartition, leaderEpoch: number | undefined): number {
    const progress = this.#partitions.get(partitionId(partition));
    return (progress?.leaderEpoch === leaderEpoch ? progress?.offset : undefined) ?? 0;
  }

  /** Returns the time before which all committed records are in the bucket, or undefined if it has all of them. */
  recoveryPoint(views: readonly LeaderView[], unknownAt: Millis): Millis | undefined {
    let oldest = Infinity;
    for (const view of views) {
      const progress = this.#progressOf(view);
      if (lacksRecords(view, progress)) oldest = Math.min(oldest, progress?.coveredAt ?? unknownAt);
    }
    return oldest === Infinity ? undefined : oldest;
  }

  #progressOf(view: LeaderView): Progress | undefined {
    const progress = this.#partitions.get(partitionId(view));
    const isCurrent = progress?.leaderEpoch === view.leaderEpoch && progress.incarnation === view.pointer.incarnation;
    return isCurrent ? progress : undefined;
  }
}

/** Records below this offset are deleted or are in a segment object. */
function floorOf({ logStartOffset, pointer }: LeaderView): number {
  return Math.max(logStartOffset, pointer.endOffset);
}

function lacksRecords(view: LeaderView, progress: Progress | undefined): boolean {
  return view.highWatermark > (progress?.offset ?? floorOf(view));
}
