/** Decides what the leader of a tiered partition writes to the bucket next. */
import type { EpochStart } from '@tidelog/log';
import { hasRemoteData, type RemotePointer } from '@tidelog/metadata';

export interface UploadableSegment {
  readonly baseOffset: number;
  readonly nextOffset: number;
  readonly sizeInBytes: number;
}

/** How far a local or remote log is compacted. */
type CompactionProgress = Pick<RemotePointer, 'cleanPoint' | 'deleteHorizon'>;

const notCompacted: CompactionProgress = { cleanPoint: 0, deleteHorizon: 0 };

/** The leader's log. */
export interface UploadableLog<S extends UploadableSegment> {
  readonly logStartOffset: number;
  /** False if remote.log.copy.disable has stopped the uploads. */
  readonly mayCopy: boolean;
  /** True if the local log may replace the remote log, because it is compacted or the remote log is lost. */
  readonly isWhole: boolean;
  readonly isCleaning: boolean;
  readonly compaction: CompactionProgress;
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
  /** The state of the remote log after the step. */
  readonly compaction: CompactionProgress;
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
    const shouldReplace = history.mayReplace && isRemoteOutdated(pointer, log, history);
    if (!log.isCleaning && (mustReplace || shouldReplace)) {
      const segments = [...log.sealedSegments(localStart)];
      const endOffset = segments.at(-1)?.nextOffset ?? (isContinued ? localStart : -1);
      if (endOffset >= pointer.endOffset)
        return { kind: 'replace', segments, startOffset: localStart, compaction: compactionBelow(log, endOffset) };
    }
    if (mustReplace) return planTrim(pointer, history);
  }
  const segments = log.mayCopy ? firstStep(log.sealedSegments(Math.max(startOffset, pointer.endOffset))) : [];
  if (segments.length === 0) return planTrim(pointer, history);
  if (isContinued) return { kind: 'append', segments, startOffset, compaction: pointer };
  return { kind: 'replace', segments, startOffset, compaction: notCompacted };
}

/**
 * Returns true if the remote log may have records that the leader has removed. The size shows deleted segments, but not
 * every cleaning, because the cleaner also recompresses batches and adds delete horizons.
 */
function isRemoteOutdated(
  pointer: RemotePointer,
  log: UploadableLog<UploadableSegment>,
  { trimmedTo }: UploadHistory,
): boolean {
  // A trim removes expired objects without an upload, so the sizes are compared after it.
  const isTrimmed = pointer.startOffset <= trimmedTo;
  if (isTrimmed && log.bytesBelow(pointer.endOffset) < pointer.sizeInBytes) return true;
  return isFurtherCompacted(compactionBelow(log, pointer.endOffset), pointer);
}

/** Each cleaning advances the clean point, or removes the tombstones with the earliest delete horizon. */
function isFurtherCompacted(local: CompactionProgress, remote: CompactionProgress): boolean {
  if (local.cleanPoint !== remote.cleanPoint) return local.cleanPoint > remote.cleanPoint;
  return (local.deleteHorizon || Infinity) > (remote.deleteHorizon || Infinity);
}

function compactionBelow({ compaction }: UploadableLog<UploadableSegment>, endOffset: number): CompactionProgress {
  return { ...compaction, cleanPoint: Math.min(compaction.cleanPoint, endOffset) };
}

/**
 * An empty remote log is trimmed too. An abandoned upload may have left objects with the deleted records, and those
 * become garbage only when a later manifest is committed.
 */
function planTrim(pointer: RemotePointer, history: UploadHistory): UploadPlan<never> | undefined {
  const { startOffset } = pointer;
  if (startOffset <= history.trimmedTo) return undefined;
  return { kind: 'trim', segments: [], startOffset, compaction: pointer };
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
