/** Decides what the leader of a tiered partition writes to the bucket next. */
import type { EpochStart } from '@tidelog/log';
import { hasRemoteData, type RemotePointer } from '@tidelog/metadata';

export interface UploadableSegment {
  readonly baseOffset: number;
  readonly nextOffset: number;
  readonly sizeInBytes: number;
}

/** The leader's log. */
export interface UploadableLog<S extends UploadableSegment> {
  readonly logStartOffset: number;
  /** False if remote.log.copy.disable has stopped the uploads. */
  readonly mayCopy: boolean;
  /** True if the local log may replace the remote log, because it is compacted or the remote log is lost. */
  readonly isWhole: boolean;
  readonly isCleaning: boolean;
  /** The offset where the last compaction ended, if there was one. */
  readonly cleanPoint?: number | undefined;
  /** True if this process has compacted a new tombstone since it last replaced the remote log. */
  readonly hasNewHorizons?: boolean;
  /** Yields the inactive segments from an offset up to the last stable offset. */
  sealedSegments(from: number): Iterable<S>;
  /** Returns the size of the segments that start below the offset. */
  bytesBelow(offset: number): number;
}

/** The results of the leader's earlier upload steps that affect the next plan. */
export interface UploadHistory {
  /** True if compaction has removed records above the remote end, or if the manifest is missing or corrupt. */
  readonly cannotAppend: boolean;
  /** True if remote.compacted.upload.interval.ms has passed since the remote log was last replaced. */
  readonly mayReplace: boolean;
  /** The manifest is known to list no object below this log start offset. */
  readonly trimmedTo: number;
}

export interface UploadPlan<S extends UploadableSegment> {
  /**
   * `append` adds the segments to the manifest. `replace` starts a new manifest that has only the segments. `trim`
   * drops the objects below the log start offset, if there are any.
   */
  readonly kind: 'append' | 'replace' | 'trim';
  readonly segments: readonly S[];
  readonly startOffset: number;
}

/**
 * The limits of one upload step. They split a backlog into several commits, so that other partitions can upload in
 * between.
 */
const maxStepBytes = 128 * 1024 * 1024;
const maxStepSegments = 16;

/** Returns undefined if the bucket is up to date. */
export function planUpload<S extends UploadableSegment>(
  pointer: RemotePointer,
  log: UploadableLog<S>,
  history: UploadHistory,
): UploadPlan<S> | undefined {
  // If the log starts after the remote end, appending would leave a gap, so a new manifest is started.
  const isContinued = hasRemoteData(pointer) && log.logStartOffset <= pointer.endOffset;
  const localStart = Math.max(pointer.startOffset, log.logStartOffset);
  const startOffset = isContinued ? pointer.startOffset : localStart;
  if (log.mayCopy && log.isWhole) {
    // The remote log must not mix segments from different runs of the log cleaner. Otherwise it could contain a deleted
    // value but lack the tombstone that deleted it.
    const mustReplace = !isContinued || history.cannotAppend;
    const shouldReplace = history.mayReplace && isCompactedSinceUpload(pointer, log);
    if (!log.isCleaning && (mustReplace || shouldReplace)) {
      const segments = [...log.sealedSegments(localStart)];
      const reachesEnd = (segments.at(-1)?.nextOffset ?? (isContinued ? localStart : -1)) >= pointer.endOffset;
      if (reachesEnd) return { kind: 'replace', segments, startOffset: localStart };
    }
    if (mustReplace) return planTrim(pointer, history);
  }
  const segments = log.mayCopy ? firstStep(log.sealedSegments(Math.max(startOffset, pointer.endOffset))) : [];
  if (segments.length === 0) return planTrim(pointer, history);
  return { kind: isContinued ? 'append' : 'replace', segments, startOffset };
}

/**
 * A cleaning can also grow the log or keep its size, because a delete horizon lengthens the timestamp of each record in
 * its batch. After a restart, only the size is known.
 */
function isCompactedSinceUpload(pointer: RemotePointer, log: UploadableLog<UploadableSegment>): boolean {
  if (log.hasNewHorizons === true) return true;
  const localBytes = log.bytesBelow(pointer.endOffset);
  const isClean = (log.cleanPoint ?? 0) >= pointer.endOffset;
  return isClean ? localBytes !== pointer.sizeInBytes : localBytes < pointer.sizeInBytes;
}

function planTrim({ sizeInBytes, startOffset }: RemotePointer, history: UploadHistory): UploadPlan<never> | undefined {
  return sizeInBytes > 0 && startOffset > history.trimmedTo ? { kind: 'trim', segments: [], startOffset } : undefined;
}

function firstStep<S extends UploadableSegment>(sealed: Iterable<S>): S[] {
  const segments: S[] = [];
  let bytes = 0;
  for (const segment of sealed) {
    bytes += segment.sizeInBytes;
    if (segments.length === maxStepSegments || (segments.length > 0 && bytes > maxStepBytes)) break;
    segments.push(segment);
  }
  return segments;
}

/**
 * Returns the leader epochs for a manifest. The earlier manifest has precedence, because a replica does not know the
 * epochs from before its first record.
 */
export function manifestEpochs(
  { uploaded, local }: { readonly uploaded: readonly EpochStart[]; readonly local: readonly EpochStart[] },
  { startOffset, endOffset }: Pick<RemotePointer, 'startOffset' | 'endOffset'>,
): EpochStart[] {
  const latest = uploaded.at(-1)?.epoch ?? -1;
  const all = [...uploaded, ...local.filter(({ epoch }) => epoch > latest)].filter(
    (one) => one.startOffset < endOffset,
  );
  return all.filter((_, index) => (all[index + 1]?.startOffset ?? Infinity) > startOffset);
}
